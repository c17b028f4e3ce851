import { detachedCopy } from '@gregor/base'
import { Alarm, type Delivery, KafkaError, recordSize, type ShareConsumer } from '@gregor/client'
import { RecordError } from '@gregor/data'
import { ErrorCode } from '@gregor/protocol'
import { DataLossError, type QueueSinkContext } from '../../kit/index.ts'
import { requestOf, webhookIds, type WebhookRequest } from './request.ts'
import type { Sender } from './sender.ts'

/**
 * The worker holds more records than it sends concurrently, so that fetches and acknowledgements overlap with the
 * webhook requests.
 */
const HELD_RECORDS_MAX = 512
const HELD_BYTES_MAX = 16 << 20
const TAKE_BYTES_MAX = 1 << 20
const ROUND_MS = 1000
/** A share group outage that is shorter than this, such as a leader election, does not count as a failure. */
const OBSTACLE_MS = 5000
/**
 * While it is unclear whether the receiver or a record is causing the failures, one additional record is sent at this
 * interval.
 */
const PROBE_MS = 5000

export type WorkerContext = Pick<
  QueueSinkContext,
  'name' | 'config' | 'clock' | 'pause' | 'stopping' | 'report' | 'decode' | 'mask'
>
export type Queue = Pick<ShareConsumer, 'take' | 'acknowledge' | 'obstacle'>

interface Held {
  readonly delivery: Delivery
  /** The record's acquisition lock is valid until at least this time. */
  lockedUntilMs: number
  isRenewing?: boolean
}

/**
 * Fetches records from a share group and sends them. The worker holds a record until the receiver accepts or
 * permanently rejects it, so an outage uses up no delivery attempts. Until then, the group does not deliver the next
 * record with the same key.
 */
export class Worker {
  readonly #context: WorkerContext
  readonly #queue: Queue
  readonly #sender: Sender
  readonly #idOf: ReturnType<typeof webhookIds>
  readonly #held = new Map<Held, Promise<void>>()
  readonly #alarm: Alarm
  readonly #failures: unknown[] = []
  #heldBytes = 0
  #deadLetters = 0
  #obstacleSinceMs: number | undefined
  #problem: string | null | undefined
  #nextProbeMs = 0
  #loss: DataLossError | undefined

  constructor(context: WorkerContext, queue: Queue, sender: Sender) {
    this.#context = context
    this.#queue = queue
    this.#sender = sender
    this.#idOf = webhookIds(context.name)
    this.#alarm = new Alarm(context.pause)
  }

