// Tests lookups by key in a cluster of three brokers with authentication and ACLs.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { partitionOfKey } from '@gregor/client'
import { permissions } from '@gregor/kafka-api'
import kafkajs from 'kafkajs'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { http, urlOf } from '../../support/clients/http.ts'
import { withAdmin } from '../../support/clients/kafka.ts'
import { seededRandom } from '../../support/seeded-random.ts'
import { ServerWithUsers, settingsFor } from '../../support/brokers/server-with-users.ts'
import { until } from '../../support/until.ts'
import { Curl, lines, type Parsed, refused } from './client.ts'

jest.setTimeout(120_000)

const users = [
  { name: 'reader', permissions: [permissions.topic.read] },
  { name: 'writer', permissions: [permissions.topic.write] }
]
const compacted = { 'cleanup.policy': 'compact' }

let cluster: TestCluster
let curl: Curl
let kafka: kafkajs.Kafka

const call = async (broker: number, path: string, body?: string): Promise<{ status: number; json: Parsed }> => {
  const { status, json } = await http(urlOf(cluster, broker) + path, {
    user: 'admin:secret',
    ...(body !== undefined && { body })
  })
  return { status, json }
}
const write = async (topic: string, key: string, value: string | null, query = ''): Promise<Parsed> => {
  const path = `/v1/topics/${topic}?key=${encodeURIComponent(key)}&tombstone=${value === null}&${query}`
  const { status, json } = await call(1, path, value ?? '')
  expect({ status, json }).toMatchObject({ status: 200 })
  return json
}
const lookUp = (topic: string, key: string, after?: number, broker = 2) =>
  call(broker, `/v1/tables/${topic}/${encodeURIComponent(key)}?after=${after ?? ''}`)

/** The longest time for which a broker lets a lookup wait. */
const LOOKUP_WAIT_MS = 10_000

/**
 * On a slow machine, a commit or a failover can take longer than a lookup may wait, so a lookup that times out is
 * retried. A lookup that fails before its timeout is not retried.
 */
async function lookUpPatiently(topic: string, key: string, after: number) {
  const startMs = performance.now()
  const reply = await lookUp(topic, key, after)
  return reply.status === 503 && performance.now() - startMs >= LOOKUP_WAIT_MS ? lookUp(topic, key, after) : reply
}

async function createTopic(name: string, partitions: number, configs: Record<string, string> = compacted) {
  await curl.createTopic(name, partitions, configs)
  for (const broker of [1, 2, 3])
    await until('all brokers know the topic', async () => (await call(broker, `/topics/${name}`)).status === 200)
}

beforeAll(async () => {
  const settings = { ...settingsFor(users), 'gregor.tables.max.bytes': String(12 << 20) }
  cluster = await startTestCluster({ settings })
  const { host, brokers } = cluster.layout
  await ServerWithUsers.allow(brokers[0]!.kafkaPort, users)
  curl = new Curl(cluster, 1, 'admin:secret')
  kafka = new kafkajs.Kafka({
    brokers: brokers.map(({ kafkaPort }) => `${host}:${kafkaPort}`),
    sasl: { mechanism: 'plain', username: 'admin', password: 'secret' },
    logLevel: kafkajs.logLevel.NOTHING
  })
}, 120_000)
afterAll(() => cluster?.dispose(), 60_000)

test('a lookup returns the last record of its key, with its offset and headers', async () => {
  await createTopic('users', 3)
  await write('users', 'a/b ü', '{"n":1}')
  const { partition, offset } = await write(
    'users',
    'a/b ü',
    '{"n":9007199254740993}',
    'header=from:test&timestamp=2026-01-01T00:00:00Z'
  )
  const { text } = await http(`${urlOf(cluster, 3)}/v1/tables/users/a%2Fb%20%C3%BC`, { user: 'reader:secret' })
  expect(text).toBe(
    `{"partition":${partition},"offset":${offset},"timestamp":1767225600000,"key":"a/b ü","value":{"n":9007199254740993},"headers":[{"key":"from","value":"test"}]}\n`
  )
  const encoded = Buffer.from('a/b ü').toString('base64url')
  expect((await call(3, `/v1/tables/users/${encoded}?encoding=base64`)).json.offset).toBe(offset)
  const empty = await write('users', '', 'empty key')
  expect((await call(3, `/v1/tables/users/==?encoding=base64&after=${empty.offset}`)).json.value).toBe('empty key')
  expect(await lookUp('users', 'a/b')).toMatchObject(refused(404, 40404, 'no record with this key'))
})

