// Tests the share consumer against three in-process brokers with injected failures.
import { randomBytes } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals'
import { enableQueues } from '../../../packages/clients/admin/src/queues/enable.ts'
import { sendMessages } from '../../../packages/apps/cli/src/commands/queue/send.ts'
import type { TerminalSession } from '../../../packages/apps/cli/src/terminal-session.ts'
import { applyConfigs } from '@gregor/admin/configs'
import { findShareGroup } from '@gregor/admin/groups'
import { beginAtEarliest, settingsOf } from '@gregor/admin/queues'
import { Cluster, type Delivery, dialWith, parseBootstrap, retry, ShareConsumer } from '@gregor/client'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { createCluster, type TestCluster } from '@gregor/testing'
import { until } from '../../support/until.ts'

jest.setTimeout(90_000)

let cluster: TestCluster
let session: TerminalSession
const consumers: ShareConsumer[] = []

beforeAll(async () => {
  cluster = await createCluster({
    brokers: 3,
    config: {
      // With one partition, a single broker coordinates all groups.
      'offsets.topic.num.partitions': 1,
      'share.coordinator.state.topic.num.partitions': 1,
      'group.share.min.heartbeat.interval.ms': 100,
      'group.share.heartbeat.interval.ms': 200,
      'group.share.min.record.lock.duration.ms': 1000
    }
  })
  session = {
    cluster: connect(),
    clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
    pause: (delayMs: number, signal?: AbortSignal) => wait(delayMs, undefined, { signal }).catch(() => {}),
    newId: () => randomBytes(16).toString('base64url'),
    stopping: new AbortController().signal,
    remark: () => {},
    progress: () => {}
  } as unknown as TerminalSession
}, 90_000)
afterEach(() => Promise.all(consumers.splice(0).map((consumer) => consumer.close())))
afterAll(async () => {
  session?.cluster.close()
  await cluster?.stop()
}, 60_000)

const connect = (): Cluster =>
  new Cluster({ bootstrap: parseBootstrap(cluster.bootstrapServers), dial: dialWith({ timeoutMs: 30_000 }) })

/** Creates a topic and a group with the given name, and writes `messages` records to each partition. */
async function queue(
  name: string,
  { partitions = 1, jobs = 1, lockMs = 60_000, clock = session.clock } = {}
): Promise<ShareConsumer> {
  await cluster.createTopic(name, { partitions })
  const set = { 'share.record.lock.duration.ms': String(lockMs), 'share.assignment': 'all' }
  await applyConfigs(session, { kind: 'group', name }, { set, unset: [] })
  for (let partition = 0; partition < partitions; partition++) {
    const values = Array.from({ length: jobs }, () => 'job')
    await sendMessages(session, name, values, { partition, lines: 'text', compression: 'zstd' })
  }
  await retry(session, () => beginAtEarliest(session, { group: name, topics: [name] }))
  return join(name, clock)
}

async function join(name: string, clock = session.clock): Promise<ShareConsumer> {
  const consumer = new ShareConsumer({ ...session, clock }, { group: name, topics: [name] })
  consumers.push(consumer)
  await consumer.join()
  return consumer
}

async function take(consumer: ShareConsumer, records: number): Promise<Delivery[]> {
  const taken: Delivery[] = []
  await until(`${records} records have come`, async () => {
    taken.push(...(await consumer.take({ recordsMax: records - taken.length, waitMs: 1000 })))
    return taken.length >= records
  })
  return taken
}

const tries = (deliveries: readonly Delivery[]): string[] =>
  deliveries.map(({ offset, deliveryCount }) => `${offset}#${deliveryCount}`).toSorted()
const accept = async (consumer: ShareConsumer, deliveries: readonly Delivery[]): Promise<string[]> =>
  (await Promise.all(deliveries.map(({ lock }) => consumer.acknowledge(lock, 'accept')))).map(({ status }) => status)

test('acquires no more records than requested across all leaders, and releases the records when it is closed', async () => {
  const first = await queue('exact', { partitions: 3, jobs: 4 })
  const held = await take(first, 5)
  expect(held).toHaveLength(5)
  expect(await accept(first, held.slice(0, 3))).toEqual(['done', 'done', 'done'])
  await first.close()
  const counts = (await take(await join('exact'), 9)).map(({ deliveryCount }) => deliveryCount)
  expect(counts.toSorted((a, b) => a - b)).toEqual([1, 1, 1, 1, 1, 1, 1, 2, 2])
})

test('a late acknowledgement of one delivery does not affect the next delivery', async () => {
  const consumer = await queue('late', { lockMs: 1000 })
  const early = await take(consumer, 1)
  expect(tries(await take(consumer, 1))).toEqual(['0#2'])
  expect(await accept(consumer, early)).toEqual(['lost'])
  expect(tries(await take(consumer, 1))).toEqual(['0#3'])
})

test('an expired lock does not cause other records in the same acknowledgement to fail', async () => {
  // This clock is so slow that the client never sees a lock expire. Only the leader can detect the expiry.
  const clock = { ...session.clock, monotonicMs: () => performance.now() / 1000 }
  const consumer = await queue('mixed', { jobs: 3, lockMs: 1000, clock })
  const expired = await take(consumer, 1)
  const set = { 'share.record.lock.duration.ms': '60000' }
  await applyConfigs(session, { kind: 'group', name: 'mixed' }, { set, unset: [] })
  const other = await join('mixed')
  // The other member acquires all three records. It releases two of them so that the first member can reacquire them
  // with the longer lock duration.
  const all = await take(other, 3)
  for (const { lock, offset } of all) if (offset > 0) await other.acknowledge(lock, 'release')
  const fresh = await take(consumer, 2)
  expect(await accept(consumer, [...expired, ...fresh])).toEqual(['lost', 'done', 'done'])
})

