import { expect, test } from '@jest/globals'
import { Sites } from './sites.ts'

const gapMs = 200
const leadersInSite2 = { 'gregor.leader.racks': 'rack-2,rack-1' }
const isController = (sites: Sites, id: number): boolean =>
  sites.stage.cluster.node(id).running?.controller.isActive === true

test('if the site with both the leader and the controller is cut off, writes pause for less than 5 s and leadership returns afterwards', async () => {
  const sites = await Sites.stretched(100, leadersInSite2)
  await sites.stage.until(() => isController(sites, 2), 12_000)
  const writer = await sites.write([2, 5, 1, 3], { gapMs })
  const { nowMs } = sites
  sites.cut([2, 5], [1, 3, 4])
  await sites.stage.pass(6_000)
  expect(writer.longestPauseMs(nowMs)).toBeLessThan(5_000)
  expect(sites.partition).toMatchObject({ leader: 1, isr: [1, 3] })
  await sites.heal()
  await sites.stage.until(() => sites.partition.leader === 2, 3_000)
})

test('a remote replica that left the ISR before the main site was lost still has every acknowledged record', async () => {
  const sites = await Sites.stretched(30, { 'replica.lag.time.max.ms': '2000' })
  const writer = await sites.write([1, 4, 5], { gapMs, inFlightMax: 1_000 })
  const { nowMs } = sites
  sites.cut([1], [5])
  await sites.stage.until(() => sites.partition.isr.length === 2, 5_000)
  await sites.stage.pass(500)
  expect(sites.partition).toMatchObject({ isr: [1, 4], elr: [5] })
  expect(writer.since(nowMs + 50)).toEqual([])
  for (const id of [1, 4]) sites.stage.cluster.node(id).powerCut()
  await sites.stage.until(() => sites.partition.leader === 5, 12_000)
  expect(writer.acknowledged.length).toBeGreaterThan(3)
  expect(sites.stage.log('t', 5).logEndOffset).toBeGreaterThanOrEqual(writer.acknowledged.length)
})
