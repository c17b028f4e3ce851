import type { Session } from '@gregor/admin'
import { recordText } from '@gregor/admin/queues'
import { duration } from '@gregor/base/format'
import {
  type Delivery,
  KafkaError,
  type Outcome,
  partitionText,
  type ShareConsumer,
  takeByPriority
} from '@gregor/client'
import { messageVariables, omittedParts } from './message-variables.ts'
import { type Ending, endingText, errorTextOf, type Program, isNotRunnable, verdictOf } from './program.ts'

/** Durations are in milliseconds. */
export interface WorkerOptions {
  readonly concurrency: number
  readonly timeLimit?: number
  readonly count?: number
  readonly untilEmpty?: boolean
  readonly untilIdle?: number
  readonly quiet?: boolean
}

export interface WorkerParts {
  readonly group: string
  readonly consumer: Pick<ShareConsumer, 'take' | 'acknowledge' | 'seesAll'>
  readonly topics: readonly string[]
  /** The group's share.topic.priority. */
  readonly priority: readonly string[]
  readonly ordersByKey: boolean
  /** False if the group's share.renew.acknowledge.enable is false or cannot be read. */
  readonly allowsRenewals: boolean
  readonly program: Program
  readonly isEmpty: () => Promise<boolean>
}

/** The number of attempts per outcome. `unconfirmed` means that the acknowledgement was rejected or got no response. */
export type Tally = Record<'accepted' | 'released' | 'rejected' | 'unconfirmed', number>

type WorkerSession = Pick<Session, 'clock' | 'pause' | 'remark' | 'stopping'>

const results = { accept: 'accepted', release: 'released', reject: 'rejected' } as const
/** How often an idle worker checks whether it should exit. */
const IDLE_CHECK_MS = 500
/** The number of renewals per lock duration. Renewing this often keeps the lock even if one renewal is late. */
const RENEWALS_PER_LOCK = 3
/**
 * Even a lock with a long duration is renewed this often, because a new leader waits only briefly for workers to
 * reclaim their locks.
 */
const RENEWAL_MS_MAX = 5000

/** Acquires only as many messages as it can process concurrently, and renews their locks meanwhile. */
export class Worker {
  readonly tally: Tally = { accepted: 0, released: 0, rejected: 0, unconfirmed: 0 }
  readonly #session: WorkerSession
  readonly #parts: WorkerParts
  readonly #options: WorkerOptions
  readonly #running = new Set<Promise<void>>()
  /** The most recent unfinished run for each key. */
  readonly #lastOfKey = new Map<string, Promise<Ending>>()
  /** Aborted if the worker cannot continue. The abort reason says why. */
  readonly #broken = new AbortController()
  #onCommandEnd = (): void => {}
  #taken = 0
  #hasRun = false
  #busyAtMs: number | undefined

  constructor(session: WorkerSession, parts: WorkerParts, options: WorkerOptions) {
    this.#session = session
    this.#parts = parts
    this.#options = options
  }

