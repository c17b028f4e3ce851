import { Semaphore, groupBy } from '@gregor/base'
import { BatchSender, partitionOfKey, partitionText, RefusedError, type Written } from '@gregor/client'
import { brokerConfigSources, ConfigResourceType, resolveTopicConfig } from '@gregor/config'
import { type HttpError, type HttpRequest, rights } from '@gregor/http'
import { BatchBuilder, ErrorCode, type NewRecord } from '@gregor/protocol'
import { refusal, RestCode, restErrorOf } from '../errors.ts'
import { findTopic, noSuchPartition, type Topic } from '../topics.ts'
import { PATIENCE_MS } from '../waiting.ts'
import { producerPool } from './producer-pool.ts'

const PARTITIONS_AT_ONCE = 32
/** Bodies are parsed at one go, and take many times their size as objects. */
const bodyBytes = { min: 1 << 20, max: 16 << 20 }
/** Errors by which a log says that it has lost track of a producer, as after an unclean election. Nothing was written. */
const forgotten = new Set<number | undefined>([ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, ErrorCode.UNKNOWN_PRODUCER_ID])

export interface OutgoingRecord extends Pick<NewRecord, 'key' | 'value' | 'headers'> {
  readonly partition?: number | undefined
  readonly timestamp?: number | undefined
}

export interface WrittenRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
}

export type WriteResult = WrittenRecord | { readonly error: HttpError }

type Context = Pick<HttpRequest, 'caller' | 'node' | 'session' | 'signal'>

interface Pending extends NewRecord {
  readonly partition: number
  result?: WriteResult
}

/** Writes records with acks=all, each once, and tells what became of each. A refused record does not keep out the others. */
export class TopicWriter {
  readonly topic: Topic
  readonly #context: Context
  readonly #sender: BatchSender
  /** Records of a request that have no key stay together, and so keep their order. */
  readonly #keylessPartition: number

  static async open(context: Context, topic: string): Promise<TopicWriter> {
    context.caller.require(rights.topic.write, topic)
    return new TopicWriter(context, await findTopic(context.session, topic))
  }

  private constructor(context: Context, topic: Topic) {
    this.topic = topic
    this.#context = context
    const led = topic.partitions.filter(({ leaderId }) => leaderId >= 0)
    this.#sender = new BatchSender(context.session, topic.name, {
      acks: -1,
      retryMs: PATIENCE_MS,
      until: context.signal,
      leaders: new Map(
        led.map(({ partitionIndex: partition, leaderId }) => [
          partitionText({ topic: topic.name, partition }),
          leaderId
        ])
      )
    })
    this.#keylessPartition = led.length === 0 ? 0 : led[context.node.random.int(led.length)]!.partitionIndex
  }

  /** How much of a request is held in memory at once: the max.message.bytes of the topic, within bounds. */
  get recordBytesMax(): number {
    const { metadata, nodeId, config } = this.#context.node
    const overrides = metadata.image.configOverrides(ConfigResourceType.topic, this.topic.name)
    const values = resolveTopicConfig(overrides, brokerConfigSources(metadata.image, nodeId, config))
    return Math.min(Math.max(values['max.message.bytes'], bodyBytes.min), bodyBytes.max)
  }

  /** The results are in the order of the records. */
  async write(records: readonly OutgoingRecord[]): Promise<WriteResult[]> {
    const nowMs = this.#context.node.clock.wallMs()
    const count = this.topic.partitions.length
    const pending = records.map(({ key, value, headers = [], timestamp = nowMs, partition }): Pending => ({
      key,
      value,
      headers,
      timestamp,
      partition: partition ?? (key === null ? this.#keylessPartition : partitionOfKey(key, count))
    }))
    const gate = new Semaphore(PARTITIONS_AT_ONCE)
    const partitions = groupBy(pending, ({ partition }) => partition)
    await Promise.all(Array.from(partitions, ([partition, own]) => gate.run(() => this.#writeOrFail(partition, own))))
    return pending.map(({ result }) => result!)
  }

  async #writeOrFail(partition: number, records: readonly Pending[]): Promise<void> {
    try {
      if (this.topic.partitions[partition] === undefined) throw noSuchPartition(this.topic, partition)
      await this.#writeAcceptable(partition, records)
    } catch (cause) {
      const error = restErrorOf(cause)
      for (const record of records) record.result ??= { error }
    }
  }

  /** A leader refuses whole batches. What it has not blamed is written again, in halves. */
  async #writeAcceptable(partition: number, records: readonly Pending[]): Promise<void> {
    if (records.length === 0) return
    try {
      const { baseOffset, logAppendTimeMs } = await this.#send(partition, records)
      for (const [index, record] of records.entries()) {
        const timestamp = logAppendTimeMs < 0 ? record.timestamp : logAppendTimeMs
        record.result = { partition, offset: baseOffset + index, timestamp }
      }
    } catch (error) {
      if (!isAboutContent(error)) throw error
      blame(records, error)
      const others = records.filter(({ result }) => result === undefined)
      const half = Math.ceil(others.length / 2)
      await this.#writeAcceptable(partition, others.slice(0, half))
      await this.#writeAcceptable(partition, others.slice(half))
    }
  }

  async #send(partition: number, records: readonly Pending[]): Promise<Written> {
    const pool = this.#context.node.part(producerPool)
    const name = `${this.topic.topicId}-${partition}`
    const batch = new BatchBuilder()
    for (const record of records) batch.add(record)
    const identity = pool.take(name) ?? { ...(await this.#sender.newProducer()), baseSequence: 0 }
    try {
      const written = await this.#sender.sendUntilTaken(partition, batch.build(identity))
      pool.written(name, identity, batch.count)
      return written
    } catch (error) {
      pool.failed(name, identity)
      const isForgotten = error instanceof RefusedError && forgotten.has(error.code) && identity.baseSequence > 0
      if (isForgotten) return this.#send(partition, records)
      throw error
    }
  }
}

const isAboutContent = (error: unknown): error is RefusedError =>
  error instanceof RefusedError &&
  (error.recordErrors.length > 0 ||
    error.code === ErrorCode.MESSAGE_TOO_LARGE ||
    error.code === ErrorCode.RECORD_LIST_TOO_LARGE)

function blame(records: readonly Pending[], error: RefusedError): void {
  for (const { batchIndex, batchIndexErrorMessage } of error.recordErrors) {
    const record = records[batchIndex]
    if (record !== undefined)
      record.result = { error: refusal(RestCode.invalid, batchIndexErrorMessage ?? error.message) }
  }
  if (records.length === 1) records[0]!.result ??= { error: restErrorOf(error) }
}

/** Writes records as the caller. Throws when the topic does not exist, or is not the caller's to write. */
export async function writeRecords(
  context: Context,
  topic: string,
  records: readonly OutgoingRecord[]
): Promise<WriteResult[]> {
  return (await TopicWriter.open(context, topic)).write(records)
}
