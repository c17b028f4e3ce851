import { type BrokerId, rankOfRack, sitesOfRacks } from '@gregor/base'
import { expect, test } from '@jest/globals'
import {
  type BalancePartition,
  explainMove,
  explainUnevenSite,
  explainUnplaceable,
  finish,
  placeReplicas,
  planLeaders,
  planMoves,
  unevenSites,
  unplaceable
} from '../../src/index.ts'
import { afterMove, broker, type Cluster, partition, randomFrom } from './clusters.ts'

const inRacks = (...racks: string[]) => racks.map((rack, index) => broker(index + 1, rack))
const plan = (cluster: Cluster) => finish(planMoves(cluster, { movesMax: 200 }))

/** Generates two to four sites of different sizes, whose brokers are in up to three zones. */
function randomSites(seed: number) {
  const random = randomFrom(seed)
  const upTo = (most: number): number => 1 + Math.floor(random() * most)
  const sites = ['a', 'b', 'c', 'd'].slice(0, 1 + upTo(3))
  const racks = sites.flatMap((site) => Array.from({ length: upTo(4) }, () => `${site}/${upTo(3)}`))
  const preferred = [sites[upTo(sites.length) - 1]!]
  return {
    random,
    brokers: inRacks(...racks),
    factor: Math.min(racks.length, upTo(4)),
    siteCount: sites.length,
    sitesOf: (ids: readonly BrokerId[]): number => sitesOfRacks(ids.map((id) => racks[id - 1])).length,
    leaderRank: (id: BrokerId): number => rankOfRack(preferred, racks[id - 1])
  }
}

const seeds = Array.from({ length: 30 }, (_, seed) => seed)

test('new partitions span as many sites as possible, and have their leaders in the preferred site', () => {
  for (const seed of seeds) {
    const { brokers, factor, siteCount, sitesOf, leaderRank } = randomSites(seed)
    const request = { brokers, partitionCount: 24, replicationFactor: factor, start: seed }
    const preferring = placeReplicas({ ...request, leaderRank })
    const spans = [...placeReplicas(request), ...preferring].map(sitesOf)
    expect(new Set(spans)).toEqual(new Set([Math.min(factor, siteCount)]))
    expect(new Set(preferring.map(([first]) => leaderRank(first!)))).toEqual(new Set([0]))
  }
})

test('the balancer converges from any placement, with each partition in as many sites as possible, including the preferred site', () => {
  for (const seed of seeds) {
    const { random, brokers, factor, siteCount, sitesOf, leaderRank } = randomSites(seed)
    const anywhere = (): number[] =>
      brokers
        .map(({ id }) => ({ id, order: random() }))
        .sort((a, b) => a.order - b.order)
        .slice(0, factor)
        .map(({ id }) => id)
    const partitions = Array.from({ length: 20 }, (_, index) =>
      partition('t', index, anywhere(), { leaderRank, minSites: 2 })
    )
    let cluster: Cluster = { brokers, partitions }
    for (let round = 0, moves = plan(cluster); moves.length > 0; moves = plan(cluster)) {
      expect(++round).toBeLessThan(20)
      cluster = moves.reduce(afterMove, cluster)
    }
    const summary = ({ replicas }: BalancePartition): string =>
      `${sitesOf(replicas)} ${Math.min(...replicas.map(leaderRank))}`
    expect(new Set(cluster.partitions.map(summary))).toEqual(new Set([`${Math.min(factor, siteCount)} 0`]))
  }
})

test('leaders are balanced only within the preferred site', () => {
  const leaderRank = (id: number): number => (id <= 2 ? 0 : 1)
  const partitions = Array.from({ length: 12 }, (_, index) => partition('t', index, [1, 2, 3], { leaderRank }))
  const changes = finish(planLeaders({ brokers: inRacks('a/1', 'a/2', 'b/1'), partitions }, { changesMax: 99 }))
  expect(changes.map(({ to }) => to)).toEqual([2, 2, 2, 2, 2, 2])
})

test('balancer explanations mention sites', () => {
  const brokers = inRacks('a/1', 'a/2', 'a/3', 'b/1')
  expect(plan({ brokers, partitions: [partition('t', 0, [1, 2])] }).map(explainMove)).toEqual([
    expect.stringContaining('to 4: its replicas can be spread over more sites')
  ])
  const spread = { brokers, partitions: [partition('t', 0, [1, 4])] }
  expect(finish(unplaceable(spread, brokers[3]!.id)).map(explainUnplaceable)).toEqual([
    expect.stringContaining('would be in fewer sites: no other broker in site b can take it')
  ])
  expect(finish(unevenSites(spread)).map(explainUnevenSite)).toEqual([
    expect.stringContaining('Site a (3 brokers) always has at most 67 % of its fair share'),
    expect.stringContaining('Site b (1 broker) always has at least 200 % of its fair share')
  ])
})
