import { ZERO_TOPIC_ID } from '@gregor/base'
import {
  type AbortedTransaction,
  batchesOf,
  type BatchHeader,
  createAbortedFilter,
  ErrorCode,
  hasValidCrc,
  isControl,
  isTransactional,
  type KafkaRecord,
  prepareZstd,
  recordsOf
} from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { checked } from './checked.ts'
import type { Cluster } from './cluster.ts'
import type { Connection } from './connection.ts'
import { KafkaError } from './errors.ts'
import { logPlace, offsetsAt } from './offsets.ts'
import { byTopic, type FetchPosition, partitionText, type TopicPartition } from './partitions.ts'

/** The last version that identifies topics by name. */
export const FETCH_BY_NAME_MAX = 12
const FETCH_BY_ID = 13
/** An upper bound for the decompressed size of a valid batch. */
export const DECOMPRESSED_BYTES_MAX = 512 << 20

export interface FetchedPartition extends TopicPartition {
  readonly errorCode: number
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly records: FetchedRecords
  readonly nextOffset: number
}

/** Fetches from partitions that have the same leader. Waits up to `waitMs` for the first record. */
export async function fetchRecords(
  connection: Connection,
  positions: readonly FetchPosition[],
  options: {
    readonly waitMs: number
    readonly bytesMax: number
    /** Defaults to `bytesMax`. */
    readonly partitionBytesMax?: number
    /** Excludes aborted transactions, and reads only up to the last stable offset. */
    readonly readCommitted?: boolean
    /** Identifies the topics by ID (KIP-516), so that an offset is never applied to a new topic with the same name. */
    readonly topicIds?: ReadonlyMap<string, string> | undefined
  }
): Promise<FetchedPartition[]> {
  await prepareZstd()
  const { waitMs, bytesMax, partitionBytesMax: partitionMaxBytes = bytesMax, topicIds } = options
  const topics = byTopic(positions).map(({ name: topic, items }) => ({
    topic,
    topicId: topicIds?.get(topic) ?? ZERO_TOPIC_ID,
    partitions: items.map(({ partition, offset }) => ({ partition, fetchOffset: offset, partitionMaxBytes }))
  }))
  const isolationLevel = options.readCommitted === true ? 1 : 0
  const request = { maxWaitMs: waitMs, minBytes: 1, maxBytes: bytesMax, isolationLevel, topics }
  const versions = topicIds === undefined ? { max: FETCH_BY_NAME_MAX } : { min: FETCH_BY_ID, max: FETCH_BY_ID }
  const { responses } = await connection.request(FetchApi, request, { ...versions, extraMs: waitMs })
  const names = new Map(topics.map(({ topic, topicId }) => [topicId, topic]))
  const offsets = new Map(positions.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]))
  return responses.flatMap(({ topic: name, topicId, partitions }) =>
    partitions.map((response) => {
      const topic = topicIds === undefined ? name : names.get(topicId)!
      const partition = response.partitionIndex
      const from = offsets.get(`${topic}-${partition}`) ?? 0
      const { errorCode, highWatermark, logStartOffset, records, abortedTransactions } = response
      const selected = selectBatches(records ?? Buffer.alloc(0), from, abortedTransactions ?? [])
      return { topic, partition, errorCode, highWatermark, logStartOffset, ...selected }
    })
  )
}

/**
 * Fetches once from the given position, without waiting or retrying. Throws if the partition returns an error. With
 * `skipDeleted`, a position before the log start returns no records, and `nextOffset` is the log start offset.
 */
export function fetchAt(
  cluster: Cluster,
  position: FetchPosition,
  options: { readonly bytesMax: number; readonly readCommitted?: boolean; readonly skipDeleted?: boolean }
): Promise<FetchedPartition> {
  const what = `cannot read offset ${position.offset} of ${partitionText(position)}`
  return cluster.withLeader(position, async (leader) => {
    const [fetched] = await fetchRecords(leader, [position], { ...options, waitMs: 0 })
    if (fetched === undefined) throw new KafkaError(`${what}: the response is empty, possibly because of a quota`)
    if (fetched.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && options.skipDeleted === true) {
      const { offset: start } = (await offsetsAt(cluster, [position], logPlace.earliest))[0]!
      if (start > position.offset) return { ...fetched, logStartOffset: start, nextOffset: start }
    }
    checked(fetched.errorCode, what)
    return fetched
  })
}

/** The record batches from a fetch. They are decoded lazily during iteration. */
export class FetchedRecords implements Iterable<KafkaRecord> {
  readonly bytes: Buffer
  /** The batches to deliver, in log order. Control batches and aborted batches are excluded. */
  readonly batches: readonly BatchHeader[]
  /** The requested offset. The first batch may start before it. */
  readonly fromOffset: number

  constructor(bytes: Buffer, batches: readonly BatchHeader[], fromOffset: number) {
    this.bytes = bytes
    this.batches = batches
    this.fromOffset = fromOffset
  }

  *[Symbol.iterator](): Generator<KafkaRecord> {
    for (const { position: at } of this.batches)
      for (const record of recordsOf(this.bytes, { at, decompressedBytesMax: DECOMPRESSED_BYTES_MAX }))
        if (record.offset >= this.fromOffset) yield record
  }
}

/** Selects the batches to deliver, skipping control batches and aborted transactions. */
function selectBatches(
  bytes: Buffer,
  from: number,
  aborted: readonly AbortedTransaction[]
): Pick<FetchedPartition, 'records' | 'nextOffset'> {
  const batches: BatchHeader[] = []
  const isAborted = createAbortedFilter(bytes, aborted)
  let nextOffset = from
  for (const batch of batchesOf(bytes)) {
    // Corruption can make a normal batch look like one that should be skipped. Keep corrupt batches, so that the reader
    // gets an error.
    const maySkip =
      (isControl(batch.attributes) || isTransactional(batch.attributes)) && hasValidCrc(bytes, batch.position)
    if (!maySkip || (!isAborted(batch) && !isControl(batch.attributes))) batches.push(batch)
    nextOffset = Math.max(nextOffset, batch.lastOffset + 1)
  }
  return { records: new FetchedRecords(bytes, batches, from), nextOffset }
}