  async run(): Promise<void> {
    const { stopping } = this.#context
    while (!stopping.aborted && this.#failures.length === 0) {
      this.#renewLocks()
      this.#reportProblem()
      // Deliver the held records before reporting the data loss, because they may have been deleted from the topic too.
      if (this.#loss !== undefined && this.#held.size === 0) throw this.#loss
      const recordsMax = this.#wanted()
      this.#alarm.reset()
      await (recordsMax === 0 ? this.#alarm.sleep(ROUND_MS) : this.#take(recordsMax))
    }
    if (this.#failures.length > 0) throw this.#failures[0]
    await Promise.all(this.#held.values())
  }

  /**
   * Returns how many records to fetch now. It waits until a quarter of the capacity is free, so that it does not fetch
   * once per record.
   */
  #wanted(): number {
    const { size } = this.#held
    if (this.#loss !== undefined || size > 0.75 * HELD_RECORDS_MAX || this.#heldBytes >= HELD_BYTES_MAX) return 0
    const { receiver } = this.#sender
    if (receiver === 'up') return HELD_RECORDS_MAX - size
    return size === 0 || (receiver === 'unknown' && this.#context.clock.monotonicMs() >= this.#nextProbeMs) ? 1 : 0
  }

  async #take(recordsMax: number): Promise<void> {
    const startMs = this.#context.clock.monotonicMs()
    const options = { recordsMax, bytesMax: TAKE_BYTES_MAX, waitMs: ROUND_MS, signal: this.#sender.nextFailure }
    try {
      for (const delivery of await this.#queue.take(options)) {
        this.#nextProbeMs = recordsMax === 1 ? startMs + PROBE_MS : 0
        this.#start({ delivery: detached(delivery), lockedUntilMs: startMs + delivery.lockMs })
      }
    } catch (error) {
      if (!(error instanceof KafkaError) || error.code !== ErrorCode.OFFSET_OUT_OF_RANGE) throw error
      this.#loss = new DataLossError(
        `Webhooks were lost in ${error.message}. To continue, stop the connector, alter its offset for that partition to the next offset, and resume it.`
      )
    }
  }

  #reportProblem(): void {
    const { clock, report } = this.#context
    const { obstacle } = this.#queue
    const nowMs = clock.monotonicMs()
    this.#obstacleSinceMs = obstacle === undefined ? undefined : (this.#obstacleSinceMs ?? nowMs)
    const isBlocked = nowMs - (this.#obstacleSinceMs ?? nowMs) > OBSTACLE_MS
    const problem =
      this.#loss?.message ??
      this.#sender.problem ??
      (isBlocked ? `The connector cannot fetch records: ${obstacle}.` : null)
    if (problem !== this.#problem) report({ error: (this.#problem = problem) })
  }

  #start(held: Held): void {
    const bytes = recordSize(held.delivery)
    this.#heldBytes += bytes
    const done = this.#deliver(held)
      .catch((error: unknown) => void this.#failures.push(error))
      .finally(() => {
        this.#held.delete(held)
        this.#heldBytes -= bytes
        if (this.#wanted() > 0 || this.#failures.length > 0) this.#alarm.ring()
      })
    this.#held.set(held, done)
  }

  async #deliver(held: Held): Promise<void> {
    const { delivery } = held
    const { decode, clock } = this.#context
    let request: WebhookRequest | null
    try {
      const record = await decode(delivery)
      request = record && requestOf(record, this.#idOf(delivery))
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      return this.#refuse(delivery, error.message)
    }
    const isHeld = (): boolean => clock.monotonicMs() < held.lockedUntilMs
    const result = request === null ? ({ kind: 'delivered' } as const) : await this.#sender.send(request, isHeld)
    if (result?.kind === 'refused') return this.#refuse(delivery, result.why)
    // If the acknowledgement is lost, the group delivers the record again.
    if (result !== undefined) await this.#queue.acknowledge(delivery.lock, 'accept')
  }

  async #refuse({ topic, partition, offset, lock }: Delivery, why: string): Promise<void> {
    const { config, report, mask } = this.#context
    const description = `Cannot process the record at offset ${offset} of topic ${topic}, partition ${partition}: ${why}`
    if (config.optional('errors.tolerance') !== 'all')
      throw new RecordError(`${description} To continue past such records, set errors.tolerance=all.`)
    const { status } = await this.#queue.acknowledge(lock, 'reject', mask(why))
    if (status === 'done') report({ deadLetters: ++this.#deadLetters, lastBadRecord: description })
  }

  #renewLocks(): void {
    const nowMs = this.#context.clock.monotonicMs()
    for (const held of this.#held.keys()) {
      const { lock, lockMs } = held.delivery
      if (held.isRenewing === true || held.lockedUntilMs < nowMs || held.lockedUntilMs - nowMs > (2 * lockMs) / 3)
        continue
      held.isRenewing = true
      this.#queue.acknowledge(lock, 'renew').then(
        (outcome) => {
          held.isRenewing = false
          if (outcome.status !== 'failed')
            held.lockedUntilMs = outcome.status === 'done' ? nowMs + outcome.lockMs : -Infinity
        },
        (error: unknown) => this.#failures.push(error)
      )
    }
  }
}

/** Copies a record out of its batch. A held record would otherwise keep the whole batch in memory during retries. */
function detached({ key, value, headers, ...rest }: Delivery): Delivery {
  return {
    ...rest,
    key: key && detachedCopy(key),
    value: value && detachedCopy(value),
    headers: headers.map((header) => ({ ...header, value: header.value && detachedCopy(header.value) }))
  }
}
