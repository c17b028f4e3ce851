import { Gate, groupBy, Offset, type TopicId } from '@gregor/base'
import { decodeProducerSnapshot } from '@gregor/log'
import type { PartitionOrigin } from '@gregor/metadata'
import { type Bucket, getIfThere, listAll } from '../bucket.ts'
import { agreesUpTo, chainOf, type Link } from '../core/chain.ts'
import { parseObject, startKey, type TierObject, topicPrefix } from '../core/object-keys.ts'
import { type Gap, gapsOf, historyOf, newestOf } from '../core/recovery.ts'
import { Footers } from '../read/footers.ts'

const PARTITIONS_AT_ONCE = 8

/** What the bucket has of a partition. */
export interface PartitionSurvey extends PartitionOrigin {
  /** From `startOffset` to `endOffset`. A log has no gaps, so it begins after the last one. */
  readonly chain: readonly Link[]
  readonly gaps: readonly Gap[]
  /** The highest of all its objects. */
  readonly lastEpoch: number
  readonly nextProducerId: number
}

/** By partition. There may be more than `partitions`, if the topic grew after that was noted. */
export async function surveyTopic(bucket: Bucket, topicId: TopicId, partitions: number): Promise<PartitionSurvey[]> {
  const listed = await listAll(bucket, topicPrefix(topicId))
  const objects = groupBy(
    listed.flatMap((one) => parseObject(one) ?? []),
    ({ key }) => Number(key.split('/')[1])
  )
  const length = [...objects.keys()].reduce((most, partition) => (partition >= most ? partition + 1 : most), partitions)
  const footers = new Footers(bucket)
  const gate = new Gate(PARTITIONS_AT_ONCE)
  const survey = async (partition: number): Promise<PartitionSurvey> => {
    const noted = Number((await getIfThere(bucket, startKey({ topicId, partition })))?.toString())
    return surveyPartition(objects.get(partition) ?? [], Number.isSafeInteger(noted) ? noted : 0, footers)
  }
  return Promise.all(Array.from({ length }, (_, partition) => gate.run(() => survey(partition))))
}

async function surveyPartition(
  objects: readonly TierObject[],
  notedStart: number,
  footers: Footers
): Promise<PartitionSurvey> {
  const empty = { startOffset: notedStart, endOffset: notedStart, epochs: [], chain: [], gaps: [] }
  if (objects.length === 0) return { ...empty, lastEpoch: 0, nextProducerId: 0 }
  const newest = newestOf(objects)
  const { epochs, producerSnapshot } = await footers.load(newest)
  const producers = decodeProducerSnapshot(producerSnapshot) ?? []
  const highest = {
    lastEpoch: newest.lastEpoch,
    nextProducerId: producers.reduce((next, { producerId }) => Math.max(next, producerId + 1), 0)
  }
  const history = historyOf({ epochs, endOffset: Offset(newest.endOffset) })
  const shared: Omit<Link, 'fromOffset'>[] = []
  for (const object of objects.filter(({ endOffset }) => endOffset > notedStart)) {
    const endOffset = agreesUpTo(object, history) ?? agreesUpTo(object, history, (await footers.load(object)).epochs)!
    shared.push({ object, endOffset })
  }
  const all = chainOf(shared, notedStart)
  if (all.length === 0) return { ...empty, ...highest }
  const gaps = gapsOf(all)
  const startOffset = gaps.at(-1)?.endOffset ?? all[0]!.fromOffset
  const first = Math.max(
    0,
    epochs.findLastIndex((one) => one.startOffset <= startOffset)
  )
  return {
    ...highest,
    startOffset,
    endOffset: all.at(-1)!.endOffset,
    epochs: epochs.slice(first).map((one) => [one.epoch, one.startOffset]),
    chain: all.filter(({ fromOffset }) => fromOffset >= startOffset),
    gaps
  }
}
