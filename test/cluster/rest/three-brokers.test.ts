// Tests the HTTP record APIs while brokers are being killed. The cluster uses authentication and ACLs.
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { permissions } from '@gregor/kafka-api'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { ServerWithUsers, settingsFor } from '../../support/brokers/server-with-users.ts'
import { until } from '../../support/until.ts'
import { Curl, type Parsed, refused, v2 } from './client.ts'
import { quickGroups } from './one-broker.ts'

jest.setTimeout(120_000)

const users = [
  { name: 'writer', permissions: [permissions.topic.write] },
  { name: 'reader', permissions: [permissions.topic.read, permissions.group.read] },
  { name: 'loner', permissions: [permissions.topic.read] },
  { name: 'nobody', permissions: [] }
]

let cluster: TestCluster
const at = (broker: number, user = 'admin') => new Curl(cluster, broker, `${user}:secret`)

beforeAll(async () => {
  cluster = await startTestCluster({ settings: { ...settingsFor(users), ...quickGroups } })
  await ServerWithUsers.allow(cluster.layout.brokers[0]!.kafkaPort, users)
  for (const topic of ['guarded', 'roaming', 'chores', 'steady']) await at(1).createTopic(topic, 3)
  for (const broker of [2, 3])
    await until('all know the topics', async () => (await at(broker, 'reader').get('/topics/steady')).status === 200)
}, 120_000)
afterAll(() => cluster?.dispose(), 60_000)

test('each user has the same permissions as on the Kafka port', async () => {
  const v3 = await at(1).v3()
  const calls: Record<string, (curl: Curl) => Promise<{ status: number }>> = {
    'v1 write': (curl) => curl.post('/v1/topics/guarded?partition=0', 1),
    'v2 write': (curl) => curl.post('/topics/guarded', { records: [{}] }),
    'v3 write': (curl) => curl.post(`${v3}/topics/guarded/records`, {}),
    'v1 read': (curl) => curl.get('/v1/topics/guarded?limit=1'),
    'v2 read': (curl) => curl.get('/topics/guarded/partitions/0/records?max_bytes=1'),
    join: (curl) => curl.get('/v1/topics/guarded?limit=1&group=g'),
    commit: (curl) => curl.post('/v1/topics/guarded/commit?group=h', { id: '0:1' }),
    take: (curl) => curl.post('/v1/queues/q/take?topic=guarded'),
    instance: (curl) => curl.post('/consumers/g', {}),
    lags: (curl) => curl.get(`${v3}/consumer-groups/h/lags`),
    configs: (curl) => curl.get(`${v3}/topics/guarded/configs`),
    delete: (curl) => curl.call('DELETE', `${v3}/topics/guarded`)
  }
  const allowed = async (user: string) => {
    const outcomes = []
    for (const [name, call] of Object.entries(calls)) outcomes.push({ name, ...(await call(at(2, user))) })
    return outcomes
      .filter(({ status }) => status !== 403)
      .map(({ name, status }) => (status === 200 ? name : `${name}: ${status}`))
  }
  expect(await allowed('writer')).toEqual(['v1 write', 'v2 write', 'v3 write'])
  expect(await allowed('reader')).toEqual(['v1 read', 'v2 read', 'join', 'commit', 'take', 'instance', 'lags'])
  expect(await allowed('loner')).toEqual(['v1 read', 'v2 read'])
  expect(await allowed('nobody')).toEqual([])
  expect((await at(2, 'nobody').get('/topics')).json).toEqual([])
  expect(await at(2, 'nobody').post('/v1/topics/absent', 1)).toMatchObject(refused(403, 40301, 'Write'))
  expect((await new Curl(cluster).get('/topics')).status).toBe(401)
})

test.each([{ name: 'chosen' }, {}])(
  'a consumer instance created with %j is reachable through any broker, but only by its owner',
  async (settings) => {
    const instance = await at(1, 'reader').instance('roamers', settings)
    expect((await at(2, 'reader').post(`${instance}/subscription`, { topics: ['roaming'] })).status).toBe(204)
    await at(1).post(
      '/topics/roaming',
      { records: [0, 1, 2].map((partition) => ({ partition, value: settings })) },
      v2('json')
    )
    expect((await at(3, 'reader').poll(instance, 3)).map(({ value }) => value)).toEqual([settings, settings, settings])
    for (const broker of [1, 2])
      expect(await at(broker).call('DELETE', instance)).toMatchObject(refused(404, 40403, 'User:admin'))
    const again = { name: instance.split('/').at(-1) }
    expect(await at(3, 'reader').post('/consumers/roamers', again)).toMatchObject(refused(409, 40902, 'exists'))
    expect((await at(2, 'reader').call('DELETE', instance)).status).toBe(204)
    await at(3, 'reader').instance('roamers', again)
    expect((await at(2, 'reader').get(`${instance}/subscription`)).json).toEqual({ topics: [] })
  }
)

