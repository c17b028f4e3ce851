import { ZERO_TOPIC_ID } from '@gregor/base'
import {
  batchesOf,
  type BatchHeader,
  ErrorCode,
  hasValidCrc,
  isControl,
  isTransactional,
  type KafkaRecord,
  prepareZstd,
  recordsOf
} from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { createAbortedFilter, type AbortedTransaction } from './aborted.ts'
import { checked } from './checked.ts'
import type { Cluster } from './cluster.ts'
import type { Connection } from './connection.ts'
import { KafkaError } from './errors.ts'
import { logPlace, offsetsAt } from './offsets.ts'
import { byTopic, partitionText, type TopicPartition } from './partitions.ts'

/** The newest version with topic names; later ones have ids. */
const FETCH_BY_NAME_MAX = 12
/** Larger than any valid batch. */
export const DECOMPRESSED_BYTES_MAX = 512 << 20

export interface FetchPosition extends TopicPartition {
  readonly offset: number
}

export interface FetchedPartition extends TopicPartition {
  readonly errorCode: number
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly records: FetchedRecords
  /** Where to continue. */
  readonly nextOffset: number
}

/** Fetches these partitions from their common leader, and waits up to `waitMs` for the first record. */
export async function fetchRecords(
  connection: Connection,
  positions: readonly FetchPosition[],
  options: {
    readonly waitMs: number
    readonly bytesMax: number
    readonly partitionBytesMax?: number
    /** Only records outside of transactions or of committed ones, up to the last stable offset. */
    readonly readCommitted?: boolean
  }
): Promise<FetchedPartition[]> {
  await prepareZstd()
  const { waitMs, bytesMax } = options
  const { responses } = await connection.request(
    FetchApi,
    {
      maxWaitMs: waitMs,
      minBytes: 1,
      maxBytes: bytesMax,
      isolationLevel: options.readCommitted === true ? 1 : 0,
      topics: byTopic(positions).map(({ name: topic, items }) => ({
        topic,
        topicId: ZERO_TOPIC_ID,
        partitions: items.map(({ partition, offset }) => ({
          partition,
          fetchOffset: offset,
          partitionMaxBytes: options.partitionBytesMax ?? bytesMax
        }))
      }))
    },
    { max: FETCH_BY_NAME_MAX, extraMs: waitMs }
  )
  const offsets = new Map(positions.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]))
  return responses.flatMap(({ topic, partitions }) =>
    partitions.map((answer) => {
      const partition = answer.partitionIndex
      const from = offsets.get(`${topic}-${partition}`) ?? 0
      const { errorCode, highWatermark, logStartOffset, records, abortedTransactions } = answer
      return {
        topic,
        partition,
        errorCode,
        highWatermark,
        logStartOffset,
        ...taken(records ?? Buffer.alloc(0), from, abortedTransactions ?? [])
      }
    })
  )
}

/**
 * Reads at one position without waiting or retrying, for random access. Throws the partition's error. With `skipDeleted`, a
 * position before the log start returns no records, and the log start as `nextOffset`.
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

/** Records as they were fetched. They are decoded when they are read. */
export class FetchedRecords implements Iterable<KafkaRecord> {
  readonly bytes: Buffer
  /** Those with records for the reader, in their order in `bytes`. */
  readonly batches: readonly BatchHeader[]
  /** The first batch may begin before it. */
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

/** The records from an offset on, without control records and records of aborted transactions. */
function taken(
  bytes: Buffer,
  from: number,
  aborted: readonly AbortedTransaction[]
): Pick<FetchedPartition, 'records' | 'nextOffset'> {
  const batches: BatchHeader[] = []
  const isAborted = createAbortedFilter(bytes, aborted)
  let nextOffset = from
  for (const batch of batchesOf(bytes)) {
    // Damage may make a batch look like one to skip. It is kept then, so that reading it fails.
    const maySkip =
      (isControl(batch.attributes) || isTransactional(batch.attributes)) && hasValidCrc(bytes, batch.position)
    if (!maySkip || (!isAborted(batch) && !isControl(batch.attributes))) batches.push(batch)
    nextOffset = Math.max(nextOffset, batch.lastOffset + 1)
  }
  return { records: new FetchedRecords(bytes, batches, from), nextOffset }
}