test("an acknowledgement that gets no response fails, and the connection's other locks are lost", async () => {
  const consumer = await queue('cut', { jobs: 2 })
  const [one, other] = await take(consumer, 2)
  cluster.disconnectNext('ShareAcknowledge')
  expect(await accept(consumer, [one!])).toEqual(['failed'])
  expect(await accept(consumer, [other!])).toEqual(['lost'])
  expect(tries(await take(consumer, 2))).toEqual(['0#2', '1#2'])
})

test('keeps its locks when it is fenced and rejoins', async () => {
  const consumer = await queue('fenced')
  const held = await take(consumer, 1)
  const fault = cluster.failNext('ShareGroupHeartbeat', { error: 'FENCED_MEMBER_EPOCH' })
  await until('it is fenced', () => fault.struck > 0)
  const next = cluster.delayNext('ShareGroupHeartbeat', { delayMs: 1, times: 2 })
  await until('the consumer continues', () => next.struck === 2)
  expect(await accept(consumer, held)).toEqual(['done'])
})

test('stops on a non-retriable error', async () => {
  const consumer = await queue('refused')
  cluster.failNext('ShareFetch', { error: 'GROUP_AUTHORIZATION_FAILED' })
  await expect(take(consumer, 1)).rejects.toThrow('GROUP_AUTHORIZATION_FAILED')
})

test.each([
  ['allowed', 'read_committed', []],
  ['denied', 'read_uncommitted', [expect.stringContaining('set group denied share.isolation.level=read_committed')]]
])('a worker that is %s to configure its new group leaves it at %s', async (name, level, expected) => {
  await cluster.createTopic(name)
  await applyConfigs(session, { kind: 'group', name }, { set: { 'share.auto.offset.reset': 'latest' }, unset: [] })
  const valueOf = async (key: string) => (await settingsOf(session.cluster, { kind: 'group', name })).get(key)
  await until('the config is set', async () => (await valueOf('share.auto.offset.reset'))?.source === 'group')
  if (name === 'denied') cluster.failNext('IncrementalAlterConfigs', { error: 'GROUP_AUTHORIZATION_FAILED' })
  const remarks: string[] = []
  const worker = { ...session, remark: (text: string) => void remarks.push(text) }
  await retry(session, () => beginAtEarliest(worker, { group: name, topics: [name] }))
  expect(remarks).toEqual(expected)
  await until(`the level is ${level}`, async () => (await valueOf('share.isolation.level'))?.value === level)
  expect((await valueOf('share.auto.offset.reset'))?.value).toBe('latest')
})

test('is rejected until `gregor queue enable` turns on share groups', async () => {
  const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 0, allowDowngrade: false, upgradeType: 2 }]
  expect(await (await session.cluster.any()).request(UpdateFeaturesApi, { featureUpdates })).toMatchObject({
    errorCode: 0
  })
  const refusal = () => join('off').then(() => undefined, String)
  expect(await until('it is refused', refusal)).toContain('gregor queue enable')
  // A client learns the feature levels only when it opens a connection, so each command uses new connections.
  const enable = async (dryRun: boolean) => {
    const fresh = connect()
    return enableQueues.run({ ...session, cluster: fresh }, { dryRun }).finally(() => fresh.close())
  }
  await until('the broker that is asked knows it', async () => (await enable(true)).level === 0)
  expect(await enable(false)).toMatchObject({ before: 0, level: 2 })
  await until('it is taken', async () => (await refusal()) === undefined)
})

test('finds the new leaders and coordinator when a broker dies', async () => {
  const consumer = await queue('moving', { partitions: 3 })
  const held = await take(consumer, 3)
  const victim = cluster.leaderOf('__consumer_offsets')
  const there = held.filter(({ partition }) => cluster.leaderOf('moving', partition) === victim)
  expect(there).toHaveLength(1)
  await victim.kill()
  expect(await accept(consumer, there)).not.toContain('done')
  expect(await take(consumer, 1)).toMatchObject([{ partition: there[0]!.partition }])
  const members = () =>
    retry(
      session,
      async () => (await findShareGroup(await session.cluster.coordinator('moving', session.pause), 'moving'))?.members
    )
  expect(await members()).toMatchObject([{ id: consumer.memberId }])
  await consumer.close()
  expect(await members()).toEqual([])
  await victim.restart()
})

test('transfers a long lock to the new leader, which then accepts the acknowledgement', async () => {
  await (await queue('long', { lockMs: 12 * 3_600_000 })).close()
  const options = { group: 'long', topics: ['long'], keepsEveryLock: () => true, newLeaderWaitMs: () => 30_000 }
  const consumer = new ShareConsumer(session, options)
  consumers.push(consumer)
  await consumer.join()
  const held = await take(consumer, 1)
  await cluster.leaderOf('long').stop()
  await consumer.maintainLocks()
  expect(consumer.locksHeld).toBe(1)
  expect(await accept(consumer, held)).toEqual(['done'])
})