test('a lookup with "after" on any broker sees the preceding write or deletion', async () => {
  await createTopic('changing', 3)
  const random = seededRandom(1)
  for (let step = 0; step < 60; step++) {
    const [key, value] = [`key${random.int(8)}`, random.int(4) === 0 ? null : `value ${step}`]
    const { offset } = await write('changing', key, value)
    expect(await lookUp('changing', key, offset, 1 + random.int(3))).toMatchObject(
      value === null ? refused(404, 40404, `deleted at offset ${offset}`) : { status: 200, json: { value, offset } }
    )
  }
})

test('the first lookup waits until a topic with 50,000 keys has been read', async () => {
  await createTopic('large', 6)
  const records = Array.from({ length: 60_000 }, (_, n) => JSON.stringify({ key: `k${n % 50_000}`, value: { n } }))
  expect(await curl.post('/v1/topics/large?lines=records', records.join('\n'), lines)).toMatchObject({ status: 200 })
  const first = await until('the table is loaded', async () => {
    const reply = await lookUp('large', 'k9999')
    return reply.status !== 503 && reply
  })
  expect(first).toMatchObject({ json: { value: { n: 59_999 } } })
  expect(await lookUp('large', 'k49999')).toMatchObject({ json: { value: { n: 49_999 } } })
})

test('aborted records are never returned, and "after" waits for an open transaction', async () => {
  await createTopic('accounts', 1)
  await write('accounts', 'k', 'old')
  const producer = kafka.producer({
    transactionalId: 'transfers',
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner
  })
  await producer.connect()
  const begin = async (value: string) => {
    const transaction = await producer.transaction()
    const [sent] = await transaction.send({ topic: 'accounts', messages: [{ key: 'k', value }] })
    return { transaction, offset: Number(sent!.baseOffset) }
  }
  const aborted = await begin('aborted')
  await aborted.transaction.abort()
  expect((await lookUpPatiently('accounts', 'k', aborted.offset)).json.value).toBe('old')
  const open = await begin('new')
  const waiting = lookUpPatiently('accounts', 'k', open.offset)
  expect((await lookUp('accounts', 'k')).json.value).toBe('old')
  await open.transaction.commit()
  expect((await waiting).json.value).toBe('new')
  await producer.disconnect()
})

test('"after" waits for an open transaction in a partition that the key does not hash to', async () => {
  await createTopic('placed', 2)
  const hashed = partitionOfKey(Buffer.from('k'), 2)
  await write('placed', 'other', 'first', `partition=${hashed}`)
  const producer = kafka.producer({ transactionalId: 'placer', createPartitioner: () => () => 1 - hashed })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'placed', messages: [{ key: 'k', value: 'new' }] })
  const waiting = lookUp('placed', 'k', 0)
  expect((await lookUp('placed', 'other', 0)).json.value).toBe('first')
  await transaction.commit()
  // On a slow machine, the lookup may time out before the commit. It must never report that the key is missing.
  const first = await waiting
  expect((first.status === 503 ? await lookUp('placed', 'k', 0) : first).json.value).toBe('new')
  await producer.disconnect()
})

