import { type Clock, entryOf } from '@gregor/base'
import { type Consumer, partitionText, type TopicPartition } from '@gregor/client'
import { type KafkaOffset, TableError } from '../../kit/index.ts'

const FIRST_PAUSE_MS = 250
const PAUSE_MS_MAX = 5000
/** A problem that usually goes away by itself is shown as a stop only after this time. */
export const GRACE_MS = 10_000

/** Why a partition does not advance. */
export interface Obstacle {
  readonly topic: string
  readonly reason: string
  /** The time from which the topic is shown as stopped. */
  readonly stoppedAtMs: number
}

interface Hold extends Obstacle {
  readonly position: KafkaOffset
}

/** The held partitions of a topic are retried together. */
interface Retry {
  readonly positions: Map<number, KafkaOffset>
  atMs: number
  tableError?: TableError
}

/**
 * The partitions whose next record cannot be written. Such a partition is taken from the consumer, and read again from
 * that record after a pause, so it needs no memory. Its hold lasts until the task has passed the record.
 */
export class Holds {
  readonly #consumer: Pick<Consumer, 'assign' | 'unassign'>
  readonly #clock: Clock
  readonly #holds = new Map<string, Hold>()
  readonly #retries = new Map<string, Retry>()
  readonly #pausesMs = new Map<string, number>()

  constructor(consumer: Pick<Consumer, 'assign' | 'unassign'>, clock: Clock) {
    this.#consumer = consumer
    this.#clock = clock
  }

  get size(): number {
    return this.#holds.size
  }

  get obstacles(): Iterable<Obstacle> {
    return this.#holds.values()
  }

  has(place: TopicPartition): boolean {
    return this.#holds.has(partitionText(place))
  }

  /** Returns whether the partition is waiting for its retry. Any records that were already fetched must be dropped. */
  isSuspended({ topic, partition }: TopicPartition): boolean {
    return this.#retries.get(topic)?.positions.has(partition) === true
  }

  /** Returns the failure that the topic's other partitions would meet too, so that they need not try. */
  tableErrorOf(topic: string): TableError | undefined {
    return this.#retries.get(topic)?.tableError
  }

  /** Keeps showing a stop from before the task started, while the partition has its first attempt. */
  inherit(position: KafkaOffset, reason: string): void {
    this.#holds.set(partitionText(position), { topic: position.topic, position, reason, stoppedAtMs: -Infinity })
  }

  /** `tookMs` is how long the failure delayed the other topics. Returns whether the position is new. */
  add({ topic, partition, offset }: KafkaOffset, error: Error, tookMs = 0): boolean {
    const position = { topic, partition, offset }
    const nowMs = this.#clock.monotonicMs()
    const before = this.#holds.get(partitionText(position))
    const isBrief = error instanceof TableError && error.isBrief
    const stoppedAtMs = isBrief ? (before?.stoppedAtMs ?? nowMs + GRACE_MS) : -Infinity
    this.#holds.set(partitionText(position), { topic, position, reason: error.message, stoppedAtMs })
    const retry = entryOf(this.#retries, topic, (): Retry => {
      const pauseMs = before === undefined ? FIRST_PAUSE_MS : 2 * (this.#pausesMs.get(topic) ?? FIRST_PAUSE_MS)
      this.#pausesMs.set(topic, Math.min(pauseMs, PAUSE_MS_MAX))
      return { positions: new Map(), atMs: nowMs + Math.min(pauseMs, PAUSE_MS_MAX) + 2 * tookMs }
    })
    retry.positions.set(partition, position)
    if (error instanceof TableError) retry.tableError = error
    this.#consumer.unassign([position])
    return before?.position.offset !== offset
  }

  /** Call this with the offsets that a write has reached. */
  pass(ends: readonly KafkaOffset[]): void {
    if (this.#holds.size === 0) return
    for (const end of ends) {
      if (end.offset > (this.#holds.get(partitionText(end))?.position.offset ?? Infinity)) this.remove(end)
    }
  }

  remove(place: TopicPartition): boolean {
    return this.#holds.delete(partitionText(place))
  }

  /** Gives the partitions that are due back to the consumer. Call this only between polls. */
  retryDue(): void {
    for (const [topic, { positions, atMs }] of this.#retries) {
      if (atMs > this.#clock.monotonicMs()) continue
      this.#retries.delete(topic)
      this.#consumer.assign([...positions.values()])
    }
  }
}
