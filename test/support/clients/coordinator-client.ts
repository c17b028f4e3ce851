import { setTimeout as sleep } from 'node:timers/promises'
import { ZERO_TOPIC_ID } from '@gregor/base'
import {
  type Api,
  attributesOf,
  baseOffsetOf,
  batchesOf,
  buildRecordBatch,
  ErrorCode,
  errorInfo,
  isControl,
  producerIdOf,
  recordsOf
} from '@gregor/protocol'
import { AddOffsetsToTxnApi } from '@gregor/protocol/messages/add-offsets-to-txn'
import { AddPartitionsToTxnApi } from '@gregor/protocol/messages/add-partitions-to-txn'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { ListTransactionsApi } from '@gregor/protocol/messages/list-transactions'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { TxnOffsetCommitApi } from '@gregor/protocol/messages/txn-offset-commit'
import { rawClient } from './raw-client.ts'

/** Connections to real or simulated brokers. */
export interface Transport {
  readonly brokers: readonly number[]
  /** Resolves with undefined if the broker did not respond. */
  send<Request, RequestInput, Response, ResponseInput>(
    broker: number,
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    message: RequestInput
  ): Promise<Response | undefined>
  pause(ms: number): Promise<void>
}

/** Connects to brokers 1, 2 and so on at these loopback ports. */
export const overSockets = (ports: readonly number[]): Transport => ({
  brokers: ports.map((_, index) => index + 1),
  async send(broker, api, version, message) {
    const client = await rawClient(ports[broker - 1]!).catch(() => undefined)
    const response = await client?.request(api, version, message).catch(() => undefined)
    client?.close()
    return response
  },
  pause: (ms) => sleep(ms)
})

/** One instance of a transactional producer. */
export interface Producer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  sequence: number
}

/** Offsets by partition. */
export type Offsets = Readonly<Record<number, number>>

type Target = { readonly broker: number } | { readonly group: string } | Pick<Producer, 'transactionalId'> | 'leader'

interface Call<Request, RequestInput, Response, ResponseInput> {
  readonly api: Api<Request, RequestInput, Response, ResponseInput>
  readonly version: number
  readonly message: RequestInput
  readonly alreadyDone?: number
}

const RETRY_MS = 50
const ATTEMPTS_MAX = 2400
const alsoRetried: ReadonlySet<number> = new Set([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.INVALID_REPLICATION_FACTOR
])

/**
 * A client for groups, transactions and share groups on one topic. It sends one request at a time. It retries on the
 * same errors as a Kafka client, and throws on any other error. Unlike a client library, it keeps a transaction open
 * while brokers are being replaced.
 */
export class CoordinatorClient {
  readonly topic: string
  readonly #transport: Transport
  /** Maps each target to the broker that last served it. */
  readonly #brokers = new Map<string, number>()

  constructor(transport: Transport, topic: string) {
    this.#transport = transport
    this.topic = topic
  }

  /** The target `leader` means the leader of the topic's first partition. */
  request<Request, RequestInput, Response, ResponseInput>(
    target: Target,
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    message: RequestInput
  ): Promise<Response> {
    return this.#request(target, { api, version, message })
  }

  /**
   * Sends a request that is not idempotent. If an attempt took effect but was not confirmed, the broker responds to the
   * next attempt with the error `alreadyDone`, which then counts as success.
   */
  async requestChange<Request, RequestInput, Response, ResponseInput>(
    target: Target,
    call: Required<Call<Request, RequestInput, Response, ResponseInput>>
  ): Promise<void> {
    await this.#request(target, call)
  }

