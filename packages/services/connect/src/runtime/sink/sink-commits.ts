import { Semaphore } from '@gregor/base'
import { checked, fetchCommitted, partitionText, retry, unlessFailed } from '@gregor/client'
import { SINK_OFFSET_PREFIX } from '@gregor/metadata'
import type { AssignedPartition, GroupOffset, KafkaOffset } from '../../kit/index.ts'
import type { PlacedRecord } from '../output-topics.ts'
import type { StateRecord } from '../stored-offsets.ts'
import type { TaskParts } from '../task-parts.ts'

/** A coordinator of 0.3.0 lets an offset expire unless it is committed again within `offsets.retention.minutes`. */
const REFRESH_INTERVAL_MS = 30_000

/**
 * Writes a sink's offsets, state and dead letters. It uses transactions, so that a fenced task cannot write any of
 * these.
 */
export class SinkCommits {
  readonly #parts: Pick<TaskParts, 'kafka' | 'producer'>
  readonly #oneAtATime = new Semaphore(1)
  readonly #topicIds = new Map<string, string>()
  readonly #durable = new Map<string, KafkaOffset>()
  readonly #uncommitted = new Map<string, KafkaOffset>()
  #refreshedAtMs = -Infinity
  #failure: { readonly error: unknown } | undefined

  constructor(parts: Pick<TaskParts, 'kafka' | 'producer'>) {
    this.#parts = parts
  }

  get hasUncommitted(): boolean {
    return this.#uncommitted.size > 0
  }

  /** Returns the group's offsets. Call this before passing offsets of these partitions to `advance`. */
  async load(partitions: readonly AssignedPartition[]): Promise<GroupOffset[]> {
    const { kafka } = this.#parts
    for (const { topic, topicId } of partitions) this.#topicIds.set(topic, topicId)
    const offsets = await retry(kafka, async () => {
      const coordinator = await kafka.cluster.coordinator(kafka.groupId, kafka.pause)
      const found = await fetchCommitted(coordinator, kafka.groupId, { partitions })
      checked(found.errorCode, `The offsets of group ${kafka.groupId} cannot be read`)
      return found.offsets
    })
    return offsets.flatMap(({ topic, partition, offset, metadata = '' }) => {
      const isExternal = !metadata.startsWith(SINK_OFFSET_PREFIX)
      return isExternal || metadata === this.#metadataOf(topic) ? [{ topic, partition, offset, isExternal }] : []
    })
  }

  /** Marks all records below these offsets as durable. */
  advance(offsets: readonly KafkaOffset[]): void {
    for (const { topic, partition, offset } of offsets) {
      const name = partitionText({ topic, partition })
      if (offset <= (this.#durable.get(name)?.offset ?? -1)) continue
      const next = { topic, partition, offset }
      this.#durable.set(name, next)
      this.#uncommitted.set(name, next)
    }
  }

  commitOffsets(): Promise<void> {
    const { kafka, producer } = this.#parts
    return this.#transaction(() => {
      const nowMs = kafka.clock.monotonicMs()
      const isRefresh = nowMs - this.#refreshedAtMs >= REFRESH_INTERVAL_MS
      if (isRefresh) this.#refreshedAtMs = nowMs
      const due = isRefresh ? this.#durable : this.#uncommitted
      const offsets = Array.from(due.values(), (at) => ({ ...at, metadata: this.#metadataOf(at.topic) }))
      this.#uncommitted.clear()
      return producer.sendOffsets(kafka.groupId, offsets)
    })
  }

  writeState(records: readonly StateRecord[]): Promise<void> {
    const { stateTopic: topic, clock } = this.#parts.kafka
    return this.write(records.map((record) => ({ ...record, topic, partition: 0, timestamp: clock.wallMs() })))
  }

  write(records: readonly Omit<PlacedRecord, 'bytes'>[]): Promise<void> {
    const { producer } = this.#parts
    return this.#transaction(() => {
      for (const record of records) producer.append(record.topic, record.partition, record)
      return producer.flush()
    })
  }

  #metadataOf(topic: string): string {
    return SINK_OFFSET_PREFIX + this.#topicIds.get(topic)
  }

  #transaction(fill: () => Promise<void>): Promise<void> {
    const { producer } = this.#parts
    return this.#oneAtATime.run(async () => {
      // After a failed transaction, the producer's state may be unknown, and later offsets must not be committed.
      if (this.#failure !== undefined) throw this.#failure.error
      try {
        producer.beginTransaction()
        await fill().catch(async (error: unknown) => {
          await unlessFailed(producer.abortTransaction())
          throw error
        })
        await producer.commitTransaction()
      } catch (error) {
        this.#failure = { error }
        throw error
      }
    })
  }
}
