import type { Metrics, Offset } from '@gregor/base'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { Partition } from '../partition.ts'
import { replicationMetrics } from './replication-metrics.ts'

const SERIES_MAX = 100

/**
 * Reports the offsets at which open transactions block the partitions that this broker leads. Overlapping transactions
 * keep a healthy partition blocked all the time, so only an offset that stops advancing identifies a hanging
 * transaction.
 */
export function keepBlockedOffsets(metrics: Metrics, partitions: HostedPartitions): void {
  /** The partition whose offset has been unchanged for the longest time comes first. */
  let blocked: (readonly [Partition, Offset])[] = []
  metrics.onScrape(() => {
    for (const [partition] of blocked.slice(0, SERIES_MAX)) {
      metrics.remove(replicationMetrics.blockedOffset, labelsOf(partition))
    }
    const current = new Map<Partition, Offset>()
    for (const partition of partitions.all()) {
      const { leader, log } = partition
      if (leader === undefined || log === undefined) continue
      if (log.lastStableOffset < log.highWatermark) current.set(partition, log.lastStableOffset)
    }
    const unchanged = blocked.filter(([partition, offset]) => current.get(partition) === offset)
    blocked = [...new Map([...unchanged, ...current])]
    for (const [partition, offset] of blocked.slice(0, SERIES_MAX)) {
      metrics.gauge(replicationMetrics.blockedOffset, labelsOf(partition)).set(offset)
    }
  })
}

const labelsOf = ({ identity, index }: Partition) => ({ topic: identity.topic, partition: String(index) })
