import { checked, type Cluster, type FetchPosition, partitionText } from '@gregor/client'
import { OffsetForLeaderEpochApi } from '@gregor/protocol/messages/offset-for-leader-epoch'
import type { Session } from '../session.ts'
import { shareOffsets, startsIn } from '../groups/share-offsets.ts'

/**
 * Returns the positions that a redrive group has saved. If a log has lost records since then, its position is moved
 * back. Otherwise the new dead letters that reuse those offsets would count as resent (KIP-320).
 */
export async function redrivePositions(
  { cluster, pause }: Pick<Session, 'cluster' | 'pause'>,
  group: string
): Promise<FetchPosition[]> {
  const offsets = await shareOffsets(await cluster.coordinator(group, pause), group)
  const epochs = new Map(offsets.map((at) => [partitionText(at), at.leaderEpoch ?? -1]))
  return Promise.all(startsIn(offsets).map((start) => withinEpoch(cluster, start, epochs.get(partitionText(start))!)))
}

async function withinEpoch(cluster: Cluster, position: FetchPosition, leaderEpoch: number): Promise<FetchPosition> {
  if (leaderEpoch < 0) return position
  const { topic, partition, offset } = position
  const topics = [{ topic, partitions: [{ partition, currentLeaderEpoch: -1, leaderEpoch }] }]
  return cluster.withLeader(position, async (leader) => {
    const response = await leader.request(OffsetForLeaderEpochApi, { replicaId: -1, topics })
    const { errorCode, endOffset } = response.topics[0]!.partitions[0]!
    checked(errorCode, partitionText(position))
    return endOffset < 0 ? position : { ...position, offset: Math.min(offset, endOffset) }
  })
}
