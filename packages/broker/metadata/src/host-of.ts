import type { BrokerRegistration } from './types.ts'

/** What runs on one host fails together. Brokers are taken to share a host if their first listeners are advertised there. */
export function hostOf({ endpoints }: Pick<BrokerRegistration, 'endpoints'>): string | undefined {
  return endpoints[0]?.host.toLowerCase()
}
