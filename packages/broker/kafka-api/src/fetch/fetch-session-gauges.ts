import type { Metrics } from '@gregor/base'
import { brokerMetrics } from '../metrics.ts'
import type { FetchSessionCache } from './fetch-sessions.ts'

export function registerFetchSessionGauges(metrics: Metrics, cache: FetchSessionCache): void {
  const sessions = metrics.gauge(brokerMetrics.fetchSessions)
  const partitions = metrics.gauge(brokerMetrics.fetchSessionPartitions)
  const evictions = metrics.counter(brokerMetrics.fetchSessionEvictions)
  let counted = 0
  metrics.onScrape(() => {
    sessions.set(cache.sessionCount)
    partitions.set(cache.partitionCount)
    evictions.inc(cache.evictionCount - counted)
    counted = cache.evictionCount
  })
}
