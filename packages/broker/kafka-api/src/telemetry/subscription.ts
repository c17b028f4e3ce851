import type { ClientMetricsSubscription } from '@gregor/config'
import { crc32c } from '@gregor/protocol'

export type ClientAttributes = Parameters<ClientMetricsSubscription['matches']>[0]

export interface RequestedMetrics {
  /** This id changes when the requested metrics or the interval change. Each client has a different id. */
  readonly subscriptionId: number
  /** Metric name prefixes. A lone `*` means all metrics. */
  readonly metrics: readonly string[]
  readonly pushIntervalMs: number
}

/** How often a client without a subscription checks for a new one. */
const DEFAULT_INTERVAL_MS = 300_000

/** Merges the subscriptions that match a client. It combines their metrics and takes the shortest interval. */
export function requestedMetrics(
  subscriptions: readonly ClientMetricsSubscription[],
  client: ClientAttributes
): RequestedMetrics {
  const wanted = subscriptions.filter(({ metrics, matches }) => metrics.length > 0 && matches(client))
  const names = new Set(wanted.flatMap(({ metrics }) => metrics))
  const metrics = names.has('*') ? ['*'] : [...names].toSorted()
  const pushIntervalMs =
    wanted.length === 0 ? DEFAULT_INTERVAL_MS : Math.min(...wanted.map(({ intervalMs }) => intervalMs))
  const text = `${client.client_instance_id} ${pushIntervalMs} ${metrics.join()}`
  return { subscriptionId: crc32c(Buffer.from(text)) | 0, metrics, pushIntervalMs }
}
