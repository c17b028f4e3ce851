import { expect, test } from '@jest/globals'
import type { PartitionReport } from '../../src/reports.ts'
import { CommandWorld, refusedWith } from '../support/command-world.ts'

const unchanged = ['copying', 'copying']

test('promotes the selected topics, and keeps the link running', async () => {
  const world = new CommandWorld()
  const partitions = [{ topic: 'payments', partition: 0, offset: 5, sourceEpoch: 3 }]
  expect(await world.run({ kind: 'promote', topics: ['p*'] })).toMatchObject({ partitions })
  expect([world.states, world.link.state]).toEqual([['copying', 'promoted'], 'running'])
  expect(await world.run({ kind: 'promote', topics: ['ordres'] })).toMatchObject(refusedWith('no-such-mirror'))
})

test('refuses because a topic which the source has re-created was never copied', async () => {
  const world = new CommandWorld()
  world.recreatedTopic = 'orders'
  expect(await world.run({ kind: 'promote' })).toMatchObject(refusedWith('source-topic-recreated'))
  await world.run({ kind: 'failover', confirmed: true, topics: ['orders'] })
  expect(await world.run({ kind: 'promote' })).toMatchObject(refusedWith('topic-exists', 'differences'))
  const differences = [{ code: 'topic-exists', topics: ['orders'] }]
  const result = await world.run({ kind: 'promote', accept: ['topic-exists'] })
  expect(result).toMatchObject({ topics: ['payments'], differences })
})

test.each([10, 700, 1900])(
  'refuses to promote while a producer is writing to the source every %i ms',
  async (intervalMs) => {
    for (const fence of [false, true]) {
      const world = new CommandWorld()
      const startMs = world.time.nowMs
      world.sourceEnd = () => Math.floor((world.time.nowMs - startMs) / intervalMs)
      expect(await world.run({ kind: 'promote', fence })).toMatchObject(refusedWith('source-still-written'))
      expect([world.states, world.fences.size]).toEqual([unchanged, 0])
    }
  }
)

test.each([
  [1, ['promoted', 'promoted']],
  [2, unchanged]
])(
  'waits for a transaction to time out, and distinguishes its marker from a new write (%i new offsets)',
  async (added, states) => {
    for (const fence of [false, true]) {
      const world = new CommandWorld()
      const endMs = world.time.nowMs + 10_000
      const open = [{ producerId: '7', producerEpoch: 0, firstOffset: 4 }]
      world.sourceEnd = () => (world.time.nowMs < endMs ? 5 : 5 + added)
      world.report = (report) => ({ ...report, openTransactions: world.time.nowMs < endMs ? open : [] })
      await world.run({ kind: 'promote', fence })
      expect(world.states).toEqual(states)
    }
  }
)

test('a promotion is rejected if a record arrives at the source after the leaders have stopped copying', async () => {
  const world = new CommandWorld()
  world.sourceEnd = () => (world.states.includes('closing') ? 6 : 5)
  expect(await world.run({ kind: 'promote' })).toMatchObject(refusedWith('source-still-written'))
  expect(world.states).toEqual(unchanged)
})

test.each<[string, Partial<PartitionReport>]>([
  ['not-caught-up', { committedOffset: 4 }],
  ['not-caught-up', { endOffset: 6, committedOffset: 6 }],
  ['not-caught-up', { isVerified: false }],
  ['open-transaction', { openTransactions: [{ producerId: '7', producerEpoch: 0, firstOffset: 4 }] }]
])('a promotion is refused with %s if a leader reports %j', async (code, fields) => {
  const world = new CommandWorld()
  world.report = (report) => ({ ...report, ...fields })
  expect(await world.run({ kind: 'promote', waitMs: 500 })).toMatchObject(refusedWith(code))
  expect(world.states).toEqual(unchanged)
})

test.each([
  ['succeeds', false],
  ['is refused', true]
])('holds forwarded writes for at most a second if the promotion %s', async (_, isWritten) => {
  const world = new CommandWorld({ forwardsWrites: true })
  const changesMs: number[] = []
  world.afterChange = () => (changesMs.push(world.time.nowMs), 'respond')
  if (isWritten) world.sourceEnd = () => world.time.nowMs
  await world.run({ kind: 'promote' })
  expect(world.states).toEqual(isWritten ? unchanged : ['promoted', 'promoted'])
  expect(changesMs.at(-1)! - changesMs[0]!).toBeLessThanOrEqual(1000)
})

test.each<[string, (report: PartitionReport) => PartitionReport | undefined]>([
  ['a forwarded write gets no response', (report) => ({ ...report, forwardsInFlight: 1 })],
  ['the last records are not copied', (report) => ({ ...report, committedOffset: 4 })],
  ['a leader does not respond', () => undefined]
])('releases held writes and tries again until the deadline if %s', async (_, stalled) => {
  for (const [stallMs, states] of [
    [12_000, ['promoted', 'promoted']],
    [60_000, unchanged]
  ] as const) {
    const world = new CommandWorld({ forwardsWrites: true })
    const startMs = world.time.nowMs
    world.report = (report) =>
      report.state === 'promoting' && world.time.nowMs - startMs < stallMs ? stalled(report) : report
    const holdsMs: number[] = []
    let changedMs = startMs
    world.afterChange = () => {
      if (world.states.includes('copying')) holdsMs.push(world.time.nowMs - changedMs)
      changedMs = world.time.nowMs
      return 'respond'
    }
    await world.run({ kind: 'promote' })
    expect(world.states).toEqual(states)
    expect(holdsMs.length).toBeGreaterThan(0)
    expect(Math.max(...holdsMs)).toBeLessThan(6000)
    expect(world.time.nowMs - startMs).toBeLessThan(37_000)
  }
})

test.each<object>([{ hasAuthorizer: false }, { allowedTopics: 'orders' }])(
  'refuses to fence a source with %j',
  async (source) => {
    const world = Object.assign(new CommandWorld(), source)
    expect(await world.run({ kind: 'promote', fence: true })).toMatchObject(refusedWith('fence-impossible'))
    expect(world.fences.size).toBe(0)
  }
)

test("a failed promotion keeps the operator's own Deny ACL", async () => {
  const world = new CommandWorld()
  world.fences.add('orders')
  world.sourceEnd = () => world.time.nowMs
  await world.run({ kind: 'promote', fence: true })
  expect([...world.fences]).toEqual(['orders'])
})
