import { Semaphore, groupBy, Offset, type TopicId } from '@gregor/base'
import { decodeProducerSnapshot } from '@gregor/log'
import type { TopicHistory } from '@gregor/metadata'
import type { TierRemains } from '@gregor/replication'
import { type Bucket, listAll } from '@gregor/s3'
import { agreesUpTo, type Link } from '../core/chain.ts'
import { cutTransactionsOf, type Producers } from '../core/cut-transactions.ts'
import { type Lineage, lineageOf, type Shared, trustedChain } from '../core/lineage.ts'
import { parseObject, type TierObject, topicPrefix } from '../core/object-keys.ts'
import { type Gap, gapsOf, historyOf, newestOf } from '../core/recovery.ts'
import { Footers } from '../read/footers.ts'
import { readStart, startOffsetOf } from '../start-notes.ts'

const PARTITION_CONCURRENCY = 8

/** If the bucket has no history for a topic, all of the topic's objects are accepted. */
const anyHistory: TopicHistory = { terms: {}, uncheckedBelowEpoch: Infinity }

export interface PartitionSurvey extends TierRemains {
  /** Covers `startOffset` to `endOffset`. A log cannot have gaps, so the chain starts after the last gap. */
  readonly chain: readonly Link[]
  readonly gaps: readonly Gap[]
  /** The highest leader epoch in any of the partition's objects and notes. */
  readonly lastEpoch: number
  /** The epoch of the leader that stored `deletedBefore`. */
  readonly deletedEpoch: number
  readonly nextProducerId: number
  /** The transactional producers at the end of the last object. */
  readonly producers: Producers
}

export interface SurveyOptions {
  readonly bucket: Pick<Bucket, 'get' | 'list'>
  readonly footers: Footers
  readonly history: TopicHistory
  /** Whether the result includes the records before a gap. */
  readonly keepsGaps: boolean
}

/** Returns one result per partition. If partitions were added to the topic, the count can exceed `partitions`. */
export async function surveyTopic(
  bucket: Bucket,
  topicId: TopicId,
  { partitions, history = anyHistory }: { readonly partitions: number; readonly history: TopicHistory | undefined }
): Promise<PartitionSurvey[]> {
  const listed = await listAll(bucket, topicPrefix(topicId))
  const objects = groupBy(
    listed.flatMap((one) => parseObject(one) ?? []).filter((object) => lineageOf(object, history) !== 'discarded'),
    ({ key }) => Number(key.split('/')[1])
  )
  const length = [...objects.keys()].reduce((most, partition) => (partition >= most ? partition + 1 : most), partitions)
  const options = { bucket, footers: new Footers(bucket), history, keepsGaps: false }
  const semaphore = new Semaphore(PARTITION_CONCURRENCY)
  return Promise.all(
    Array.from({ length }, (_, partition) =>
      semaphore.run(() => surveyPartition({ topicId, partition }, objects.get(partition) ?? [], options))
    )
  )
}

export async function surveyPartition(
  place: { readonly topicId: TopicId; readonly partition: number },
  objects: readonly TierObject[],
  { bucket, footers, history, keepsGaps }: SurveyOptions
): Promise<PartitionSurvey> {
  const noted = await readStart(bucket, place, history)
  const notedStart = startOffsetOf(noted)
  const { offset: deletedBefore = 0, lastEpoch: deletedEpoch = 0 } = noted.notes[0] ?? {}
  const empty = {
    startOffset: notedStart,
    endOffset: notedStart,
    epochs: [],
    chain: [],
    gaps: [],
    deletedBefore,
    deletedEpoch,
    producers: [],
    cutTransactions: []
  }
  const withLineage = (lineage: Lineage): TierObject[] => objects.filter((one) => lineageOf(one, history) === lineage)
  const [own, unknown] = [withLineage('own'), withLineage('unknown')]
  if (own.length + unknown.length === 0) return { ...empty, lastEpoch: deletedEpoch, nextProducerId: 0 }
  const newest = newestOf(own, unknown)
  const { epochs, producerSnapshot, aborted } = await footers.load(newest)
  const producers = decodeProducerSnapshot(producerSnapshot) ?? []
  const highest = {
    lastEpoch: objects.reduce((most, { lastEpoch }) => Math.max(most, lastEpoch), deletedEpoch),
    nextProducerId: producers.reduce((next, { producerId }) => Math.max(next, producerId + 1), 0)
  }
  const log = historyOf({ epochs, endOffset: Offset(newest.endOffset) })
  const shared: Shared[] = []
  for (const object of [...own, ...unknown].filter(({ endOffset }) => endOffset > notedStart)) {
    const endOffset = agreesUpTo(object, log) ?? agreesUpTo(object, log, (await footers.load(object)).epochs)!
    shared.push({ object, endOffset, lineage: lineageOf(object, history) })
  }
  const all = trustedChain(shared, notedStart)
  if (all.length === 0) return { ...empty, ...highest }
  const gaps = gapsOf(all)
  const startOffset = (keepsGaps ? undefined : gaps.at(-1)?.endOffset) ?? all[0]!.fromOffset
  const first = epochs.findLastIndex((one) => one.startOffset <= startOffset)
  return {
    ...highest,
    startOffset,
    endOffset: all.at(-1)!.endOffset,
    epochs: epochs.slice(Math.max(0, first)).map((one) => [one.epoch, one.startOffset]),
    chain: all.filter(({ fromOffset }) => fromOffset >= startOffset),
    gaps,
    deletedBefore,
    deletedEpoch,
    producers: producers.filter((one) => one.coordinatorEpoch >= 0 || one.transactionStartOffset >= 0),
    cutTransactions: cutTransactionsOf(producers, aborted)
  }
}
