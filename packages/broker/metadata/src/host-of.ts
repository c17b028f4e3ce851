import type { BrokerRegistration } from './types.ts'

/**
 * Brokers on one host fail together. Two brokers are assumed to share a host if their first listeners advertise the
 * same host name.
 */
export function hostOf({ endpoints }: Pick<BrokerRegistration, 'endpoints'>): string | undefined {
  return endpoints[0]?.host.toLowerCase()
}
