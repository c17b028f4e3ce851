import { checked, type ClientContext, partitionText, type TopicPartition } from '@gregor/client'
import { OffsetForLeaderEpochApi } from '@gregor/protocol/messages/offset-for-leader-epoch'
import { replay } from '@gregor/runtime/replay'
import { type EpochMark, recordsEndingIn } from './read-trail.ts'

/** Returns the offset at which the log was cut, if it no longer has the marked record. It may have grown again since. */
export async function truncationOf(
  { cluster }: ClientContext,
  place: TopicPartition,
  mark: EpochMark | undefined
): Promise<number | undefined> {
  if (mark === undefined || mark.epoch < 0) return undefined
  const partitions = [{ partition: place.partition, currentLeaderEpoch: -1, leaderEpoch: mark.epoch }]
  return cluster.withLeader(place, async (leader) => {
    const request = { replicaId: -1, topics: [{ topic: place.topic, partitions }] }
    const { errorCode, endOffset } = (await leader.request(OffsetForLeaderEpochApi, request)).topics[0]!.partitions[0]!
    checked(errorCode, partitionText(place))
    return endOffset >= 0 && endOffset < mark.end ? endOffset : undefined
  })
}

export interface CountedRange {
  readonly first: number
  readonly offset: number
  readonly records: number
}

/** Whether a range has fewer records than a query counted in it. Gives up, and returns false, after `bytesMax`. */
export async function hasLostRecords(
  context: ClientContext,
  place: TopicPartition,
  { first, offset, records }: CountedRange,
  bytesMax = Infinity
): Promise<boolean> {
  let [found, from, bytes] = [0, first, 0]
  for await (const fetched of replay(context, place, { from: first, end: offset })) {
    found += recordsEndingIn(fetched.records.batches, from, offset)
    from = fetched.nextOffset
    if (from < offset && (bytes += fetched.records.bytes.length) > bytesMax) return false
  }
  return found < records
}
