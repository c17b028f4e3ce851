import { checked, KafkaError, Producer, retry } from '@gregor/client'
import { isJobResource } from '@gregor/metadata'
import {
  batchesOf,
  type BatchHeader,
  CompressionCodec,
  compressionOf,
  ErrorCode,
  isAbortMarker,
  isControl,
  isTransactional,
  type KafkaRecord,
  openBatch,
  prepareZstd,
  ProtocolError
} from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DIVERGED_SUFFIX } from '../state/select-topics.ts'
import type { CopyContext } from './copy-context.ts'
import type { MirrorPartition } from './mirror-partition.ts'
import { readOwnLog } from './own-log.ts'

interface Range {
  readonly from: number
  readonly to: number
  /**
   * If set, only what a truncation at this offset takes from a `read_committed` consumer is saved: the later records
   * outside transactions, and all records of the transactions that are committed by a later marker.
   */
  readonly cutOffset?: number
  /** Selects batches within the range. By default, all are saved. */
  readonly includes?: (batch: BatchHeader) => boolean
}

const TOPIC_NAME_LENGTH_MAX = 249
const READ_BYTES = 1 << 20
/** Batches that decompress to more than this are saved one at a time. */
const SMALL_BYTES = 4 << 20
/** A header takes two bytes in a batch, but about a hundred bytes as an object. */
const HEADERS_MAX = 100_000
const INT64_MAX_TEXT = '9223372036854775807'

/** Whatever the cluster's defaults are, the topic must accept every record unchanged and keep it. */
const configs = Object.entries({
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'max.message.bytes': '2147483647',
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.before.max.ms': INT64_MAX_TEXT,
  'message.timestamp.after.max.ms': INT64_MAX_TEXT
}).map(([name, value]) => ({ name, value }))

export const divergedTopicOf = (topic: string): string =>
  topic.slice(0, TOPIC_NAME_LENGTH_MAX - DIVERGED_SUFFIX.length) + DIVERGED_SUFFIX

/**
 * Writes the records of a range to the partition's `.diverged` topic, and returns the record count once they are
 * committed. Records of aborted transactions are left out. Those of open transactions are saved, because their producer
 * may have committed them in other partitions.
 */
export async function saveDiverged(
  context: CopyContext,
  mirror: MirrorPartition,
  range: Range,
  isCurrent: () => boolean
): Promise<number> {
  // A job's state means nothing without the rest of it, and may be read only by few users.
  if (isJobResource(mirror.topic)) return 0
  const { local } = context.ports
  const batches = () => ownBatches(context, mirror, range, isCurrent)
  const skippedBatches = await findSkippedBatches(batches(), range.cutOffset)
  const topic = divergedTopicOf(mirror.topic)
  const producer = new Producer(local, { signal: local.stopping })
  const partitionHeader = { key: 'gregor.partition', value: Buffer.from(String(mirror.partition)) }
  let saved = 0
  const save = async (records: Iterable<KafkaRecord>): Promise<void> => {
    for (const record of records) {
      if (record.offset < range.from) continue
      if (saved++ === 0) await createTopic(context, mirror, topic)
      const offsetHeader = { key: 'gregor.offset', value: Buffer.from(String(record.offset)) }
      producer.append(topic, 0, { ...record, headers: [...record.headers, partitionHeader, offsetHeader] })
      await producer.ready()
    }
  }
  const saveLarge = async (batch: BatchHeader, bytes: Buffer): Promise<void> => {
    const { unpackedBytesMax } = context.ports
    const records = recordsIn(batch, bytes, unpackedBytesMax)
    if (records === undefined) {
      throw new KafkaError(
        `the batch at offset ${batch.baseOffset} decompresses to more than ${unpackedBytesMax} bytes; raise gregor.memory.max.bytes to eight times its decompressed size`
      )
    }
    await save(records)
    await producer.flush()
  }
  for await (const [batch, bytes] of batches()) {
    if (isControl(batch.attributes) || skippedBatches.has(batch.baseOffset) || range.includes?.(batch) === false)
      continue
    if (!isTransactional(batch.attributes) && batch.lastOffset < (range.cutOffset ?? 0)) continue
    const records = recordsIn(batch, bytes, SMALL_BYTES)
    await (records === undefined ? context.largeSaves.run(() => saveLarge(batch, bytes)) : save(records))
  }
  await producer.flush()
  return saved
}

/** Returns undefined if the batch decompresses to more than `bytesMax`. */
function recordsIn(batch: BatchHeader, bytes: Buffer, bytesMax: number): Iterable<KafkaRecord> | undefined {
  try {
    return openBatch(bytes, batch, { bytesMax: Math.max(bytesMax, batch.sizeBytes), headersMax: HEADERS_MAX }).records
  } catch (error) {
    if (error instanceof ProtocolError && error.code === ErrorCode.MESSAGE_TOO_LARGE) return undefined
    throw error
  }
}

/**
 * Returns the base offsets of the transactional batches that are not saved. The log's index of aborted transactions cannot be read beyond an
 * open transaction.
 */
async function findSkippedBatches(
  batches: AsyncIterable<[BatchHeader, Buffer]>,
  cutOffset?: number
): Promise<Set<number>> {
  const open = new Map<number, number[]>()
  const skipped = new Set<number>()
  for await (const [batch, bytes] of batches) {
    if (!isTransactional(batch.attributes)) continue
    const offsets = open.get(batch.producerId) ?? []
    if (isControl(batch.attributes)) {
      if (batch.baseOffset < (cutOffset ?? 0) || isAbortMarker(bytes, batch.position))
        for (const offset of offsets) skipped.add(offset)
      open.delete(batch.producerId)
    } else {
      offsets.push(batch.baseOffset)
      open.set(batch.producerId, offsets)
    }
  }
  if (cutOffset !== undefined) for (const offset of [...open.values()].flat()) skipped.add(offset)
  return skipped
}

async function* ownBatches(
  context: CopyContext,
  mirror: MirrorPartition,
  { from, to }: Range,
  isCurrent: () => boolean
): AsyncGenerator<[BatchHeader, Buffer]> {
  for (let offset = from; offset < to;) {
    const read = await readOwnLog(context, mirror, offset, READ_BYTES)
    if (!isCurrent()) throw new KafkaError('the state of the partition has changed')
    if (!read.ok) throw new KafkaError(read.error.message)
    if (read.value.length === 0) throw new KafkaError(`offset ${offset} is not committed`)
    for (const batch of batchesOf(read.value)) {
      if (compressionOf(batch.attributes) === CompressionCodec.ZSTD) await prepareZstd()
      yield [batch, read.value]
      offset = batch.lastOffset + 1
    }
  }
}

/**
 * This topic will hold the only copy of the diverged records, so it gets the mirror's replication factor instead of the
 * default of 1.
 */
function createTopic({ ports: { local, image } }: CopyContext, mirror: MirrorPartition, name: string): Promise<void> {
  const { partitions } = image.topics.get(mirror.topicId)!
  const replicationFactor = partitions.reduce((least, { replicas }) => Math.min(least, replicas.length), Infinity)
  const topics = [{ name, numPartitions: 1, replicationFactor, assignments: [], configs }]
  return retry(local, async () => {
    const [result] = (await local.cluster.request(CreateTopicsApi, { topics, timeoutMs: 10_000 })).topics
    if (result!.errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
      checked(result!.errorCode, `topic ${name}`, result!.errorMessage)
  })
}