  async #request<Request, RequestInput, Response, ResponseInput>(
    target: Target,
    { api, version, message, alreadyDone }: Call<Request, RequestInput, Response, ResponseInput>
  ): Promise<Response> {
    const name = JSON.stringify(target, ['broker', 'group', 'transactionalId'])
    let problem = 'no response'
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const { brokers } = this.#transport
      const known = attempt === 0 ? this.#brokers.get(name) : undefined
      const broker = known ?? (await this.#find(target, brokers[attempt % brokers.length]!))
      this.#brokers.set(name, broker)
      const response = broker > 0 ? await this.#transport.send(broker, api, version, message) : undefined
      if (response !== undefined) {
        const errorCode = firstError(response)
        if (errorCode === undefined || (attempt > 0 && errorCode === alreadyDone)) return response
        problem = errorInfo(errorCode).name
        if (!errorInfo(errorCode).retriable && !alsoRetried.has(errorCode)) break
      }
      if (known === undefined) await this.#transport.pause(RETRY_MS)
    }
    throw new Error(`${api.name} for ${name} failed: ${problem}`)
  }

  async createTopic(numPartitions: number): Promise<void> {
    const replicationFactor = this.#transport.brokers.length
    const topics = [{ name: this.topic, numPartitions, replicationFactor, assignments: [], configs: [] }]
    await this.requestChange(
      { broker: 1 },
      {
        api: CreateTopicsApi,
        version: 7,
        message: { topics, timeoutMs: 60_000 },
        alreadyDone: ErrorCode.TOPIC_ALREADY_EXISTS
      }
    )
  }

  async commit(group: string, offsets: Offsets): Promise<void> {
    const message = { groupId: group, memberId: '', topics: this.#toCommit(offsets) }
    await this.request({ group }, OffsetCommitApi, 8, message)
  }

  /**
   * Returns the group's committed offsets. If an open transaction contains offsets for the group, this method waits
   * until that transaction has ended.
   */
  async offsetsOf(group: string, partitionIndexes = [0, 1]): Promise<Offsets> {
    const groups = [{ groupId: group, topics: [{ name: this.topic, topicId: ZERO_TOPIC_ID, partitionIndexes }] }]
    const response = await this.request({ group }, OffsetFetchApi, 8, { groups, requireStable: true })
    const found = response.groups[0]!.topics[0]!.partitions.filter(({ committedOffset }) => committedOffset >= 0)
    return Object.fromEntries(found.map(({ partitionIndex, committedOffset }) => [partitionIndex, committedOffset]))
  }

  async setShareOffsets(group: string, offsets: Offsets): Promise<void> {
    const partitions = Object.entries(offsets).map(([index, startOffset]) => ({
      partitionIndex: Number(index),
      startOffset
    }))
    const message = { groupId: group, topics: [{ topicName: this.topic, partitions }] }
    await this.request({ group }, AlterShareGroupOffsetsApi, 0, message)
  }

  /** Returns the start offset of each partition for which the share group has state. */
  async shareOffsetsOf(group: string): Promise<Offsets> {
    const message = { groups: [{ groupId: group, topics: null }] }
    const { groups } = await this.request({ group }, DescribeShareGroupOffsetsApi, 0, message)
    const partitions = groups[0]!.topics.flatMap((topic) => topic.partitions)
    return Object.fromEntries(partitions.map(({ partitionIndex, startOffset }) => [partitionIndex, startOffset]))
  }

  /** Returns the sorted group ids. An id appears twice if two coordinators list it. */
  async listGroups(): Promise<string[]> {
    const ids: string[] = []
    for (const broker of this.#transport.brokers) {
      const { groups } = await this.request({ broker }, ListGroupsApi, 4, { statesFilter: [] })
      ids.push(...groups.map(({ groupId }) => groupId))
    }
    return ids.sort()
  }

  async listTransactionalIds(): Promise<string[]> {
    const ids: string[] = []
    for (const broker of this.#transport.brokers) {
      const filters = { stateFilters: [], producerIdFilters: [] }
      const { transactionStates } = await this.request({ broker }, ListTransactionsApi, 0, filters)
      ids.push(...transactionStates.map(({ transactionalId }) => transactionalId))
    }
    return ids.sort()
  }

  /** The timeout defaults to the maximum that a broker with default settings allows. */
  async startProducer(transactionalId: string, transactionTimeoutMs = 900_000): Promise<Producer> {
    const message = { transactionalId, transactionTimeoutMs }
    const { producerId, producerEpoch } = await this.request({ transactionalId }, InitProducerIdApi, 4, message)
    return { transactionalId, producerId, producerEpoch, sequence: 0 }
  }

  /** Writes a record to the first partition, in the producer's transaction. */
  async send(producer: Producer, value: string): Promise<void> {
    const { transactionalId, producerId, producerEpoch } = producer
    await this.request(producer, AddPartitionsToTxnApi, 3, {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: this.topic, partitions: [0] }]
    })
    const records = buildRecordBatch({
      records: [{ key: null, value: Buffer.from(value), timestamp: -1 }],
      producerId,
      producerEpoch,
      baseSequence: producer.sequence++,
      transactional: true
    })
    const topicData = [{ name: this.topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
    await this.request('leader', ProduceApi, 11, { transactionalId, acks: -1, timeoutMs: 10_000, topicData })
  }

  async sendOffsets(producer: Producer, group: string, offsets: Offsets): Promise<void> {
    await this.request(producer, AddOffsetsToTxnApi, 3, { ...producer, groupId: group })
    const message = { ...producer, groupId: group, topics: this.#toCommit(offsets) }
    await this.request({ group }, TxnOffsetCommitApi, 3, message)
  }

  async endTransaction(producer: Producer, outcome: 'commit' | 'abort'): Promise<void> {
    await this.request(producer, EndTxnApi, 3, { ...producer, committed: outcome === 'commit' })
  }

  /**
   * Waits until the first partition has no open transaction. Returns the values that a read_committed consumer then
   * reads.
   */
  async committedValues(): Promise<string[]> {
    const values: string[] = []
    for (let fetchOffset = 0, attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 26 }]
      const topics = [{ topic: this.topic, topicId: ZERO_TOPIC_ID, partitions }]
      const message = { maxWaitMs: 0, minBytes: 0, isolationLevel: 1, topics, forgottenTopicsData: [] }
      const fetched = (await this.request('leader', FetchApi, 12, message)).responses[0]!.partitions[0]!
      const bytes = fetched.records ?? Buffer.alloc(0)
      const aborted = new Set(fetched.abortedTransactions)
      for (const { position } of batchesOf(bytes)) {
        const abort = [...aborted].find(
          ({ producerId, firstOffset }) =>
            producerId === producerIdOf(bytes, position) && firstOffset <= baseOffsetOf(bytes, position)
        )
        const isMarker = isControl(attributesOf(bytes, position))
        if (isMarker && abort !== undefined) aborted.delete(abort)
        for (const { value, offset } of recordsOf(bytes, { at: position, decompressedBytesMax: 1 << 20 })) {
          if (!isMarker && abort === undefined) values.push(String(value))
          fetchOffset = offset + 1
        }
      }
      if (fetchOffset === fetched.highWatermark) return values
      await this.#transport.pause(RETRY_MS)
    }
    throw new Error('A transaction is still open')
  }

  #toCommit(offsets: Offsets) {
    const partitions = Object.entries(offsets).map(([index, committedOffset]) => ({
      partitionIndex: Number(index),
      committedOffset,
      committedMetadata: ''
    }))
    return [{ name: this.topic, topicId: ZERO_TOPIC_ID, partitions }]
  }

  /** Asks broker `via` which broker serves the target. Returns -1 if that is unknown. */
  async #find(target: Target, via: number): Promise<number> {
    if (target === 'leader') {
      const message = { topics: [{ name: this.topic, topicId: ZERO_TOPIC_ID }], allowAutoTopicCreation: false }
      const metadata = await this.#transport.send(via, MetadataApi, 12, message)
      return metadata?.topics[0]?.partitions.find(({ partitionIndex }) => partitionIndex === 0)?.leaderId ?? -1
    }
    if ('broker' in target) return target.broker
    const [keyType, key] = 'group' in target ? [0, target.group] : [1, target.transactionalId]
    const found = await this.#transport.send(via, FindCoordinatorApi, 4, { keyType, coordinatorKeys: [key] })
    return found?.coordinators[0]?.nodeId ?? -1
  }
}

/** Returns the first error code in a response, including error codes in nested fields. */
function firstError(value: unknown): number | undefined {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return undefined
  for (const [name, field] of Object.entries(value)) {
    const errorCode = /errorCode$/i.test(name) ? (field as number) : firstError(field)
    if (errorCode !== undefined && errorCode !== ErrorCode.NONE) return errorCode
  }
  return undefined
}
