import { siteRuleOf, staying } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { evaluate } from '../../src/health/evaluate.ts'
import type { Facts } from '../../src/health/facts.ts'
import { broker, facts, withPartition, withVitals } from './support.ts'

const inRacks = (...racks: (string | null)[]) => ({ brokers: racks.map((rack, index) => broker(index + 1, { rack })) })
const threeSites = inRacks('a/1', 'b/1', 'c/1', 'a/2')
const sitesCheck = (change: Partial<Facts>) => evaluate(facts(change)).find(({ name }) => name === 'sites')
const found = (change: Partial<Facts>): string[] => sitesCheck(change)!.findings.map(({ what }) => what)

test('is skipped if the rack names specify no site, or if there is only one site', () => {
  expect(sitesCheck(inRacks('a', 'a', 'b'))).toBeUndefined()
  expect(sitesCheck(inRacks('a/1', 'a/2', 'a/3'))).toBeUndefined()
})

test('lists the sites and their round-trip times, and reports sites that are further apart than is supported', () => {
  const check = sitesCheck({
    ...threeSites,
    ...withVitals({
      roundTrips: [
        [2, 30.2],
        [3, 140],
        [4, 0.2]
      ]
    })
  })
  expect(check?.summary).toBe('3 sites (a, b, c); 140 ms between a and c; 30 ms between a and b')
  expect(check?.findings.map(({ id }) => id)).toEqual(['sites-far-apart a and c'])
})

test('reports a site that holds most voters, and a broker without a rack', () => {
  expect(found({ ...inRacks('a/1', 'a/2', 'b/1', null), ...withPartition({ minIsr: 3 }) })).toEqual([
    'the quorum would not survive the loss of site a: voters 1, 2 are in that site, out of 3 voters',
    expect.stringContaining('broker 4 is in no site')
  ])
})

test.each([
  [{ replicas: [1, 4], isr: [1, 4], required: 2 }, 'replicas-in-few-sites'],
  [{ replicas: [1, 2, 4], isr: [1, 2, 4], minSites: 3 }, 'replicas-in-few-sites'],
  [{ replicas: [1, 2, 4], isr: [1, 4] }, 'one-site-in-sync'],
  [{ replicas: [1, 2, 4], isr: [1, 2, 4] }, 'one-site-suffices'],
  [{ minIsr: 1 }, 'one-site-suffices']
])('reports the partition %j as %s', (partition, condition) => {
  expect(sitesCheck({ ...threeSites, ...withPartition(partition) })!.findings.map(({ id }) => id)).toEqual([condition])
})

test('reports min.insync.racks as ineffective in a cluster without racks', () => {
  expect(found(withPartition({ minSites: 2 }))[0]).toContain('1 partition has replicas in too few sites (t-0)')
})

test('names a failed site as the cause of rejected writes', () => {
  const down = { fenced: true, probe: { failure: 'nothing listens' } }
  const brokers = threeSites.brokers.map((one) => (one.id === 2 ? { ...one, ...down } : one))
  const replicas = [1, 2, 4]
  const sites = siteRuleOf({ brokers: new Map(brokers.map((one) => [one.id, one])) }, 2, staying(replicas))
  const all = evaluate(facts({ brokers, ...withPartition({ replicas, isr: [1, 4], minSites: 2, sites }) }))
  expect(all.flatMap(({ findings }) => findings).find(({ id }) => id === 'under-min-isr')).toMatchObject({
    detail: 'broker 2 is down; fewer sites are in sync than `min.insync.racks`, which is 2',
    causedBy: ['site-down b']
  })
})
