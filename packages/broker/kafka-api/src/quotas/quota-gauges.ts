import type { MetricDefinition, Metrics } from '@gregor/base'
import { brokerMetrics } from '../metrics.ts'
import type { ClientLimits } from './client-limits.ts'
import type { ClientQuotas } from './client-quotas.ts'

type Labels = Readonly<Record<'resource' | 'user' | 'clientId', string>>

export function registerQuotaGauges(metrics: Metrics, { produced, fetched, worked, mutated }: ClientQuotas): void {
  registerGauges(metrics, 'Produce', produced, brokerMetrics.quotaByteRate)
  registerGauges(metrics, 'Fetch', fetched, brokerMetrics.quotaByteRate)
  registerGauges(metrics, 'Request', worked, brokerMetrics.quotaRequestTime)
  registerGauges(metrics, 'ControllerMutation', mutated)
}

function registerGauges(metrics: Metrics, resource: string, limits: ClientLimits, rate?: MetricDefinition): void {
  const shown = new Map<string, Labels>()
  metrics.onScrape(() => {
    const gone = new Map(shown)
    for (const { sharedBy, perSecond, waitMs } of limits.accounts()) {
      const [user, clientId] = JSON.parse(sharedBy) as readonly (string | null)[]
      const labels = { resource, user: user ?? '', clientId: clientId ?? '' }
      shown.set(sharedBy, labels)
      gone.delete(sharedBy)
      if (rate !== undefined) metrics.gauge(rate, labels).set(perSecond)
      metrics.gauge(brokerMetrics.quotaThrottleTime, labels).set(waitMs)
    }
    for (const [sharedBy, labels] of gone) {
      shown.delete(sharedBy)
      if (rate !== undefined) metrics.remove(rate, labels)
      metrics.remove(brokerMetrics.quotaThrottleTime, labels)
    }
  })
}