test('any broker can serve messages from all partitions, and accepts receipts that other brokers issued to the same user', async () => {
  const records = [0, 1, 2, 0, 1, 2].map((partition) => ({ partition, value: 1 }))
  const taken: Parsed[] = []
  for (const broker of [1, 2]) {
    await at(1).post('/topics/chores', { records }, v2('json'))
    const own = await at(broker, 'reader').take('chores', 'topic=chores', 6)
    expect(own.map(({ partition }) => partition).sort((a, b) => a - b)).toEqual([0, 0, 1, 1, 2, 2])
    taken.push(...own)
  }
  for (const broker of [1, 3]) {
    expect(await at(broker).tell('chores', 'accept', taken[0])).toMatchObject(refused(410, 41001, 'User:admin'))
    expect(await at(broker, 'loner').tell('chores', 'accept', taken[0])).toMatchObject(refused(403, 40301, 'Read'))
  }
  expect((await at(3, 'reader').tell('chores', 'renew', ...taken)).json).toEqual({ records: 12, lockMs: 30_000 })
  expect((await at(3, 'reader').tell('chores', 'accept', taken[0])).json).toEqual({ records: 1 })
  expect((await at(2, 'reader').tell('chores', 'accept', ...taken)).json).toMatchObject({
    records: 11,
    failedReceipts: [taken[0].receipt]
  })
})

test('writers, streams, instances and queues neither lose nor duplicate records when a leader is killed', async () => {
  const curl = at(1)
  expect((await curl.get('/topics/steady/partitions')).json.map(({ leader }: Parsed) => leader)).toContain(3)
  const [instance, doomed] = [await curl.instance('pollers'), await at(3).instance('pollers')]
  await curl.post(`${instance}/subscription`, { topics: ['steady'] })
  const streams = [curl.stream('/v1/topics/steady'), at(2).stream('/v1/topics/steady?group=streamers')]
  const broken = at(3).stream('/v1/topics/steady')
  const written: Parsed[] = []
  let isKilled = false
  const writing = Promise.all(
    [0, 1, 2].map(async (partition) => {
      for (let n = 0, after = 0; after < 10 && n < 10_000; n++, after += isKilled ? 1 : 0) {
        const reply = await curl.post(`/v1/topics/steady?partition=${partition}`, [n])
        expect(reply.json).toEqual({ partition, offset: n })
        written.push({ ...reply.json, value: [n] })
      }
    })
  )
  const polled = await curl.poll(instance, 1)
  await Promise.all([broken, ...streams].map((stream) => stream.wait('record', 10)))
  await curl.post('/topics/chores', { records: [0, 1, 2].map((partition) => ({ partition, value: 2 })) }, v2('json'))
  const orphans = await at(3).take('chores', 'topic=chores', 3)
  await killBroker(cluster, 3)
  isKilled = true
  await Promise.all([writing, broken.ended])

  const inOrder = (records: Parsed[]) =>
    records
      .toSorted((a, b) => a.partition - b.partition)
      .map(({ partition, offset, value }) => `${partition}:${offset}=${value}`)
  const dataOf = (events: Parsed[]) => inOrder(events.map(({ data }) => data))
  for (const stream of streams) expect(dataOf(await stream.wait('record', written.length))).toEqual(inOrder(written))
  const resumed = at(2).stream('/v1/topics/steady?follow=false', {
    headers: [`Last-Event-ID: ${broken.events.at(-1).id}`]
  })
  await resumed.wait('end')
  expect(dataOf([...broken.named('record'), ...resumed.named('record')])).toEqual(inOrder(written))
  expect(inOrder([...polled, ...(await curl.poll(instance, written.length - polled.length))])).toEqual(inOrder(written))
  expect(
    (await curl.post('/v1/topics/steady/commit', { id: streams[1]!.events.at(-1).id })).json.committed
  ).toHaveLength(3)
  await until(
    'the instance of the dead broker is gone',
    async () => (await curl.get(`${doomed}/records`)).json.error_code === 40403
  )
  await until('its receipts are void', async () => (await curl.tell('chores', 'accept', ...orphans)).status === 410)
  expect(await curl.tell('chores', 'renew', orphans[0])).toMatchObject(
    refused(410, 41001, 'on broker 3 no longer exists')
  )
  const adopted = await curl.take('chores', 'topic=chores', 3)
  expect(inOrder(adopted)).toEqual(inOrder(orphans))
  expect((await at(2).tell('chores', 'accept', ...adopted)).json).toEqual({ records: 3 })
})

test('a broker that is shutting down sends a final event that contains the reconnection delay', async () => {
  const stream = at(2).stream('/v1/topics/steady?from=latest')
  await stream.wait('start')
  cluster.process(2).signal('SIGTERM')
  expect(await stream.ended).toEqual([0, null])
  expect(stream.events.at(-1)).toMatchObject({ event: 'bye', retry: expect.stringMatching(/^\d+$/) })
})
