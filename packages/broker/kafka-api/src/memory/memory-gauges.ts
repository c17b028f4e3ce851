import type { Metrics } from '@gregor/base'
import { brokerMetrics } from '../metrics.ts'
import type { BrokerMemory } from './broker-memory.ts'

export function registerMemoryGauges(metrics: Metrics, memory: BrokerMemory): void {
  metrics.onScrape(() => {
    metrics.gauge(brokerMetrics.memoryUsed, { share: 'connections' }).set(memory.connections.usedBytes)
    metrics.gauge(brokerMetrics.memoryMax, { share: 'connections' }).set(memory.connections.bytesMax)
  })
  for (const share of ['requests', 'lists', 'batches', 'small', 'answers'] as const) {
    const used = metrics.gauge(brokerMetrics.memoryUsed, { share })
    const max = metrics.gauge(brokerMetrics.memoryMax, { share })
    const waiting = metrics.gauge(brokerMetrics.memoryWaiting, { share })
    const waits = metrics.counter(brokerMetrics.memoryWaits, { share })
    let counted = 0
    metrics.onScrape(() => {
      const { usedBytes, bytesMax, waiting: now, waitCount } = memory[share]
      used.set(usedBytes)
      max.set(bytesMax)
      waiting.set(now)
      waits.inc(waitCount - counted)
      counted = waitCount
    })
  }
}
