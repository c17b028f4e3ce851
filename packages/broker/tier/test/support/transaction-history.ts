import { type Bucket, bodyOf } from '@gregor/s3'
import { ProducerStateManager } from '../../../log/src/producers/producer-state-manager.ts'
import { trackProducer } from '../../../log/src/producers/track-producer.ts'
import { LeaderEpoch, Offset, type TopicId } from '@gregor/base'
import { type AbortedTransaction, encodeProducerSnapshot } from '@gregor/log'
import { buildEndTransactionBatch, buildRecordBatch, readBatchHeader, setBaseOffset } from '@gregor/protocol'
import { encodeFooter } from '../../src/core/footer.ts'
import { objectKey } from '../../src/core/object-keys.ts'

export interface Transaction {
  readonly producerId: number
  readonly decidedMs: number
  readonly isCommit: boolean
}

/** A record or a marker, which is appended at the true time `atMs`. */
export interface Entry {
  readonly atMs: number
  readonly transaction: Transaction
  readonly producerEpoch: number
  readonly timestamp: number
  readonly marker?: { readonly isDecisionTime: boolean }
}

export interface Habits {
  readonly pick: <Value>(values: readonly Value[]) => Value
  /** Whether a marker at this time is written as in 0.4.0. */
  readonly isNew: (atMs: number) => boolean
  /** How far the coordinator's clock is ahead at this time. */
  readonly aheadMs: (atMs: number) => number
}

export const BEGIN_MS = 1_700_000_000_000

/** Returns the entries of each partition. */
export function drawHistory(partitions: number, { pick, isNew, aheadMs }: Habits): Entry[][] {
  const logs = Array.from({ length: partitions }, (): Entry[] => [])
  for (let producerId = pick([0, 1, 2]); producerId >= 0; producerId--) {
    const [bumpsEpoch, ageMs, pauseMs] = [pick([0, 1]), pick([0, 0, 1e9]), pick([1, 1, 50, 400_000])]
    const own = [pick(logs), pick(logs), pick(logs)]
    for (let [serial, nowMs] = [0, BEGIN_MS]; serial < 30; serial++) {
      const producerEpoch = serial * bumpsEpoch
      const records = Array.from({ length: pick([1, 2, 3]) }, () => ({ log: pick(own), atMs: (nowMs += pick([0, 1])) }))
      const decidedMs = (nowMs += pick([1, 3]))
      const transaction = { producerId, decidedMs, isCommit: pick([true, true, true, false]) }
      for (const { log, atMs } of records)
        log.push({ atMs, transaction, producerEpoch, timestamp: atMs - ageMs - pick([0, 3]) })
      for (const log of new Set(records.map((one) => one.log))) {
        // A marker is late if its partition has no leader for a while.
        const atMs = decidedMs + pick([0, 0, 1, 1, 2, 3, pick([5, 5, 90_000])])
        const isDecisionTime = isNew(atMs)
        const timestamp = isDecisionTime ? decidedMs + aheadMs(decidedMs) : atMs
        log.push({
          atMs,
          transaction,
          producerEpoch: producerEpoch + bumpsEpoch,
          timestamp,
          marker: { isDecisionTime }
        })
        nowMs = Math.max(nowMs, atMs)
      }
      nowMs += pick([1, pauseMs])
    }
  }
  return logs.map((log) => log.sort((left, right) => left.atMs - right.atMs))
}

function batchOf({ transaction: { producerId, isCommit }, marker, ...entry }: Entry, offset: number): Buffer {
  const { producerEpoch, timestamp } = entry
  const records = [{ key: null, value: null, timestamp }]
  const batch = marker
    ? buildEndTransactionBatch({ ...entry, ...marker, producerId, type: isCommit ? 1 : 0, coordinatorEpoch: 0 })
    : buildRecordBatch({ records, producerId, producerEpoch, baseSequence: 0, transactional: true })
  setBaseOffset(batch, 0, offset)
  return batch
}

/** Stores one object for each of the end offsets. */
export async function upload(
  bucket: Bucket,
  place: { readonly topicId: TopicId; readonly partition: number },
  { log, ends }: { readonly log: readonly Entry[]; readonly ends: readonly number[] }
): Promise<void> {
  const batches = log.map(batchOf)
  const producers = new ProducerStateManager()
  const all: AbortedTransaction[] = []
  const snapshots = batches.map((batch) => {
    const aborted = trackProducer(producers, batch, readBatchHeader(batch))
    if (aborted !== undefined) all.push(aborted)
    return encodeProducerSnapshot([...producers.entries()])
  })
  for (const [at, endOffset] of ends.entries()) {
    const baseOffset = ends[at - 1] ?? 0
    const records = Buffer.concat(batches.slice(baseOffset, endOffset))
    const footer = encodeFooter({
      index: [{ position: 0, baseOffset, timestampBeforeMs: -1 }],
      aborted: all.filter(({ firstOffset, lastOffset }) => firstOffset < endOffset && lastOffset >= baseOffset),
      epochs: [{ epoch: LeaderEpoch(0), startOffset: Offset(0) }],
      producerSnapshot: snapshots[endOffset - 1]!
    })
    const maxTimestampMs = Math.max(...log.slice(baseOffset, endOffset).map(({ timestamp }) => timestamp))
    const facts = { baseOffset, endOffset, lastEpoch: 0, maxTimestampMs, recordBytes: records.length, stamp: undefined }
    await bucket.put(objectKey(place, facts, '0'.repeat(16)), bodyOf(Buffer.concat([records, footer])))
  }
}
