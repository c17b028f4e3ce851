import { Offset, ProducerId, ZERO_TOPIC_ID } from '@gregor/base'
import {
  byTopic,
  checked,
  type Connection,
  FETCH_BY_NAME_MAX,
  KafkaError,
  logPlace,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { batchesOf, ErrorCode, hasWholeBatch } from '@gregor/protocol'
import { DescribeProducersApi } from '@gregor/protocol/messages/describe-producers'
import { FetchApi, type PartitionData } from '@gregor/protocol/messages/fetch'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { type EpochEndOffset, OffsetForLeaderEpochApi } from '@gregor/protocol/messages/offset-for-leader-epoch'
import type { AbortedStart } from '@gregor/replication'
import type { Source } from '../source.ts'
import type { TransferMeter } from './core/transfer-meter.ts'

export interface QueriedBroker {
  readonly id: number
  readonly source: Source
  readonly meter: TransferMeter
}

/** A partition, and the source's leader epoch to send in requests for it. */
export interface Queried extends TopicPartition {
  readonly epoch: number
}

const CONSUMER_REPLICA_ID = -1
/** The version of ListOffsets that added `earliestLocal` (KIP-405). */
export const TIERED_VERSION_MIN = 8
const READ_BYTES_MAX = 8 << 20

/** Single requests to one source broker. The results are keyed by `partitionText`. */
export class SourceQueries {
  readonly #broker: QueriedBroker

  constructor(broker: QueriedBroker) {
    this.#broker = broker
  }

  /** Asks where each partition's `askedEpoch` ends. */
  async epochEnds(items: readonly (Queried & { askedEpoch: number })[]): Promise<Map<string, EpochEndOffset>> {
    if (items.length === 0) return new Map()
    const connection = await this.#connect()
    const topics = byTopic(items).map(({ name, items: own }) => ({
      topic: name,
      partitions: own.map(({ partition, epoch, askedEpoch }) => ({
        partition,
        currentLeaderEpoch: epoch,
        leaderEpoch: askedEpoch
      }))
    }))
    const response = await connection.request(OffsetForLeaderEpochApi, { replicaId: CONSUMER_REPLICA_ID, topics })
    return new Map(
      response.topics.flatMap(({ topic, partitions }) =>
        partitions.map((end) => [partitionText({ topic, partition: end.partition }), end])
      )
    )
  }

  async offsets(
    items: readonly Queried[],
    timestamp: number
  ): Promise<Map<string, { errorCode: number; offset: number }>> {
    const connection = await this.#connect()
    const { clock } = this.#broker.source
    const topics = byTopic(items).map(({ name, items: own }) => ({
      name,
      partitions: own.map(({ partition, epoch }) => ({
        partitionIndex: partition,
        currentLeaderEpoch: epoch,
        timestamp
      }))
    }))
    const sentMs = clock.monotonicMs()
    const response = await connection.request(ListOffsetsApi, {
      replicaId: CONSUMER_REPLICA_ID,
      timeoutMs: 5000,
      topics
    })
    this.#broker.meter.addRequest(clock.monotonicMs() - sentMs)
    return new Map(
      response.topics.flatMap(({ name: topic, partitions }) =>
        partitions.map((found) => [partitionText({ topic, partition: found.partitionIndex }), found])
      )
    )
  }

  /** Returns the first offset on the broker's disk, or 0 if the broker is too old to have tiered storage. */
  async localStartOffset(queried: Queried): Promise<number | undefined> {
    if (((await this.#connect()).served.get(ListOffsetsApi.key)?.max ?? 0) < TIERED_VERSION_MIN) return 0
    const [found] = (await this.offsets([queried], logPlace.earliestLocal)).values()
    return found?.errorCode === 0 ? found.offset : undefined
  }

  /** Reads without a session. Only the first partition that has records is certain to get a whole batch (KIP-74). */
  async read(
    items: readonly (Queried & { offset: number; maxBytes: number })[],
    { readCommitted = false } = {}
  ): Promise<Map<string, PartitionData>> {
    const { source, id } = this.#broker
    const topics = byTopic(items).map(({ name, items: own }) => ({
      topic: name,
      topicId: ZERO_TOPIC_ID,
      partitions: own.map(({ partition, epoch, offset, maxBytes }) => ({
        partition,
        currentLeaderEpoch: epoch,
        fetchOffset: offset,
        partitionMaxBytes: maxBytes
      }))
    }))
    const request = {
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: READ_BYTES_MAX,
      isolationLevel: readCommitted ? 1 : 0,
      topics
    }
    const response = await (
      await this.#connect()
    ).request(FetchApi, request, { max: FETCH_BY_NAME_MAX, extraMs: 60_000 })
    checked(response.errorCode, `source broker ${id} rejected a fetch`)
    if (response.throttleTimeMs > 0) await source.pause(response.throttleTimeMs)
    return new Map(
      response.responses.flatMap(({ topic, partitions }) =>
        partitions.map((data) => [partitionText({ topic, partition: data.partitionIndex }), data])
      )
    )
  }

  /**
   * Returns the aborted transactions that began before `offset` and were still open at the batch that precedes
   * `offset`.
   */
  async abortedAcross(queried: Queried, offset: number): Promise<AbortedStart[]> {
    const [data] = (
      await this.read([{ ...queried, offset: offset - 1, maxBytes: 1 }], { readCommitted: true })
    ).values()
    if (data === undefined) throw new KafkaError('the source did not respond for the partition')
    checked(data.errorCode, 'the source rejected a fetch')
    if (data.lastStableOffset < offset)
      throw new KafkaError(`a transaction that began before offset ${offset} is still open at the source`)
    if (data.records === null || !hasWholeBatch(data.records, 0))
      throw new KafkaError(`the source has not returned offset ${offset - 1} yet`)
    return (data.abortedTransactions ?? [])
      .filter(({ firstOffset }) => firstOffset < offset)
      .map(({ producerId, firstOffset }) => ({ producerId: ProducerId(producerId), firstOffset: Offset(firstOffset) }))
  }

  /** Returns the first offset of each producer's open transaction. A source before Kafka 2.8 (KIP-664) names none. */
  async transactionStarts({ topic, partition }: Queried): Promise<Map<number, number>> {
    const connection = await this.#connect()
    if (!connection.served.has(DescribeProducersApi.key)) return new Map()
    const request = { topics: [{ name: topic, partitionIndexes: [partition] }] }
    const found = (await connection.request(DescribeProducersApi, request)).topics[0]?.partitions[0]
    checked(found?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, 'the source did not describe its producers')
    return new Map(found!.activeProducers.map((one) => [one.producerId, one.currentTxnStartOffset]))
  }

  /** Whether the source has a record of the producer in the range. */
  async hasRecordsOf(queried: Queried, producerId: number, range: { from: number; to: number }): Promise<boolean> {
    const [start] = (await this.offsets([queried], logPlace.earliest)).values()
    checked(start?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, 'the source did not return its log start offset')
    for (let offset = Math.max(range.from, start!.offset); offset < range.to;) {
      const [data] = (await this.read([{ ...queried, offset, maxBytes: 1 << 20 }])).values()
      checked(data?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, 'the source rejected a fetch')
      const batches = [...batchesOf(data!.records ?? Buffer.alloc(0))]
      if (batches.length === 0) throw new KafkaError(`the source has not returned offset ${offset} yet`)
      if (batches.some((one) => one.producerId === producerId && one.count > 0 && one.baseOffset < range.to))
        return true
      offset = batches.at(-1)!.lastOffset + 1
    }
    return false
  }

  #connect(): Promise<Connection> {
    return this.#broker.source.cluster.broker(this.#broker.id)
  }
}
