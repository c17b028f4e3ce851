import { ErrorCode } from '@gregor/protocol'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { describe, expect, test } from '@jest/globals'
import { fetch, offsetsIn } from '../tier/tiered-stage.ts'
import { Sites } from './sites.ts'

type Cut = (sites: Sites, leader: readonly number[], others: readonly number[]) => void

const cuts: Readonly<Record<string, Cut>> = {
  silent: (sites, leader, others) => sites.cut(leader, others),
  'with a reset': (sites, leader, others) => sites.reset(leader, others),
  'from the leader only': (sites, leader, others) => sites.drop(leader, others),
  'to the leader only': (sites, leader, others) => sites.drop(others, leader)
}
const kinds = Object.keys(cuts)
const gapMs = 100

describe('a broken link between leader and follower (the controller can reach both)', () => {
  test.each(kinds)('each break blocks writes for less than 3 s: %s', async (kind) => {
    const sites = await Sites.start()
    const [leader, follower] = sites.others
    sites.moveAway(sites.controller, 80)
    const writer = await sites.write([leader!, follower!, sites.controller], { gapMs })
    for (const cutMs of [5_000, 3_000]) {
      const { nowMs, partition } = sites
      cuts[kind]!(sites, [leader!], [follower!])
      await sites.stage.pass(cutMs)
      expect(writer.longestPauseMs(nowMs)).toBeLessThan(3_000)
      // The follower left the ISR once and did not rejoin it between the network outages.
      expect(sites.partition).toMatchObject({ leader, partitionEpoch: partition.partitionEpoch + 1 })
      await sites.heal()
    }
    expect(writer.errorCodes).toEqual(new Set())
  })

  test('blocks writes for less than 3 s if the link broke before the partition was created', async () => {
    const sites = await Sites.start()
    const [leader, follower] = sites.others
    sites.cut([leader!], [follower!])
    const { nowMs } = sites
    const writer = await sites.write([leader!, follower!, sites.controller], { gapMs })
    await sites.stage.pass(3_000)
    expect(writer.longestPauseMs(nowMs)).toBeLessThan(3_000)
  })

  test('does not change the ISR if it lasts only a second', async () => {
    const sites = await Sites.start()
    const [leader, follower] = sites.others
    await sites.write([leader!, follower!, sites.controller], { gapMs })
    const { partitionEpoch } = sites.partition
    sites.cut([leader!], [follower!])
    await sites.stage.pass(1_200)
    await sites.heal()
    await sites.stage.pass(3_000)
    expect(sites.partition.partitionEpoch).toBe(partitionEpoch)
  })

  test('the follower stays in the ISR if too few replicas would otherwise remain', async () => {
    const sites = await Sites.start()
    const [leader, follower] = sites.others
    const writer = await sites.write([leader!, follower!], { gapMs, inFlightMax: 1_000 })
    sites.cut([leader!], [follower!])
    await sites.stage.pass(5_000)
    expect(sites.partition).toMatchObject({ leader, isr: [leader, follower] })
    expect(writer.longestPauseMs(sites.nowMs - 4_900)).toBe(4_900)
  })

  test.each(['silent', 'from the leader only'])(
    'causes a leader change if the leader has lost all of its followers: %s',
    async (kind) => {
      const sites = await Sites.start(4)
      const [leader, ...followers] = sites.others
      const writer = await sites.write(sites.others, { gapMs })
      const { nowMs } = sites
      cuts[kind]!(sites, [leader!], followers)
      await sites.stage.pass(6_000)
      expect(writer.longestPauseMs(nowMs)).toBeLessThan(5_000)
      expect(new Set(sites.partition.isr)).toEqual(new Set(followers))
      await sites.heal()
    }
  )

  test('moves leadership at most once per replica if no two replicas can reach each other', async () => {
    const sites = await Sites.start(4)
    await sites.write(sites.others, { gapMs: 500 })
    const { leaderEpoch } = sites.partition
    sites.cut(sites.others, sites.others)
    await sites.stage.pass(12_000)
    expect(sites.partition.leaderEpoch - leaderEpoch).toBeLessThanOrEqual(sites.others.length)
    expect(sites.partition.isr).toHaveLength(3)
  })
})

