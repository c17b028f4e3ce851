import type { Gauge, Metrics } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { isUnderReplicated } from '../core/moves.ts'
import { keepBlockedOffsets } from './blocked-offsets.ts'
import { keepFollowerGauges } from './follower-gauges.ts'
import type { LeaderStreams } from '../leader/leader-streams.ts'
import { replicationMetrics } from './replication-metrics.ts'
import { keepPartitionGauges, type PartitionGaugeSources } from './partition-gauges.ts'
import type { Partition } from '../partition.ts'
import type { Timeouts } from '../scheduling/timeouts.ts'
import type { ReplicationThrottles } from '../throttle/replication-throttles.ts'

export interface GaugeSources extends PartitionGaugeSources {
  readonly throttles: ReplicationThrottles
  readonly leaderStreams: LeaderStreams
  readonly timeouts: Readonly<Record<'produce' | 'fetch' | 'deleteRecords', Timeouts>>
}

/** Counts replicas at scrape time rather than on each change. */
export function keepGauges(metrics: Metrics, sources: GaugeSources): void {
  keepCounts(metrics, sources)
  keepRates(metrics, sources.throttles)
  keepFollowerGauges(metrics, sources, sources.leaderStreams)
  keepPartitionGauges(metrics, sources)
  keepBlockedOffsets(metrics, sources.partitions)
}

function keepCounts(metrics: Metrics, { partitions, image, timeouts }: GaugeSources): void {
  const gauge = (name: keyof typeof replicationMetrics): Gauge => metrics.gauge(replicationMetrics[name])
  const leaders = gauge('leaderCount')
  const count = gauge('partitionCount')
  const offline = gauge('offlineReplicaCount')
  const underReplicated = gauge('underReplicatedPartitions')
  const reassigning = gauge('reassigningPartitions')
  const underMinIsr = gauge('underMinIsrPartitionCount')
  const atMinIsr = gauge('atMinIsrPartitionCount')
  const produceWaits = waitGauge(metrics, 'Produce')
  const fetchWaits = waitGauge(metrics, 'Fetch')
  const deletionWaits = waitGauge(metrics, 'DeleteRecords')
  metrics.onScrape(() => {
    const counts: Counts = { leaders: 0, offline: 0, underReplicated: 0, reassigning: 0, underMinIsr: 0, atMinIsr: 0 }
    for (const partition of partitions.all()) add(partition, image, counts)
    leaders.set(counts.leaders)
    count.set(partitions.size)
    offline.set(counts.offline)
    underReplicated.set(counts.underReplicated)
    reassigning.set(counts.reassigning)
    underMinIsr.set(counts.underMinIsr)
    atMinIsr.set(counts.atMinIsr)
    produceWaits.set(timeouts.produce.size)
    fetchWaits.set(timeouts.fetch.size)
    deletionWaits.set(timeouts.deleteRecords.size)
  })
}

function keepRates(metrics: Metrics, { catchUp, leader, follower }: ReplicationThrottles): void {
  const limit = metrics.gauge(replicationMetrics.catchUpLimit)
  const leaderRate = metrics.gauge(replicationMetrics.leaderThrottledRate)
  const followerRate = metrics.gauge(replicationMetrics.followerThrottledRate)
  metrics.onScrape(() => {
    limit.set(catchUp.bytesPerSecond)
    leaderRate.set(leader.spentPerSecond)
    followerRate.set(follower.spentPerSecond)
  })
}

function waitGauge(metrics: Metrics, delayedOperation: string): Gauge {
  const delayed = metrics.gauge(replicationMetrics.delayedOperations, { delayedOperation })
  const size = metrics.gauge(replicationMetrics.purgatorySize, { delayedOperation })
  return {
    set: (value) => {
      delayed.set(value)
      size.set(value)
    }
  }
}

interface Counts {
  leaders: number
  offline: number
  underReplicated: number
  reassigning: number
  underMinIsr: number
  atMinIsr: number
}

function add({ state: { role }, settings, topicId, index }: Partition, image: MetadataImage, counts: Counts): void {
  if (role.kind === 'offline') counts.offline++
  if (role.kind !== 'leader') return
  counts.leaders++
  const move = image.reassignment(topicId, index)
  if (move !== undefined) counts.reassigning++
  if (isUnderReplicated(role, move)) counts.underReplicated++
  if (role.isUnderMinIsr(settings['min.insync.replicas'])) counts.underMinIsr++
  if (role.isAtMinIsr(settings['min.insync.replicas'])) counts.atMinIsr++
}
