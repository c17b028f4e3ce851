import {
  atLeaders,
  byTopic,
  type ClientContext,
  endOffsets,
  logPlace,
  offsetsAt,
  partitionText,
  retry
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { OffsetForLeaderEpochApi } from '@gregor/protocol/messages/offset-for-leader-epoch'
import { refuseIfAny } from './context.ts'
import { withoutLeader } from './mirrors.ts'
import { readBatches } from './read-batches.ts'
import type { Divergence, PartitionEnd } from './types.ts'

const BUDGET_BYTES = 256 << 20
const CONSUMER_REPLICA_ID = -1

/** Finds the local records that the other cluster lacks, given the points at which that cluster stopped copying. */
export async function divergenceOf(local: ClientContext, points: readonly PartitionEnd[]): Promise<Divergence[]> {
  const epochEnds = await endsOfEpochs(local, points)
  refuseIfAny(withoutLeader(points.map(partitionText).filter((name) => !epochEnds.has(name))))
  const [starts, ends] = await retry(local, () =>
    Promise.all([offsetsAt(local.cluster, points, logPlace.earliest), endOffsets(local.cluster, points)])
  )
  const budget = { bytes: BUDGET_BYTES }
  const diverged: Divergence[] = []
  for (const [index, point] of points.entries()) {
    const { topic, partition } = point
    const offset = Math.max(starts[index]!.offset, Math.min(point.offset, epochEnds.get(partitionText(point))!))
    const endOffset = ends[index]!.offset
    let records = 0
    const range = { endOffset, budget, readCommitted: true }
    const reached = await readBatches(local, { topic, partition, offset }, range, ({ batches }) => {
      for (const { count, baseOffset } of batches) if (baseOffset < endOffset) records += count
    })
    records += Math.max(0, endOffset - reached)
    if (records > 0) diverged.push({ topic, partition, offset, records, isExact: reached >= endOffset })
  }
  return diverged
}

/** An epoch can end before the stored promotion point if this cluster later lost records in an unclean election. */
export async function endsOfEpochs(
  { cluster }: Pick<ClientContext, 'cluster'>,
  points: readonly PartitionEnd[]
): Promise<Map<string, number>> {
  const ends = new Map<string, number>()
  await atLeaders(cluster, points, async (leader, led) => {
    const topics = byTopic(led).map(({ name: topic, items }) => ({
      topic,
      partitions: items.map(({ partition, sourceEpoch }) => ({
        partition,
        currentLeaderEpoch: -1,
        leaderEpoch: sourceEpoch
      }))
    }))
    const response = await leader.request(OffsetForLeaderEpochApi, { replicaId: CONSUMER_REPLICA_ID, topics })
    for (const { topic, partitions } of response.topics)
      for (const { partition, errorCode, endOffset } of partitions)
        if (errorCode === ErrorCode.NONE)
          ends.set(partitionText({ topic, partition }), endOffset < 0 ? Infinity : endOffset)
  })
  return ends
}
