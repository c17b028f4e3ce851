import type { BrokerRegistration } from './types.ts'

/** Brokers whose first listeners advertise the same name are assumed to run on one host and to fail together. */
export function hostOf({ endpoints }: Pick<BrokerRegistration, 'endpoints'>): string | undefined {
  return endpoints[0]?.host.toLowerCase()
}
