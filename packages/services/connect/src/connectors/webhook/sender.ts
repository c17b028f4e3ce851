import { asError, backoffMs, Semaphore } from '@gregor/base'
import { count } from '@gregor/base/format'
import { Alarm } from '@gregor/client'
import type { TaskContext } from '../../kit/index.ts'
import { signer, type WebhookRequest } from './request.ts'
import { type Result, resultOf, Unreachable, type WebhookResponse } from './response.ts'

const backoff = { minMs: 250, maxMs: 10_000 }

export type Post = (request: WebhookRequest) => Promise<WebhookResponse>
/** A failure such as status 500 sets the state to `unknown`, because the failure may be specific to one record. */
type ReceiverState = 'up' | 'down' | 'unknown'
type SenderContext = Pick<TaskContext, 'config' | 'clock' | 'pause' | 'stopping'>

/** Retries each request until the receiver accepts or permanently rejects it, or its attempts are used up. */
export class Sender {
  readonly #context: SenderContext
  readonly #post: Post
  readonly #sign: ReturnType<typeof signer>
  readonly #slots: Semaphore
  readonly #attemptsMax: number
  /** The alarms of the requests that are waiting for their next attempt. */
  readonly #sleeping = new Set<Alarm>()
  readonly #failing = new Map<WebhookRequest, string>()
  #pausedUntilMs = 0
  #receiver: ReceiverState = 'unknown'
  #failure = new AbortController()

  constructor(context: SenderContext, post: Post) {
    this.#context = context
    this.#post = post
    this.#sign = signer(context.config)
    this.#slots = new Semaphore(context.config.number('webhook.max.in.flight'))
    this.#attemptsMax = Number(context.config.optional('webhook.max.attempts') || Infinity)
    context.stopping.addEventListener('abort', () => this.#wakeAll())
  }

  /** The error of the request that has been failing the longest. */
  get problem(): string | undefined {
    return this.#failing.values().next().value
  }

  /** The receiver's state according to the latest attempt. */
  get receiver(): ReceiverState {
    return this.#receiver
  }

  /**
   * A signal that aborts at the next failed attempt. The worker uses it to cancel a fetch that is waiting for records.
   */
  get nextFailure(): AbortSignal {
    if (this.#failure.signal.aborted) this.#failure = new AbortController()
    return this.#failure.signal
  }

  /** Returns undefined if the task stops, or if `isHeld` returns false because the record's lock may have expired. */
  async send(request: WebhookRequest, isHeld: () => boolean): Promise<Exclude<Result, { kind: 'failed' }> | undefined> {
    const { clock } = this.#context
    try {
      for (let failures = 0, attempts = 0; ; failures++) {
        const result = await this.#slots.run(() => this.#attempt(request, isHeld))
        if (result === undefined) return undefined
        if (result.kind !== 'failed') {
          this.#receiver = 'up'
          // A retry has succeeded, so the outage is probably over.
          if (this.#failing.has(request)) this.#wakeAll()
          return result
        }
        this.#receiver = result.isOutage ? 'down' : 'unknown'
        this.#failure.abort()
        // An outage says nothing about the record, and would otherwise turn the whole backlog into dead letters.
        if (!result.isOutage && ++attempts >= this.#attemptsMax)
          return {
            kind: 'refused',
            why: `Gave up after ${count(attempts, 'attempt')} (webhook.max.attempts). ${result.why}`
          }
        // The first failure is not reported unless it has a long Retry-After. Single failures are common, for example
        // when the receiver has just closed an idle connection.
        if (failures > 0 || this.#pausedUntilMs - clock.monotonicMs() > backoff.maxMs) {
          this.#failing.set(
            request,
            `Webhook ${request.headers['webhook-id']} has not been delivered yet, and will be retried. ${result.why}`
          )
        }
        await this.#sleep(backoffMs(failures, backoff))
      }
    } finally {
      this.#failing.delete(request)
    }
  }

  async #attempt(request: WebhookRequest, isHeld: () => boolean): Promise<Result | undefined> {
    const { clock, pause, stopping } = this.#context
    while (clock.monotonicMs() < this.#pausedUntilMs && !stopping.aborted)
      await pause(this.#pausedUntilMs - clock.monotonicMs())
    if (stopping.aborted || !isHeld()) return undefined
    try {
      const result = resultOf(await this.#post(this.#sign(request, clock.wallMs())), clock.wallMs())
      // Retry-After applies to the receiver, so it also delays the requests for other records.
      if (result.kind === 'failed')
        this.#pausedUntilMs = Math.max(this.#pausedUntilMs, clock.monotonicMs() + result.retryAfterMs)
      return result
    } catch (error) {
      const why = `The request failed: ${asError(error).message}`
      return { kind: 'failed', why, retryAfterMs: 0, isOutage: error instanceof Unreachable }
    }
  }

  async #sleep(delayMs: number): Promise<void> {
    if (this.#context.stopping.aborted) return
    const alarm = new Alarm(this.#context.pause)
    this.#sleeping.add(alarm)
    await alarm.sleep(delayMs)
    this.#sleeping.delete(alarm)
  }

  #wakeAll(): void {
    for (const alarm of this.#sleeping) alarm.ring()
  }
}
