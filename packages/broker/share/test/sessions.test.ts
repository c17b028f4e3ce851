import { expect, test } from '@jest/globals'
import { PartitionIndex, TopicId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { SharePartition } from '../src/share-partition.ts'
import { ShareSession } from '../src/share-session.ts'
import { Leader } from './support/leader.ts'

const refusedWith = (errorCode: number) => ({ ok: false, error: { errorCode } })
const accepting = (offset: number) => [{ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [1] }]

test('fetches and acknowledgements share one epoch sequence, and an error does not advance it', async () => {
  const leader = new Leader()
  leader.produce(2)
  const worker = leader.worker()
  expect(await worker.settle('accept', '0')).toBe('INVALID_SHARE_SESSION_EPOCH')
  expect(await worker.fetch()).toMatchObject(refusedWith(ErrorCode.SHARE_SESSION_NOT_FOUND))
  worker.epoch = 0
  await worker.take()
  expect(await worker.settle('accept', '0')).toBe('NONE')
  worker.epoch = 1
  expect(await worker.fetch()).toMatchObject(refusedWith(ErrorCode.INVALID_SHARE_SESSION_EPOCH))
  expect(await worker.settle('accept', '1')).toBe('NONE')
})

test.each([
  ['no group', { groupId: '' }],
  ['no member', { holder: { memberId: '', clientId: '', host: '' } }],
  ['a long member id', { holder: { memberId: 'm'.repeat(37), clientId: '', host: '' } }],
  ['acknowledgements', { partitions: [{ ...new Leader().key, acknowledgementBatches: accepting(0) }] }]
])('a session cannot be opened with %s', async (_, request) => {
  const leader = new Leader()
  expect(await leader.worker().fetch({ request })).toMatchObject(refusedWith(ErrorCode.INVALID_REQUEST))
  expect(leader.manager.sessions.size).toBe(0)
})

test('the final request of a session applies its acknowledgements and releases the remaining records without backoff', async () => {
  const leader = new Leader({ configs: { 'share.release.backoff.mode': 'fixed' } })
  leader.produce(3)
  const worker = leader.worker()
  await worker.take()
  expect(await worker.acknowledge(accepting(1), { epoch: -1 })).toBe('NONE')
  await leader.pass()
  expect(await leader.worker('b').take()).toBe('0#2 2#2')
  expect(await worker.settle('accept', '0')).toBe('SHARE_SESSION_NOT_FOUND')
})

test('a fetch stops acquiring records and releases its locks when its connection closes', async () => {
  const leader = new Leader()
  leader.produce(1)
  const worker = leader.worker()
  await worker.take()
  const waiting = worker.take({ waitMs: 5000 })
  await leader.pass()
  worker.disconnect()
  leader.produce(1)
  expect(await waiting).toBe('')
  expect(await leader.worker('b').take()).toBe('0#2 1')
})

test('a member keeps its locks when it opens a new session, even after the old connection closes', async () => {
  const leader = new Leader()
  leader.produce(2)
  const [before, after] = [leader.worker('a'), leader.worker('a')]
  await before.take()
  expect(await after.take()).toBe('')
  before.disconnect()
  expect(await after.settle('accept', '0')).toBe('NONE')
  after.disconnect()
  await leader.pass()
  expect(await leader.worker('b').take()).toBe('1#2')
})

test('a member keeps its locks on a partition after it removes the partition from its session', async () => {
  const leader = new Leader()
  leader.produce(1)
  const worker = leader.worker()
  await worker.take()
  leader.produce(1)
  expect(await worker.take({ request: { forgotten: [leader.key] } })).toBe('')
  expect(leader.report().sessions).toBe(0)
  expect(await worker.settle('accept', '0')).toBe('NONE')
})

test('group.share.max.share.sessions: a fetch that would exceed the session limit is rejected after its maximum wait time', async () => {
  const leader = new Leader({ settings: { 'group.share.max.share.sessions': 1 } })
  await leader.worker('a').take()
  expect(await leader.worker('a').fetch()).toMatchObject({ ok: true })
  let response: unknown
  void leader
    .worker('b')
    .fetch({ waitMs: 500 })
    .then((refused) => (response = refused))
  await leader.pass(499)
  expect(response).toBeUndefined()
  await leader.pass(1)
  expect(response).toMatchObject(refusedWith(ErrorCode.SHARE_SESSION_LIMIT_REACHED))
})

test('a session cannot accumulate partitions that do not exist', async () => {
  const leader = new Leader()
  const unknown = (count: number) =>
    Array.from({ length: count }, (_, index) => ({
      topicId: TopicId('unknown'),
      partition: PartitionIndex(index),
      acknowledgementBatches: []
    }))
  const worker = leader.worker()
  expect(await worker.answers({ waitMs: 5000, request: { partitions: unknown(1) } })).toMatchObject([
    { fetchRefusal: { errorCode: ErrorCode.UNKNOWN_TOPIC_ID } }
  ])
  expect(await worker.fetch({ request: { partitions: unknown(1001) } })).toMatchObject(
    refusedWith(ErrorCode.INVALID_REQUEST)
  )
  expect(leader.manager.sessions.size).toBe(0)
})

test("a member can neither fetch nor acknowledge a topic's records after it loses permission on the topic", async () => {
  const leader = new Leader()
  leader.produce(1)
  const worker = leader.worker()
  await worker.take()
  leader.produce(1)
  const refusal = { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: 'no' }
  const request = { refusalOf: () => refusal }
  expect(await worker.answers({ waitMs: 5000, request })).toMatchObject([{ fetchRefusal: refusal }])
  expect(await worker.acknowledge(accepting(0), request)).toBe('TOPIC_AUTHORIZATION_FAILED')
  expect(leader.report().counts.acquired).toBe(1)
})

test('setting share.version to 0 closes sessions, releases locks and cancels all timers', async () => {
  const leader = new Leader()
  leader.produce(1)
  const worker = leader.worker()
  await worker.take()
  leader.setLevel(0)
  expect(await worker.fetch()).toMatchObject(refusedWith(ErrorCode.UNSUPPORTED_VERSION))
  expect([leader.manager.sessions.size, leader.log.watchers.size, leader.time.timerCount]).toEqual([0, 0, 0])
})

test('a partition is unloaded and its metrics are removed when no member is fetching from it', async () => {
  const leader = new Leader()
  const worker = leader.worker()
  await worker.take()
  worker.disconnect()
  expect(leader.metric('gregor_share_records workers jobs acquired')).toBe(0)
  await leader.pass(300_000)
  expect([leader.report(), leader.log.watchers.size, leader.time.timerCount]).toEqual([undefined, 0, 0])
  leader.metrics.scrape()
  expect([...leader.metrics.values.keys()].filter((name) => name.includes('workers'))).toEqual([])
})

test('a session does not accumulate partitions that closed after the member stopped fetching from them', () => {
  const session = new ShareSession('g', { memberId: 'a', clientId: '', host: '' })
  const [open, former, latest] = ['open', 'former', 'latest'].map((name) => ({ name }) as unknown as SharePartition)
  session.hold(open!)
  session.hold(former!)
  Object.assign(former!, { closed: { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER } })
  session.hold(latest!)
  expect([...session.holding]).toEqual([open, latest])
})
