import { groupBy } from '@gregor/base'
import type { KnownBroker } from '../brokers/known.ts'

/** Warns if several replicas share a host even though another host in the same rack has no replica. */
export function sharedHosts(replicas: readonly number[], brokers: readonly KnownBroker[]): string[] {
  const members = brokers.filter(({ id }) => replicas.includes(id))
  const used = new Set(members.map(({ host }) => host))
  const free = brokers.filter(({ host, fenced }) => !fenced && !used.has(host))
  return [...groupBy(members, ({ host }) => host)].flatMap(([host, sharing]) => {
    const canLeave = sharing.some(({ rack }) => free.some((other) => other.rack === rack))
    if (sharing.length < 2 || !canLeave) return []
    const ids = sharing.map(({ id }) => id).join(' and ')
    return `brokers ${ids} run on one host, ${host}, so a single failure can take both replicas down: \`gregor balance\` shows when one of the replicas will be moved`
  })
}
