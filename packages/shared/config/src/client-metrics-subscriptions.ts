import { parseConfigValue } from './config-value.ts'
import { ConfigResourceType, type ConfigurationsImage } from './configurations-image.ts'
import { clientMetricsKeys } from './keys/client-metrics-keys.ts'
import { parseClientMatch, type ClientMatch } from './client-match.ts'

/** Specifies which clients send which metrics, and how often (KIP-714). */
export interface ClientMetricsSubscription {
  readonly name: string
  /** Metric name prefixes. `*` means all metrics. */
  readonly metrics: readonly string[]
  readonly intervalMs: number
  readonly matches: ClientMatch
}

/** This function compiles the expressions on every call, so callers should cache the result until a config changes. */
export function clientMetricsSubscriptions(
  image: Pick<ConfigurationsImage, 'configResources'>
): ClientMetricsSubscription[] {
  const found: ClientMetricsSubscription[] = []
  for (const { type, name, values } of image.configResources()) {
    if (type !== ConfigResourceType.clientMetrics) continue
    const valueOf = <Value>(key: Parameters<typeof parseConfigValue<Value>>[0]): Value => {
      const parsed = parseConfigValue(key, values.get(key.name) ?? '')
      return values.has(key.name) && parsed.ok ? parsed.value : key.defaultValue
    }
    const match = parseClientMatch(valueOf(clientMetricsKeys.match))
    if (!match.ok) continue
    found.push({
      name,
      metrics: valueOf(clientMetricsKeys.metrics),
      intervalMs: valueOf(clientMetricsKeys['interval.ms']),
      matches: match.value
    })
  }
  return found
}
