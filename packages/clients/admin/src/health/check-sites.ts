import { groupBy, namesSite, siteOfRack, sitesOfBrokers } from '@gregor/base'
import { plural } from '@gregor/base/format'
import { downBrokers } from './absence.ts'
import { brokerSubject, type CheckResult, named, namedAre, type Observation } from './check.ts'
import { observe } from './check-partitions.ts'
import { thresholdOf } from './conditions.ts'
import type { BrokerFacts, Facts, PartitionFacts } from './facts.ts'

type Found = Observation | false
type SiteOf = (id: number) => string | undefined

/**
 * Checks whether the cluster would survive the loss of a site. The check applies if the rack names specify several
 * sites, or if a topic has `min.insync.racks` above 1.
 */
export function checkSites(facts: Facts): CheckResult | undefined {
  const partitions = facts.partitions.value ?? []
  const brokers = new Map(facts.brokers.map((broker) => [broker.id, broker]))
  const sitesOf = (ids: readonly number[]): string[] => sitesOfBrokers({ brokers }, ids)
  const siteOf: SiteOf = (id) => sitesOf([id])[0]
  const sites = sitesOf([...brokers.keys()]).sort()
  const isStretched = sites.length > 1 && facts.brokers.some(({ rack }) => rack !== null && namesSite(rack))
  if (!isStretched && partitions.every(({ minSites = 1 }) => minSites === 1)) return undefined
  const trips = roundTrips(facts, siteOf)
  const observations = [
    ...(isStretched ? failedSites(facts) : []),
    sites.length > 1 && voterMajority(facts, siteOf),
    ...exposedPartitions(partitions, sitesOf, isStretched),
    withoutRack(facts.brokers),
    ...Array.from(trips, ([pair, ms]) => farApart(pair, ms))
  ]
  const measured = Array.from(trips, ([pair, ms]) => `${Math.round(ms)} ms between ${pair}`).sort()
  return { summary: [`${plural(sites.length, 'site')} (${sites.join(', ')})`, ...measured].join('; '), observations }
}

function failedSites(facts: Facts): Observation[] {
  const down = downBrokers(facts)
  const bySite = groupBy(facts.brokers, ({ rack }) => rack && siteOfRack(rack))
  return [...bySite].flatMap(([site, members]) => {
    const isDown = members.every(({ id, fenced }) => fenced || down.includes(id))
    if (!site || !isDown || members.every(({ rack }) => rack === site)) return []
    return {
      condition: 'site-down',
      key: site,
      title: `site ${site} is down or cut off`,
      detail: 'its replicas are not rebuilt in the other sites automatically',
      todo: 'restore the site; if it is permanently lost, follow "Replace a lost site" in docs/operate/sites.md',
      subjects: members.map(({ id }) => brokerSubject(id))
    }
  })
}

/** A controller-only voter has no known site, so it counts as a separate site. */
function voterMajority({ quorum }: Facts, siteOf: SiteOf): Found {
  const voters = (quorum.value?.members ?? []).flatMap(({ id, role }) => (role === 'observer' ? [] : id))
  const [site, ids = []] =
    [...groupBy(voters, siteOf)].find(([name, own]) => name && own.length * 2 >= voters.length) ?? []
  return (
    site !== undefined && {
      condition: 'voters-in-one-site',
      title: `the quorum would not survive the loss of site ${site}`,
      detail: `${namedAre('voter', ids)} in that site, out of ${plural(voters.length, 'voter')}`,
      todo: 'run one voter in each of three sites; the third site needs no broker',
      subjects: ids.map(brokerSubject)
    }
  )
}

/** Reports each partition once, under its worst condition. */
function exposedPartitions(
  partitions: readonly PartitionFacts[],
  sitesOf: (ids: readonly number[]) => string[],
  isStretched: boolean
): Found[] {
  const exposureOf = ({ replicas, isr, leader, minIsr, minSites = 1, sites: rule }: PartitionFacts) => {
    const sites = sitesOf(replicas)
    // A partition with one replica is reported in a separate finding.
    if (replicas.length === 1 || (minSites === 1 && !isStretched)) return 'none'
    if (sites.length < Math.min(Math.max(2, minSites), replicas.length)) return 'placement'
    if (rule !== undefined || leader < 0) return 'none'
    if (sitesOf(isr).length < 2 && isr.length >= minIsr) return 'isr'
    const inSite = (site: string): number => replicas.filter((id) => sitesOf([id])[0] === site).length
    return sites.some((site) => inSite(site) >= minIsr) ? 'config' : 'none'
  }
  const { placement = [], isr = [], config = [] } = Object.fromEntries(groupBy(partitions, exposureOf))
  const withDetail = (found: Found, detail: string): Found => found && { ...found, detail }
  const spread = 'check `broker.rack` on each broker, and run `gregor balance` to see when replicas will be moved'
  const require = 'set min.insync.racks=2 for the topics, or as the default of all brokers'
  const lagging = observe(
    'one-site-in-sync',
    isr,
    'has in-sync replicas in only one site',
    `restore the other replicas, and ${require}`
  )
  return [
    withDetail(
      observe('replicas-in-few-sites', placement, 'has replicas in too few sites', spread),
      'all replicas are in one site, or in fewer sites than `min.insync.racks`'
    ),
    lagging && {
      ...lagging,
      detail: 'records that are acknowledged now would be lost if that site were lost',
      nodes: [...new Set(isr.flatMap((one) => one.replicas.filter((id) => !one.isr.includes(id))))]
    },
    withDetail(
      observe('one-site-suffices', config, 'has no protection against the loss of a site', require),
      'the replicas in a single site are enough to satisfy `min.insync.replicas`'
    )
  ]
}

function withoutRack(brokers: readonly BrokerFacts[]): Found {
  const ids = brokers.flatMap(({ id, rack }) => (rack ? [] : id))
  return (
    ids.length > 0 && {
      condition: 'broker-without-site',
      title: `${namedAre('broker', ids)} in no site`,
      detail: 'replicas on a broker without a rack do not count toward `min.insync.racks`',
      todo: `set broker.rack=SITE/ZONE and restart ${named('broker', ids)}`,
      subjects: ids.map(brokerSubject)
    }
  )
}

/** Returns the shortest round trip that was measured between each pair of sites. */
function roundTrips({ vitals }: Facts, siteOf: SiteOf): Map<string, number> {
  const trips = new Map<string, number>()
  for (const { id, roundTrips: measured } of vitals.value ?? []) {
    for (const [peer, ms] of measured) {
      const [own, other] = [siteOf(id), siteOf(peer)]
      if (own === undefined || other === undefined || own === other) continue
      const pair = [own, other].sort().join(' and ')
      trips.set(pair, Math.min(ms, trips.get(pair) ?? Infinity))
    }
  }
  return trips
}

function farApart(pair: string, ms: number): Found {
  return (
    ms > thresholdOf('sites-far-apart') && {
      condition: 'sites-far-apart',
      key: pair,
      title: `the round trip between the sites ${pair} takes ${Math.round(ms)} ms`,
      detail:
        'a single cluster supports round-trip times of up to about 100 ms, and each write waits for the farthest in-sync replica',
      todo: 'keep the replicas in nearby sites, and use a link for the distant copy',
      subjects: []
    }
  )
}
