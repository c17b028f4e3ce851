import type { BrokerId, Metrics } from '@gregor/base'
import { isAdding } from '../core/moves.ts'
import type { PartitionGaugeSources } from './partition-gauges.ts'
import type { LeaderStreams } from '../leader/leader-streams.ts'
import { replicationMetrics } from './replication-metrics.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { Partition } from '../partition.ts'

export function keepFollowerGauges(metrics: Metrics, sources: PartitionGaugeSources, streams: LeaderStreams): void {
  const { partitions, image } = sources
  // Kafka uses this label for follower fetchers.
  const maxLag = metrics.gauge(replicationMetrics.maxLag, { clientId: 'Replica' })
  const seen = new Set<BrokerId>()
  metrics.onScrape(() => {
    const lags = lagsByFollower(partitions)
    const existingLags = lagsByFollower(partitions, ({ topicId, index }, id) =>
      isAdding(image.reassignment(topicId, index), id)
    )
    const left = bytesLeftByFollower(partitions)
    const loads = streams.loads()
    for (const follower of [...lags.keys(), ...loads.keys()]) seen.add(follower)
    for (const id of seen) {
      const follower = { follower: String(id) }
      metrics.gauge(replicationMetrics.followerLag, follower).set(lags.get(id) ?? 0)
      metrics.gauge(replicationMetrics.followerExistingLag, follower).set(existingLags.get(id) ?? 0)
      metrics.gauge(replicationMetrics.catchUpBytesLeft, follower).set(left.get(id) ?? 0)
      metrics.gauge(replicationMetrics.windowBytes, follower).set(loads.get(id)?.windowBytes ?? 0)
      metrics.gauge(replicationMetrics.catchingUp, follower).set(loads.get(id)?.catchingUp ?? 0)
    }
    maxLag.set(Math.max(0, ...lags.values()))
  })
}

function lagsByFollower(
  partitions: HostedPartitions,
  isIgnored?: (partition: Partition, id: BrokerId) => boolean
): Map<BrokerId, number> {
  const lags = new Map<BrokerId, number>()
  for (const partition of partitions.all()) {
    for (const id of partition.leader?.replicas ?? []) {
      const lag = lagOf(partition, id)
      if (lag !== undefined && !isIgnored?.(partition, id)) lags.set(id, Math.max(lags.get(id) ?? 0, lag))
    }
  }
  return lags
}

/** Returns undefined for the leader. If a follower has not reported yet, its lag is assumed to be the entire log. */
function lagOf({ leader, log }: Partition, id: BrokerId): number | undefined {
  const follower = leader?.follower(id)
  if (follower === undefined || log === undefined) return undefined
  return Math.max(0, log.logEndOffset - Math.max(log.logStartOffset, follower.flushedOffset))
}

function bytesLeftByFollower(partitions: HostedPartitions): Map<BrokerId, number> {
  const left = new Map<BrokerId, number>()
  for (const partition of partitions.all()) {
    const { leader, log } = partition
    if (leader === undefined || log === undefined || leader.isr.current.length === leader.replicas.length) continue
    const bytesPerRecord = log.sizeBytes / Math.max(1, log.logEndOffset - log.logStartOffset)
    for (const id of leader.replicas) {
      if (leader.isr.current.includes(id)) continue
      left.set(id, (left.get(id) ?? 0) + Math.round((lagOf(partition, id) ?? 0) * bytesPerRecord))
    }
  }
  return left
}
