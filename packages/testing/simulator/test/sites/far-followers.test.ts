import { ConfigResourceType } from '@gregor/config'
import { describe, expect, test } from '@jest/globals'
import { Sites } from './sites.ts'

/** The sum of the client's round trip, the local network's round trip, a sync, and the interval between two pushes. */
const overheadMs = 2 + 2 + 2 + 5

describe('a write to a partition with a distant follower', () => {
  test.each([
    [30, 7],
    [80, 3],
    [200, 20]
  ])('takes a single round trip (%i ms) if a record is written every %i ms', async (roundTripMs, gapMs) => {
    const sites = await Sites.start()
    sites.moveAway(3, roundTripMs)
    const writer = await sites.write([1, 2, 3], { gapMs, inFlightMax: 1_000 })
    const { nowMs } = sites
    await sites.stage.pass(500)
    const times = writer.since(nowMs).map(({ tookMs }) => tookMs)
    expect(times.length).toBeGreaterThan(450 / gapMs)
    expect(Math.min(...times)).toBeGreaterThan(roundTripMs)
    expect(Math.max(...times)).toBeLessThanOrEqual(roundTripMs + overheadMs)
  })

  test('is back to taking a single round trip within four seconds after the latency increases', async () => {
    const sites = await Sites.start()
    const writer = await sites.write([1, 2, 3], { gapMs: 40, inFlightMax: 1_000 })
    sites.moveAway(3, 100)
    await sites.stage.pass(4_500)
    const times = writer.since(sites.nowMs - 500).map(({ tookMs }) => tookMs)
    expect(times.length).toBeGreaterThan(10)
    expect(Math.max(...times)).toBeLessThanOrEqual(100 + overheadMs)
  })
})

test('if a nearby follower has a slow disk, the leader sends it one push per disk sync', async () => {
  const sites = await Sites.start()
  sites.stage.cluster.node(3).storage.faults.slowMs = 50
  await sites.write([1, 2, 3], { gapMs: 10, inFlightMax: 1_000 })
  const ends = new Set<number>()
  const { nowMs } = sites
  await sites.stage.until(() => ends.add(sites.stage.log('t', 3).logEndOffset) && sites.nowMs > nowMs + 1_000)
  expect(ends.size).toBeGreaterThan(5)
  expect(ends.size).toBeLessThanOrEqual(1 + 1_000 / 25)
})

describe('a follower that is slower than the other follower', () => {
  async function restart(sites: Sites, follower: number): Promise<void> {
    const node = sites.stage.cluster.node(follower)
    node.kill()
    await sites.stage.pass(1_500)
    expect(sites.partition.isr).not.toContain(follower)
    node.boot()
    await sites.stage.until(() => sites.stage.cluster.allServe)
  }

  test.each([
    [80, 25, 10],
    [80, 40, 50_000],
    [300, 100, 10]
  ])(
    'rejoins the ISR with a round trip of %i ms, one record every %i ms, and %i bytes per record',
    async (roundTripMs, gapMs, bytes) => {
      const sites = await Sites.start()
      const [leader, far] = sites.others
      sites.moveAway(far!, roundTripMs)
      const writer = await sites.write([leader!, sites.controller, far!], { gapMs, bytes })
      await restart(sites, far!)
      const { nowMs } = sites
      await sites.stage.until(() => sites.partition.isr.includes(far as never), 3_000)
      await sites.stage.pass(500)
      expect(writer.longestPauseMs(nowMs)).toBeLessThan(gapMs + roundTripMs + overheadMs)
    }
  )

  test.each([100, 1_500])('rejoins the ISR under load when disk syncs take up to %i ms', async (slowMs) => {
    const sites = await Sites.start()
    const [leader, slow] = sites.others
    await sites.write([leader!, sites.controller, slow!], { gapMs: slowMs / 4 })
    sites.cut([leader!], [slow!])
    await sites.stage.until(() => sites.partition.isr.length === 2)
    sites.stage.cluster.network.healAll()
    sites.stage.cluster.node(slow!).storage.faults.slowMs = slowMs
    await sites.stage.until(() => sites.partition.isr.length === 3, 2_000 + 10 * slowMs)
    expect(sites.partition.leader).toBe(leader)
  })

  test('rejoins the ISR under load when its replica is throttled', async () => {
    const sites = await Sites.start()
    const [leader, far] = sites.others
    sites.moveAway(far!, 80)
    await sites.write([leader!, sites.controller, far!], { gapMs: 50 })
    const replicas = { 'leader.replication.throttled.replicas': '*', 'follower.replication.throttled.replicas': '*' }
    await sites.stage.configure('t', replicas, ConfigResourceType.topic)
    const rates = { 'leader.replication.throttled.rate': '20000', 'follower.replication.throttled.rate': '20000' }
    await sites.stage.configure('', rates)
    await restart(sites, far!)
    await sites.stage.until(() => sites.partition.isr.length === 3, 6_000)
    expect(sites.partition.leader).toBe(leader)
  })
})
