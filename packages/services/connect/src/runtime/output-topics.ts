import { checked, KafkaError, partitionOfKey, retry, unlessCode } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import { RecordError } from '@gregor/data'
import { ErrorCode, type NewRecord } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import type { ChildContext } from '@gregor/runtime/child'
import { type ReadMark, TableError } from '../kit/index.ts'
import type { TopicLimits } from './calls.ts'
import type { Deletes } from './source/stale-keys/events.ts'

/** New partitions and changed limits are noticed after this time. */
const REFRESH_MS = 30_000
const CREATION_MS = 15_000
/** The time for the leaders to learn of a changed limit. */
const PROPAGATION_MS = 1000
/** A request needs room for its header, and for the other batches that it may carry. */
const REQUEST_OVERHEAD_SHARE = 0.1
/**
 * Upper bounds for the size of a batch header plus one record's fixed fields, and of a record header's length fields.
 */
const RECORD_OVERHEAD_BYTES = 96
const HEADER_OVERHEAD_BYTES = 10
/** Records without a key move to the next partition after this many bytes, as in Kafka's producer (KIP-794). */
const STICKY_BYTES = 16_384

/**
 * The keys `partitions` and `replication.factor`, and topic configs, as they appear after the prefix
 * `topic.creation.default.` (KIP-158).
 */
export type TopicCreation = ReadonlyMap<string, string>

export interface PlacedRecord extends NewRecord {
  readonly topic: string
  readonly partition: number
  readonly bytes: number
  readonly isDeadLetter?: true
  readonly read?: {
    readonly source: string
    readonly mark: ReadMark
    /** Set on the last record of a read. */
    readonly deletes?: Deletes | undefined
    /** Set if this only stands for a last record that was dropped. */
    readonly isUnwritten?: boolean
  }
}

export function sizeOf({ key, value, headers }: NewRecord): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  if (headers !== undefined)
    for (const header of headers)
      bytes += HEADER_OVERHEAD_BYTES + Buffer.byteLength(header.key) + (header.value?.length ?? 0)
  return bytes
}

export class OutputTopic {
  readonly name: string
  readonly topicId: string
  readonly limits: TopicLimits
  readonly #partitions: number
  #unkeyedBytes: number

  constructor(name: string, partitions: number, limits: TopicLimits, firstPartition = 0, topicId = '') {
    this.name = name
    this.topicId = topicId
    this.limits = limits
    this.#partitions = partitions
    this.#unkeyedBytes = firstPartition * STICKY_BYTES
  }

