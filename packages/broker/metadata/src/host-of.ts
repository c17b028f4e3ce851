import type { BrokerRegistration } from './types.ts'

/** Two brokers are assumed to share a host and fail together if their first listeners advertise the same host name. */
export function hostOf({ endpoints }: Pick<BrokerRegistration, 'endpoints'>): string | undefined {
  return endpoints[0]?.host.toLowerCase()
}
