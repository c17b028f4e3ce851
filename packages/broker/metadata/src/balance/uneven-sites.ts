import { type BrokerId, groupBy } from '@gregor/base'
import type { BalanceBroker, BalanceCluster } from './cluster.ts'
import { forEachInSlices, type InSlices } from './in-slices.ts'

/** Smaller deviations are not reported. The same tolerance applies to individual brokers. */
const TOLERANCE_MAX = 0.1

/** Brokers whose load cannot be brought to a fair share, because partitions must be spread across racks and hosts. */
export interface UnevenSite {
  /** Undefined if the brokers have no rack, or if the site is a single host within a rack. */
  readonly rack: string | undefined
  readonly host: string | undefined
  readonly brokers: readonly BrokerId[]
  /** The lower or upper bound on the average replica load of these brokers. A load of 1 is a fair share. */
  readonly load: number
  readonly bound: 'least' | 'most'
}

interface Site extends Pick<UnevenSite, 'rack' | 'host' | 'brokers'> {
  /** The hosts in a rack. */
  readonly hosts: readonly Site[]
  least: number
  most: number
}

export function* unevenSites(cluster: BalanceCluster): InSlices<UnevenSite[]> {
  const sites = sitesOf(cluster)
  let replicas = 0
  const partitionsByReplicas = new Map<number, number>()
  yield* forEachInSlices(cluster.partitions, ({ replicas: { length } }) => {
    replicas += length
    partitionsByReplicas.set(length, (partitionsByReplicas.get(length) ?? 0) + 1)
  })
  for (const [length, partitions] of partitionsByReplicas) {
    spread(sites, length, (site, least, most) => {
      site.least += partitions * least
      site.most += partitions * most
      spread(site.hosts, least, (host, hostLeast) => (host.least += partitions * hostLeast))
      spread(site.hosts, most, (host, _, hostMost) => (host.most += partitions * hostMost))
    })
  }
  const average = replicas / sites.reduce((sum, { brokers }) => sum + brokers.length, 0)
  return sites.flatMap((site) => {
    const uneven = unevenOf(site, average)
    return uneven.length > 0 ? uneven : site.hosts.flatMap((host) => unevenOf(host, average))
  })
}

function unevenOf({ rack, host, brokers, least, most }: Site, average: number): UnevenSite[] {
  const share = average * brokers.length
  if (least > share * (1 + TOLERANCE_MAX)) return [{ rack, host, brokers, load: least / share, bound: 'least' }]
  if (most < share * (1 - TOLERANCE_MAX)) return [{ rack, host, brokers, load: most / share, bound: 'most' }]
  return []
}

/** Returns each rack with its hosts. Also returns the hosts of the brokers that have no rack. */
function sitesOf(cluster: BalanceCluster): Site[] {
  const brokers = [...cluster.brokers]
    .filter(({ state }) => state !== 'leaving')
    .sort((left, right) => left.id - right.id)
  const hosts = (some: readonly BalanceBroker[]): Site[] =>
    [...groupBy(some, ({ id, host }) => host ?? id).values()].map((members) => ({
      ...site(members),
      host: members[0]!.host
    }))
  const inRacks = groupBy(brokers, ({ rack }) => rack)
  return [...inRacks].flatMap(([rack, members]) =>
    rack === undefined ? hosts(members) : { ...site(members), rack, hosts: hosts(members) }
  )
}

function site(members: readonly BalanceBroker[]): Site {
  return { rack: undefined, host: undefined, brokers: members.map(({ id }) => id), hosts: [], least: 0, most: 0 }
}

/**
 * Calls `count` with the minimum and maximum number of replicas that each rack or host gets from one partition.
 * Replicas are assigned round-robin to the locations that still have an unused broker. In the last round, any such
 * location may be chosen.
 */
function spread(
  sites: readonly Site[],
  replicas: number,
  count: (site: Site, least: number, most: number) => void
): void {
  const gets = new Map(sites.map((one) => [one, { least: 0, most: 0 }]))
  let left = replicas
  for (let round = 0; left > 0; round++) {
    const open = sites.filter(({ brokers }) => brokers.length > round)
    if (open.length === 0) break
    for (const one of open) {
      const got = gets.get(one)!
      if (left >= open.length) got.least++
      got.most++
    }
    left -= open.length
  }
  for (const [one, { least, most }] of gets) count(one, least, most)
}