  /** Throws a RecordError for a record that the broker would reject, because that would abort the whole transaction. */
  place(record: NewRecord, chosen?: number): PlacedRecord {
    const { name: topic, limits } = this
    const { key, value, timestamp, headers = [] } = record
    const bytes = sizeOf(record)
    if (bytes > limits.bytesMax)
      throw new RecordError(
        `The record needs ${bytes} bytes, but topic ${topic} allows ${limits.bytesMax}. Raise the topic's max.message.bytes.`
      )
    if (bytes > limits.requestBytesMax * (1 - REQUEST_OVERHEAD_SHARE))
      throw new RecordError(
        `The record needs ${bytes} bytes, which is too much for a request of ${limits.requestBytesMax}. Raise the brokers' socket.request.max.bytes.`
      )
    if (key === null && limits.isCompacted)
      throw new RecordError(
        `The record has no key, but topic ${topic} is compacted. Set a key, for example with the ValueToKey transform.`
      )
    if (chosen !== undefined && chosen >= this.#partitions)
      throw new RecordError(`Topic ${topic} has no partition ${chosen}. Add partitions with \`gregor topics alter\`.`)
    const partition = chosen ?? (key === null ? this.#sticky(bytes) : partitionOfKey(key, this.#partitions))
    return { topic, partition, key, value, timestamp, headers, bytes }
  }

  /** Throws a RecordError if the broker would reject the timestamp. */
  checkTimestamp(timestamp: number, nowMs: number): void {
    const [before = Infinity, after = Infinity] = this.limits.timestampMs ?? []
    if (timestamp === -1 || (nowMs - timestamp <= before && timestamp - nowMs <= after)) return
    throw new RecordError(
      `The record's timestamp ${timestamp} is too far from the present. Raise message.timestamp.${timestamp > nowMs ? 'after' : 'before'}.max.ms of topic ${this.name}.`
    )
  }

  #sticky(bytes: number): number {
    const partition = Math.floor(this.#unkeyedBytes / STICKY_BYTES) % this.#partitions
    this.#unkeyedBytes += Math.min(bytes, STICKY_BYTES)
    return partition
  }
}

/** A broker's refusal, such as for a missing permission or by a policy, concerns only this topic. */
function throwForTopic(error: unknown): never {
  throw error instanceof KafkaError && error.code !== undefined && !error.retriable
    ? new TableError(error.message, { cause: error })
    : error
}

/** Looks up the topics that a task writes to, and creates those that are missing. */
export class OutputTopics {
  readonly #context: ChildContext
  readonly #creation: TopicCreation
  readonly #topics = new Map<string, OutputTopic>()
  #refreshes = 0
  #refreshedAtMs = -Infinity

  constructor(context: ChildContext, creation: TopicCreation) {
    this.#context = context
    this.#creation = creation
  }

  /** Call this once for each batch. */
  forgetOld(): void {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - this.#refreshedAtMs < REFRESH_MS) return
    this.#refreshedAtMs = nowMs
    this.#refreshes++
    this.#topics.clear()
  }

  forget(name: string): void {
    this.#topics.delete(name)
  }

  get(name: string): OutputTopic | Promise<OutputTopic> {
    return this.#topics.get(name) ?? this.#open(name)
  }

  /**
   * Returns the topic with its current limits, for a record that exceeds the known ones. A topic that has no size limit
   * of its own gets the one that a new topic would get.
   */
  async makeRoom(name: string, bytes: number): Promise<OutputTopic> {
    const topic = await this.#open(name)
    const value = this.#creation.get('max.message.bytes')
    if (bytes <= topic.limits.bytesMax || !topic.limits.isAdjustable || !(bytes <= Number(value))) return topic
    const configs = [{ name: 'max.message.bytes', value: value!, configOperation: 0 }]
    const resources = [{ resourceType: ConfigResourceType.topic, resourceName: name, configs }]
    await retry(this.#context, async () => {
      const { responses } = await this.#context.cluster.request(IncrementalAlterConfigsApi, {
        resources,
        validateOnly: false
      })
      checked(responses[0]!.errorCode, `The size limit of topic ${name} cannot be raised`, responses[0]!.errorMessage)
    }).catch(throwForTopic)
    await this.#context.pause(PROPAGATION_MS)
    return this.#open(name)
  }

  async #open(name: string): Promise<OutputTopic> {
    const context = this.#context
    if (!/^[\w.-]{1,249}$/.test(name) || /^\.\.?$/.test(name))
      throw new RecordError(
        `${JSON.stringify(name.slice(0, 300))} is not a valid topic name. A name must be 1 to 249 characters long, and may contain only letters, digits, ".", "_" and "-". Rename the topic with the RegexRouter transform.`
      )
    const { partitions, topicId } = await retry(context, async () => {
      const existing = await unlessCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, context.cluster.topic(name))
      if (existing !== undefined) return existing
      await this.#create(name)
      return context.cluster.topic(name)
    }).catch(throwForTopic)
    const limits = (await context.call('connect.topicLimits', { topic: name })) as TopicLimits
    if (limits.refusal !== undefined) throw new TableError(limits.refusal)
    const topic = new OutputTopic(name, partitions.length, limits, this.#refreshes, topicId)
    this.#topics.set(name, topic)
    return topic
  }

  async #create(name: string): Promise<void> {
    const { partitions = -1, 'replication.factor': replicas = -1, ...configs } = Object.fromEntries(this.#creation)
    const topic = {
      name,
      numPartitions: Number(partitions),
      replicationFactor: Number(replicas),
      assignments: [],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value }))
    }
    const request = { topics: [topic], timeoutMs: CREATION_MS, validateOnly: false }
    const { topics } = await this.#context.cluster.request(CreateTopicsApi, request, { extraMs: CREATION_MS })
    const { errorCode, errorMessage } = topics[0]!
    if (errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
      checked(errorCode, `Topic ${name} cannot be created`, errorMessage)
  }
}
