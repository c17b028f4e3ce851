import type { BrokerRegistration } from './types.ts'

/** Brokers are assumed to share a host, and to fail together, if their first listeners advertise the same name. */
export function hostOf({ endpoints }: Pick<BrokerRegistration, 'endpoints'>): string | undefined {
  return endpoints[0]?.host.toLowerCase()
}
