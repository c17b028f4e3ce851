import { type BrokerId, groupBy, siteOfRack } from '@gregor/base'
import type { BalanceBroker, BalanceCluster } from './cluster.ts'
import { forEachInSlices, type InSlices } from './in-slices.ts'

/** Smaller deviations are not reported. The same tolerance applies to individual brokers. */
const TOLERANCE_MAX = 0.1

/** Brokers whose load cannot be brought to a fair share, because partitions must be spread across sites, racks and hosts. */
export interface UnevenSite {
  /** The site, rack or host that these brokers share. At most one of the three fields is set. */
  readonly site: string | undefined
  readonly rack: string | undefined
  readonly host: string | undefined
  readonly brokers: readonly BrokerId[]
  /** The lower or upper bound on the average replica load of these brokers. A load of 1 is a fair share. */
  readonly load: number
  readonly bound: 'least' | 'most'
}

/** A site, a rack or a host. */
interface Group extends Pick<UnevenSite, 'site' | 'rack' | 'host' | 'brokers'> {
  /** The racks in a site, or the hosts in a rack. */
  readonly parts: readonly Group[]
  least: number
  most: number
}

export function* unevenSites(cluster: BalanceCluster): InSlices<UnevenSite[]> {
  const groups = groupsOf(cluster)
  let replicas = 0
  const partitionsByReplicas = new Map<number, number>()
  yield* forEachInSlices(cluster.partitions, ({ replicas: { length } }) => {
    replicas += length
    partitionsByReplicas.set(length, (partitionsByReplicas.get(length) ?? 0) + 1)
  })
  for (const [length, partitions] of partitionsByReplicas) {
    for (const bound of ['least', 'most'] as const) addBound(groups, { bound, replicas: length, partitions })
  }
  const average = replicas / groups.reduce((sum, { brokers }) => sum + brokers.length, 0)
  return groups.flatMap((group) => unevenOf(group, average))
}

function addBound(
  groups: readonly Group[],
  {
    bound,
    replicas,
    partitions
  }: { readonly bound: UnevenSite['bound']; readonly replicas: number; readonly partitions: number }
): void {
  for (const [group, gets] of spread(groups, replicas)) {
    group[bound] += partitions * gets[bound]
    addBound(group.parts, { bound, replicas: gets[bound], partitions })
  }
}

/** Reports the group if it cannot reach its fair share. Otherwise, checks the racks or hosts within the group. */
function unevenOf({ parts, least, most, ...place }: Group, average: number): UnevenSite[] {
  const share = average * place.brokers.length
  if (least > share * (1 + TOLERANCE_MAX)) return [{ ...place, load: least / share, bound: 'least' }]
  if (most < share * (1 - TOLERANCE_MAX)) return [{ ...place, load: most / share, bound: 'most' }]
  return parts.flatMap((part) => unevenOf(part, average))
}

/**
 * Returns the named sites, the racks that do not belong to a named site, and the hosts of the brokers that have no
 * rack.
 */
function groupsOf(cluster: BalanceCluster): Group[] {
  const brokers = [...cluster.brokers]
    .filter(({ state }) => state !== 'leaving')
    .sort((left, right) => left.id - right.id)
  const hosts = (some: readonly BalanceBroker[]): Group[] =>
    Array.from(groupBy(some, ({ id, host }) => host ?? id).values(), (members) => ({
      ...groupOf(members),
      host: members[0]!.host
    }))
  const racks = (some: readonly BalanceBroker[]): Group[] =>
    Array.from(
      groupBy(some, ({ rack }) => rack),
      ([rack, members]) => ({ ...groupOf(members), rack, parts: hosts(members) })
    )
  return [...groupBy(brokers, ({ rack }) => rack && siteOfRack(rack))].flatMap(([site, members]) => {
    if (site === undefined) return hosts(members)
    return members.every(({ rack }) => rack === site)
      ? racks(members)
      : { ...groupOf(members), site, parts: racks(members) }
  })
}

function groupOf(members: readonly BalanceBroker[]): Group {
  const brokers = members.map(({ id }) => id)
  return { site: undefined, rack: undefined, host: undefined, brokers, parts: [], least: 0, most: 0 }
}

/**
 * Returns the minimum and maximum number of replicas that each group gets from one partition.
 * Replicas are assigned round-robin to the locations that still have an unused broker. In the last round, any such
 * location may be chosen.
 */
function spread(groups: readonly Group[], replicas: number): Map<Group, { least: number; most: number }> {
  const gets = new Map(groups.map((one) => [one, { least: 0, most: 0 }]))
  let left = replicas
  for (let round = 0; left > 0; round++) {
    const open = groups.filter(({ brokers }) => brokers.length > round)
    if (open.length === 0) break
    for (const one of open) {
      const got = gets.get(one)!
      if (left >= open.length) got.least++
      got.most++
    }
    left -= open.length
  }
  return gets
}
