import { partitionOfKey, Producer, ProducerIdPool, type RecordMetadata } from '@gregor/client'
import { brokerConfigSources, ConfigResourceType, resolveTopicConfig } from '@gregor/config'
import { type HttpError, type HttpRequest, type Part, permissions } from '@gregor/http'
import type { NewRecord } from '@gregor/protocol'
import { restErrorOf } from '../errors.ts'
import { findTopic, noSuchPartition, type Topic } from '../topics.ts'

const producerIds: Part<ProducerIdPool> = { open: () => new ProducerIdPool() }
/** Bodies are parsed in one pass, and the parsed objects use many times as much memory as the body. */
const bodyBytes = { min: 1 << 20, max: 16 << 20 }

export interface OutgoingRecord extends Pick<NewRecord, 'key' | 'value' | 'headers'> {
  readonly partition?: number | undefined
  readonly timestamp?: number | undefined
}

export type WriteResult = RecordMetadata | { readonly error: HttpError }

type Context = Pick<HttpRequest, 'caller' | 'node' | 'session' | 'signal'>

export class TopicWriter {
  readonly topic: Topic
  readonly #context: Context
  readonly #producer: Producer
  /** All keyless records of a request go to one partition, which preserves their order. */
  readonly #keylessPartition: number

  static async open(context: Context, topic: string): Promise<TopicWriter> {
    context.caller.require(permissions.topic.write, topic)
    return new TopicWriter(context, await findTopic(context.session, topic))
  }

  private constructor(context: Context, topic: Topic) {
    this.topic = topic
    this.#context = context
    const led = topic.partitions.filter(({ leaderId }) => leaderId >= 0)
    const { session, signal, node } = context
    this.#producer = new Producer(session, { signal, idPool: node.part(producerIds), batchBytesMax: bodyBytes.max })
    this.#keylessPartition = led.length === 0 ? 0 : led[node.random.int(led.length)]!.partitionIndex
  }

  /** The maximum number of bytes to buffer per request. It is the topic's max.message.bytes, clamped to `bodyBytes`. */
  get recordBytesMax(): number {
    const { metadata, nodeId, config } = this.#context.node
    const overrides = metadata.image.configOverrides(ConfigResourceType.topic, this.topic.name)
    const values = resolveTopicConfig(overrides, brokerConfigSources(metadata.image, nodeId, config))
    return Math.min(Math.max(values['max.message.bytes'], bodyBytes.min), bodyBytes.max)
  }

  /** Returns one result per record, in the same order. */
  async write(records: readonly OutgoingRecord[]): Promise<WriteResult[]> {
    const nowMs = this.#context.node.clock.wallMs()
    const { name: topic, partitions } = this.topic
    const routed = records.map(({ key, value, headers = [], timestamp = nowMs, partition }) => {
      partition ??= key === null ? this.#keylessPartition : partitionOfKey(key, partitions.length)
      return { topic, partition, key, value, headers, timestamp }
    })
    const results = await this.#producer.send(routed.filter(({ partition }) => partition in partitions))
    // All records of a failed batch share one error, so each error is converted only once.
    const errors = new Map<unknown, WriteResult>()
    let next = 0
    return routed.map(({ partition }) => {
      const result = partition in partitions ? results[next++]! : undefined
      if (result !== undefined && !('error' in result)) return result
      const key = result?.error ?? partition
      if (!errors.has(key))
        errors.set(key, { error: result ? restErrorOf(result.error) : noSuchPartition(this.topic, partition) })
      return errors.get(key)!
    })
  }
}

export async function writeRecords(
  context: Context,
  topic: string,
  records: readonly OutgoingRecord[]
): Promise<WriteResult[]> {
  return (await TopicWriter.open(context, topic)).write(records)
}