  /** Commands that have started always finish, and their messages are acknowledged, even if this method throws. */
  async run(): Promise<void> {
    const { stopping, remark } = this.#session
    const reportStop = (): void => {
      if (this.#running.size > 0) remark('stopping after the running commands finish; a second signal kills them')
    }
    stopping.addEventListener('abort', reportStop)
    try {
      await this.#takeMessages()
    } finally {
      await Promise.all(this.#running)
      stopping.removeEventListener('abort', reportStop)
    }
    this.#broken.signal.throwIfAborted()
  }

  async #takeMessages(): Promise<void> {
    const { concurrency, count = Infinity, untilIdle = Infinity } = this.#options
    const { signal } = this.#broken
    const { consumer, topics, priority } = this.#parts
    const take = takeByPriority(consumer, topics, () => priority)
    while (!this.#session.stopping.aborted && !signal.aborted && this.#taken < count) {
      const recordsMax = Math.min(concurrency - this.#running.size, count - this.#taken)
      if (recordsMax === 0) {
        await new Promise<void>((resolve) => (this.#onCommandEnd = resolve))
        continue
      }
      const deliveries = await take({ recordsMax, waitMs: Math.min(IDLE_CHECK_MS, untilIdle), signal })
      // Process the messages even after a stop signal, because acquiring them has already used up a delivery attempt.
      for (const delivery of deliveries) this.#start(delivery)
      if (this.#running.size === 0 && (await this.#isFinished())) return
    }
  }

  async #isFinished(): Promise<boolean> {
    const { untilEmpty, untilIdle = Infinity } = this.#options
    const nowMs = this.#session.clock.monotonicMs()
    // A worker that cannot reach all its partitions has no way to tell whether the queue is empty.
    if (!this.#parts.consumer.seesAll) this.#busyAtMs = undefined
    else if (nowMs - (this.#busyAtMs ??= nowMs) >= untilIdle) return true
    return untilEmpty === true && this.#parts.isEmpty()
  }

  #start(delivery: Delivery): void {
    this.#taken++
    const work = this.#work(delivery)
      .catch((error: unknown) => this.#broken.abort(error))
      .finally(() => {
        this.#running.delete(work)
        this.#busyAtMs = this.#session.clock.monotonicMs()
        this.#onCommandEnd()
      })
    this.#running.add(work)
  }

  async #work(delivery: Delivery): Promise<void> {
    const { consumer } = this.#parts
    const { clock } = this.#session
    const startMs = clock.monotonicMs()
    const ended = new AbortController()
    const running = this.#runInOrder(delivery)
    const [ending] = await Promise.all([running.finally(() => ended.abort()), this.#keepLock(delivery, ended.signal)])
    const tookMs = clock.monotonicMs() - startMs
    // Check that the program can be run before releasing the message. Otherwise, a worker with a broken program would
    // acquire the message again.
    this.#checkProgram(ending)
    const acknowledging =
      ending.kind === 'not-started'
        ? consumer.acknowledge(delivery.lock, 'return')
        : consumer.acknowledge(delivery.lock, verdictOf(ending), errorTextOf(ending))
    this.#report(delivery, { ending, tookMs }, await acknowledging)
  }

  /** If a lock is lost, the broker can deliver more messages with the same key. They wait for the running command. */
  async #runInOrder(delivery: Delivery): Promise<Ending> {
    const { group, program, ordersByKey } = this.#parts
    const variables = messageVariables(group, delivery)
    for (const part of omittedParts(delivery, variables))
      this.#session.remark(`${attemptText(delivery)}: runs without ${part}, because the limit for variables is 32 KiB`)
    const run = (): Promise<Ending> =>
      program.run({
        value: delivery.value ?? Buffer.alloc(0),
        variables,
        timeLimitMs: this.#options.timeLimit
      })
    if (!ordersByKey || delivery.key === null) return run()
    const key = `${partitionText(delivery)} ${delivery.key.toString('latin1')}`
    const running = this.#lastOfKey.get(key)?.then(run) ?? run()
    this.#lastOfKey.set(key, running)
    const ending = await running
    if (this.#lastOfKey.get(key) === running) this.#lastOfKey.delete(key)
    return ending
  }

  /** If the lock is lost, the command keeps running, because stopping it halfway would not undo its effects. */
  async #keepLock(delivery: Delivery, ended: AbortSignal): Promise<void> {
    const { pause, remark } = this.#session
    let wasRefused = false
    for (let { lockMs } = delivery; ;) {
      await pause(Math.min(lockMs / RENEWALS_PER_LOCK, RENEWAL_MS_MAX), ended)
      if (ended.aborted) return
      const outcome = await this.#parts.consumer.acknowledge(delivery.lock, 'renew')
      if (outcome.status === 'done') ({ lockMs } = outcome)
      else if (!wasRefused)
        remark(
          `${attemptText(delivery)}: its lock was not renewed, so another worker may get the message: ${outcome.why}`
        )
      wasRefused ||= outcome.status === 'lost'
      // If renewals are disabled, the lock is still valid, and a later renewal may be needed to reclaim it from a new
      // leader.
      if (wasRefused && this.#parts.allowsRenewals) return
    }
  }

  /** A worker whose command cannot start would use up the delivery attempts of every message in the queue. */
  #checkProgram(ending: Ending): void {
    const isBroken = ending.kind === 'not-started' || (isNotRunnable(ending) && !this.#hasRun)
    if (!isBroken) this.#hasRun = true
    else
      this.#broken.abort(
        new KafkaError(
          `${this.#parts.program.name} could not be run (${endingText(ending)}); this worker is exiting so that it does not use up the messages' delivery attempts`
        )
      )
  }

  #report(delivery: Delivery, run: { readonly ending: Ending; readonly tookMs: number }, outcome: Outcome): void {
    const result = results[verdictOf(run.ending)]
    const how = `after ${duration(run.tookMs)}${result === 'accepted' ? '' : ` (${endingText(run.ending)})`}`
    this.tally[outcome.status === 'done' ? result : 'unconfirmed']++
    if (outcome.status !== 'done')
      this.#session.remark(
        `${attemptText(delivery)}: ended ${how}, but could not be ${result} and may be delivered again: ${outcome.why}`
      )
    else if (result !== 'accepted' || this.#options.quiet !== true)
      this.#session.remark(`${attemptText(delivery)}: ${result} ${how}`)
  }
}

const attemptText = (delivery: Delivery): string => `${recordText(delivery)}, try ${delivery.deliveryCount}`
