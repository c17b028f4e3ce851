import { type SiteRule, siteRuleOf } from '@gregor/base'
import type { KnownBroker } from '../brokers/known.ts'
import type { Move } from './moves.ts'

/** Returns a function that determines what a topic's `min.insync.racks` requires of one of its partitions. */
export function siteRules(
  known: readonly KnownBroker[]
): (minSites: number, replicas: readonly number[], move: Move | undefined) => SiteRule | undefined {
  const brokers = new Map(known.map((broker) => [broker.id, broker]))
  return (minSites, replicas, move) => {
    const without = (ids: readonly number[] = []): number[] => replicas.filter((id) => !ids.includes(id))
    return siteRuleOf({ brokers }, minSites, { original: without(move?.adding), target: without(move?.removing) })
  }
}