describe('a leader that can reach neither the controller nor its followers', () => {
  const cases = [
    ...kinds.map((kind) => [kind, 'a broker', -1] as const),
    ['silent', 'the controller', -1],
    ['silent', 'a broker', 1],
    ['with a reset', 'the controller', 1]
  ] as const

  test.each<readonly [string, string, number]>(cases)(
    'redirects its producers to the new leader: %s, %s, acks=%i',
    async (kind, role, acks) => {
      const sites = await Sites.start()
      const replicas = role === 'a broker' ? [...sites.others, sites.controller] : [sites.controller, ...sites.others]
      const [leader, ...followers] = replicas
      const writer = await sites.write(replicas, { gapMs, acks })
      cuts[kind]!(sites, [leader!], followers)
      await sites.stage.until(() => writer.acknowledged.at(-1)!.by !== leader, 5_000)
      expect(writer.acknowledged.at(-1)!.by).toBe(sites.partition.leader)
      await sites.heal()
    }
  )

  test('redirects its producers even if it can still reach one follower', async () => {
    const sites = await Sites.start(5)
    const [leader, near, ...far] = sites.others
    const writer = await sites.write([leader!, far[0]!, far[1]!, near!], { gapMs })
    sites.cut([leader!, near!], [...far, sites.controller])
    await sites.stage.until(() => writer.acknowledged.at(-1)!.by !== leader, 6_000)
    expect(writer.errorCodes).toContain(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  })

  test('serves committed records but returns NOT_LEADER_OR_FOLLOWER for a fetch at the high watermark', async () => {
    const sites = await Sites.start()
    const [leader, follower] = sites.others
    await sites.write([leader!, follower!, sites.controller], { gapMs })
    sites.cut([leader!], [follower!, sites.controller])
    await sites.stage.pass(3_000)
    const [start] = await fetch(sites.stage, { t: 0 }, { node: leader! })
    expect(offsetsIn(start)[0]).toBe(0)
    const [end] = await fetch(sites.stage, { t: start!.highWatermark }, { node: leader! })
    expect(end!.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  })
})

test('the last surviving broker of three still serves Metadata, accepts acks=1 and rejects acks=all', async () => {
  const sites = await Sites.start()
  const [leader, follower] = sites.others
  const writer = await sites.write([leader!, follower!, sites.controller], { gapMs, acks: 1 })
  for (const id of [follower!, sites.controller]) sites.stage.cluster.node(id).kill()
  const { nowMs } = sites
  await sites.stage.pass(10_000)
  expect(writer.longestPauseMs(nowMs)).toBeLessThanOrEqual(300 + 2 * gapMs)
  expect(await sites.stage.produce('t', { node: leader! })).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
  const metadata = await sites.stage.ask(MetadataApi, { topics: null }, { node: leader! })
  expect(metadata!.topics[0]!.partitions[0]!.leaderId).toBe(leader)
})

describe('after two nine-second outages', () => {
  const outages: Readonly<Record<string, (sites: Sites, node: number) => void>> = {
    'cut off': (sites, node) => sites.cut([node], [1, 2, 3]),
    frozen: (sites, node) => sites.stage.cluster.node(node).freeze()
  }
  const cases: [string, number][] = [
    ['cut off', 1],
    ['cut off', 2],
    ['frozen', 0]
  ]

  test.each(cases)(
    'if a node was %s in both outages, writes resume within 4 s after replica %i fails',
    async (how, victim) => {
      const sites = await Sites.start()
      const replicas = [...sites.others, sites.controller]
      await sites.write(replicas, { gapMs: 1_000 })
      const away = sites.stage.cluster.node(replicas[1]!)
      for (let outage = 0; outage < 2; outage++) {
        outages[how]!(sites, away.id)
        await sites.stage.pass(9_000)
        away.thaw()
        await sites.heal()
        await sites.stage.pass(3_500)
      }
      const failing = replicas[victim]!
      sites.stage.cluster.node(failing).freeze()
      await sites.stage.until(() => !sites.partition.isr.includes(failing as never), 4_000)
      expect(await sites.stage.produce('t', { node: sites.partition.leader })).toBe(ErrorCode.NONE)
    }
  )
})

test.each([0, 1, 2])('replica %i stays in the ISR while its machine gets increasingly busy', async (index) => {
  const sites = await Sites.start()
  const replicas = [...sites.others, sites.controller]
  const writer = await sites.write(replicas, { gapMs })
  const { partitionEpoch } = sites.partition
  const node = sites.stage.cluster.node(replicas[index]!)
  for (const pauseMs of [400, 700, 1_200, 2_000, 3_500, 3_500, 3_500]) {
    node.freeze()
    await sites.stage.pass(pauseMs)
    node.thaw()
    await sites.stage.pass(300)
  }
  expect(sites.partition.partitionEpoch).toBe(partitionEpoch)
  expect(writer.errorCodes).toEqual(new Set())
})