test('a lookup finds the newest record of a key after partitions are added, and does not find deleted records', async () => {
  await createTopic('growing', 1, { 'cleanup.policy': 'compact,delete' })
  await write('growing', 'moved', 'first')
  await write('growing', 'expired', 'first')
  const { offset: kept } = await write('growing', 'moved', 'second')
  expect((await lookUp('growing', 'moved', kept)).json.value).toBe('second')
  await withAdmin(kafka, (admin) => admin.createPartitions({ topicPartitions: [{ topic: 'growing', count: 2 }] }))
  for (const broker of [1, 2])
    await until('the topic has grown', async () => (await call(broker, '/topics/growing/partitions/1')).status === 200)
  const { offset } = await write('growing', 'moved', 'third', 'partition=1')
  expect((await lookUp('growing', 'moved', offset)).json).toMatchObject({ partition: 1, value: 'third' })
  await write('growing', 'moved', null, 'partition=1')
  expect((await lookUp('growing', 'moved', offset + 1)).status).toBe(404)
  await withAdmin(kafka, async (admin) => {
    await admin.fetchTopicOffsets('growing')
    await admin.deleteTopicRecords({ topic: 'growing', partitions: [{ partition: 0, offset: '2' }] })
  })
  await until('the deleted record is gone', async () => (await lookUp('growing', 'expired')).status === 404)
})

test('a recreated topic has none of the keys of the deleted topic', async () => {
  await createTopic('again', 1)
  expect((await lookUp('again', 'k', (await write('again', 'k', 'old')).offset)).status).toBe(200)
  await curl.call('DELETE', `${await curl.v3()}/topics/again`)
  await until('the topic is gone', async () => (await lookUp('again', 'k')).json.error_code === 40401)
  await createTopic('again', 1)
  expect(await lookUp('again', 'k')).toMatchObject(refused(404, 40404, 'no record with this key'))
})

test('a lookup is refused without the Read permission, and for topics that are not tables', async () => {
  await createTopic('events', 1, {})
  const asWriter = (topic: string) => new Curl(cluster, 3, 'writer:secret').get(`/v1/tables/${topic}/k`)
  expect(await asWriter('users')).toMatchObject({ status: 403 })
  expect(await asWriter('missing')).toMatchObject({ status: 403 })
  expect(await lookUp('missing', 'k')).toMatchObject(refused(404, 40401, 'does not exist'))
  expect(await lookUp('events', 'k')).toMatchObject(refused(422, 422, 'cleanup.policy=compact'))
  expect(await lookUp('__transaction_state', 'k')).toMatchObject(refused(422, 422, 'is internal'))
  expect(await call(2, '/v1/tables/users/k?after=soon')).toMatchObject(refused(400, 400, '"after" must be'))
})

test('gregor.tables.max.bytes: a topic that does not fit is refused, and the other tables keep working', async () => {
  await createTopic('huge', 1)
  const random = seededRandom(2)
  const value = Buffer.from(Uint8Array.from({ length: 600_000 }, () => random.int(256))).toString('base64')
  for (let key = 0; key < 30; key++) await write('huge', `k${key}`, value)
  const reply = await until('the lookup has ended', async () => {
    const attempt = await lookUp('huge', 'k0', undefined, 3)
    return attempt.status !== 503 && attempt
  })
  expect(reply).toMatchObject(refused(500, 50002, 'Raise gregor.tables.max.bytes'))
  const { offset } = await write('users', 'small', value)
  await write('users', 'small', value)
  expect((await lookUp('users', 'small', offset + 1, 3)).status).toBe(200)
})

test('lookups follow the new leaders after a broker is killed, and a clean stop removes the cache', async () => {
  await killBroker(cluster, 3)
  for (let key = 0; key < 8; key++) {
    const { offset } = await write('changing', `key${key}`, 'after the kill')
    expect((await lookUpPatiently('changing', `key${key}`, offset)).json.value).toBe('after the kill')
  }
  const cache = join(cluster.layout.brokers[1]!.dataFolder, 'cache', 'tables')
  expect(existsSync(cache)).toBe(true)
  await cluster.stop(30_000)
  expect(existsSync(cache)).toBe(false)
})
