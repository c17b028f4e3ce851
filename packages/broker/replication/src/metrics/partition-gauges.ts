import { entryOf, type Gauge, type Metrics } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { isUnderReplicated } from '../core/moves.ts'
import { partitionGauges, replicationMetrics } from './replication-metrics.ts'
import type { Partition } from '../partition.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'

export interface PartitionGaugeSources {
  readonly partitions: HostedPartitions
  readonly image: MetadataImage
  /** The maximum number of replicas that get their own time series. */
  readonly partitionSeriesMax: number
}

/** Only the first `partitionSeriesMax` replicas get their own metrics, which keeps scrapes cheap. */
export function keepPartitionGauges(
  metrics: Metrics,
  { partitions, image, partitionSeriesMax: seriesMax }: PartitionGaugeSources
): void {
  const leftOut = metrics.gauge(replicationMetrics.partitionsLeftOut)
  const bound = new WeakMap<Partition, ReplicaSeries>()
  metrics.onScrape(() => {
    let left = seriesMax
    for (const partition of partitions.all()) {
      if (left-- <= 0) break
      const series = entryOf(bound, partition, () => seriesOf(metrics, partition))
      show(partition, image, series)
    }
    leftOut.set(Math.max(0, partitions.size - seriesMax))
  })
}

type Name = keyof typeof partitionGauges
type ReplicaSeries = Readonly<Record<Name, Gauge>>

const names = Object.keys(partitionGauges) as Name[]

function seriesOf(metrics: Metrics, { identity, index }: Partition): ReplicaSeries {
  const labels = { topic: identity.topic, partition: String(index) }
  return Object.fromEntries(names.map((name) => [name, metrics.gauge(partitionGauges[name], labels)])) as ReplicaSeries
}

function show(partition: Partition, image: MetadataImage, series: ReplicaSeries): void {
  const values = valuesOf(partition, image)
  for (const name of names) series[name].set(values?.[name] ?? 0)
}

/** Returns undefined if this broker is not the leader. The gauges are then zero, as in Kafka. */
function valuesOf(
  { leader, log, settings, topicId, index }: Partition,
  image: MetadataImage
): Record<Name, number> | undefined {
  if (leader === undefined) return undefined
  const minInsyncReplicas = settings['min.insync.replicas']
  return {
    underReplicated: isUnderReplicated(leader, image.reassignment(topicId, index)) ? 1 : 0,
    underMinIsr: leader.isUnderMinIsr(minInsyncReplicas) ? 1 : 0,
    atMinIsr: leader.isAtMinIsr(minInsyncReplicas) ? 1 : 0,
    replicas: leader.replicas.length,
    inSync: leader.isr.current.length,
    stableLag: log === undefined ? 0 : log.highWatermark - log.lastStableOffset
  }
}
