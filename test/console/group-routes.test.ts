import type {
  GroupResponse,
  GroupListResponse,
  KeptOffsetsRow,
  OffsetPreviewResponse
} from '@gregor/console-api/responses'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { Curl } from '../cluster/rest/client.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, type HttpOptions, type HttpReply, urlOf } from '../support/clients/http.ts'
import { kafkaClient, sendByPartition, withAdmin } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'
import { Orders } from './support/orders.ts'

let cluster: TestCluster
let orders: Orders

beforeAll(async () => {
  cluster = await startTestCluster({
    settings: {
      'offsets.topic.num.partitions': '3',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '0',
      'group.consumer.session.timeout.ms': '600000',
      'group.consumer.max.session.timeout.ms': '600000'
    }
  })
  orders = await Orders.create(cluster)
  await orders.commit('billing', [4, 8])
  await orders.commit('..', [2])
})
afterAll(() => cluster.dispose())

function ask(path: string, options: HttpOptions = {}, broker = 1): Promise<HttpReply> {
  return http(`${urlOf(cluster, broker)}/console/api/${path}`, { ...options, headers: { 'x-gregor-console': '1' } })
}

test.each([
  [{ to: 'earliest' }, [{ from: '4', to: '0', next: { key: 'customer-0' } }, { to: '0' }]],
  [{ to: 'latest', topic: 'orders:1' }, [{ partition: 1, to: '10', next: 'end' }]],
  [{ to: 'offset', offset: '99', topic: 'orders:0' }, [{ to: '10', wanted: '99' }]],
  [
    { to: 'shift', shift: '-5' },
    [
      { to: '0', wanted: '-1' },
      { to: '3', wanted: null }
    ]
  ],
  [{ to: 'time', time: '2999-01-01' }, [{ to: '10' }, { to: '10' }]],
  [{ to: 'time', time: '1969-12-31T23:59:59.999' }, [{ to: '0' }, { to: '0' }]],
  [{ to: 'group', group: '..' }, [{ partition: 0, to: '2' }]]
])('previews the offset reset %j', async (json, moves) => {
  expect((await ask('group/preview?id=billing', { json })).json).toMatchObject({ moves })
})

test.each([
  ['preview', { to: 'time', time: 'noon' }, 400, 'not a valid time'],
  ['preview', { to: 'latest', topic: 'orders:2' }, 404, 'no partition 2'],
  ['preview', { to: 'group', group: 'nobody' }, 404, 'no offsets to copy'],
  ['preview', { kept: '99' }, 404, 'kept for only a day'],
  [
    'offsets',
    {
      moves: [
        { topic: 'orders', partition: 0, from: '4', to: '0' },
        { topic: 'gone', partition: 0, to: '0' }
      ]
    },
    404,
    'gone-0'
  ]
])('rejects %s of %j', async (route, json, status, words) => {
  expect(await ask(`group/${route}?id=billing`, { json })).toMatchObject({
    status,
    text: expect.stringContaining(words)
  })
  expect(await orders.offsets('billing')).toEqual([4, 8])
})

test('every broker returns the complete description of a group', async () => {
  for (const broker of [1, 2, 3])
    expect((await ask('group?id=..', {}, broker)).json).toMatchObject({ id: '..', lag: '8', history: { events: [] } })
})

test('only one of three identical concurrent resets succeeds, and the audit log records the old offset', async () => {
  await orders.commit('contested', [7])
  const moveAt = (broker: number) =>
    ask(
      'group/offsets?id=contested',
      { json: { moves: [{ topic: 'orders', partition: 0, from: '7', to: broker }] } },
      broker
    )
  const statuses = (await Promise.all([1, 2, 3].map(moveAt))).map(({ status }) => status)
  expect(statuses.toSorted((a, b) => a - b)).toEqual([200, 409, 409])
  expect(await orders.offsets('contested')).toEqual([statuses.indexOf(200) + 1, -1])
  await until('the move is logged', () => cluster.output.some(({ line }) => line.includes('orders-0 from 7 to')))
})

describe('every view of the lag', () => {
  const json = async (path: string) => (await new Curl(cluster).get(path)).json
  const groupsCheck = async () =>
    JSON.stringify((await json('/admin/v1/health')).checks.find(({ name }: { name: string }) => name === 'groups'))
  const createTopic = (topic: string, numPartitions: number) =>
    withAdmin(kafkaClient(cluster.bootstrap), (admin) => admin.createTopics({ topics: [{ topic, numPartitions }] }))

  async function metric(series: string): Promise<number | undefined> {
    const scrapes = await Promise.all([1, 2, 3].map((broker) => http(`${urlOf(cluster, broker)}/metrics`)))
    const line = scrapes.flatMap(({ text }) => text.split('\n')).find((text) => text.startsWith(series))
    return line === undefined ? undefined : Number(line.split(' ').at(-1))
  }

  /** Waits until the console, the admin API, REST v3 and the metrics all report this lag. */
  async function expectLag(id: string, records: number, hours: number): Promise<void> {
    const v3 = `${await new Curl(cluster).v3()}/consumer-groups/${id}/lag-summary`
    const rowOf = ({ groups }: GroupListResponse) => groups.find((group) => group.id === id)!
    await until(`the metrics have the lag of ${id}`, async () => {
      const seconds = await metric(`gregor_group_lag_seconds{group="${id}"`)
      return (
        (await metric(`gregor_group_lag_records{group="${id}"`)) === records && Math.round(seconds! / 3600) === hours
      )
    })
    for (const row of [await json(`/console/api/group?id=${id}`), rowOf(await json('/console/api/groups'))])
      expect([row.lag, row.bound, Math.round(row.lagSeconds / 3600)]).toEqual([String(records), 'exact', hours])
    expect(rowOf(await json('/admin/v1/groups')).lag).toBe(records)
    expect(await json(`/admin/v1/groups/${id}`)).toMatchObject({ totalLag: records, isComplete: true })
    expect((await json(v3)).total_lag).toBe(records)
  }

  test('distinguishes a consumer that is stuck at its first record from one that started at the latest offset', async () => {
    await createTopic('mails', 3)
    const producer = kafkaClient(cluster.bootstrap).producer()
    await producer.connect()
    const timestamp = String(Date.now() - 20 * 3_600_000)
    await sendByPartition(producer, {
      topic: 'mails',
      messages: [0, 1, 2, 2].map((partition) => ({ partition, value: 'hi', timestamp }))
    })
    await producer.disconnect()
    const consumers = ['stuck', 'latest'].map((groupId) =>
      kafkaClient(cluster.bootstrap, undefined, groupId).consumer({ groupId, maxWaitTimeInMs: 100 })
    )
    try {
      for (const [index, consumer] of consumers.entries()) {
        await consumer.subscribe({ topic: 'mails', fromBeginning: index === 0 })
        await consumer.run({ autoCommit: false, eachMessage: () => Promise.resolve() })
      }
      await expectLag('stuck', 4, 20)
      await expectLag('latest', 0, 0)
      expect(await metric('gregor_group_topic_lag_records{group="stuck",topic="mails"')).toBe(4)
      await until('doctor names the group', async () => /group stuck is.*never committed/.test(await groupsCheck()))
      expect(await groupsCheck()).not.toContain('group latest')
    } finally {
      await Promise.all(consumers.map((consumer) => consumer.disconnect()))
    }
  })

  test('reports an upper bound if the position in a partition is unknown, except that REST v3 omits the partition', async () => {
    await orders.commit('unplaced', [1])
    await orders.join('unplaced', 'orders')
    const described = await json('/admin/v1/groups/unplaced')
    expect(described).toMatchObject({
      isUpperBound: true,
      partitions: [{ committedOffset: 1 }, { isUpperBound: true }]
    })
    const v3 = `${await new Curl(cluster).v3()}/consumer-groups/unplaced`
    expect((await json(`${v3}/lags`)).data).toMatchObject([{ partition_id: 0 }])
    expect(await json(`${v3}/lag-summary`)).toMatchObject({
      total_lag: described.partitions[0].lag,
      omitted_partitions: [`${described.partitions[1].topic}-1`],
      total_lag_upper_bound: described.partitions[0].lag + described.partitions[1].lag
    })
  })

  test('is 0 if only markers and aborted records remain, and ignores a topic that the group no longer subscribes to', async () => {
    await createTopic('payments', 1)
    const producer = kafkaClient(cluster.bootstrap).producer({ transactionalId: 'payer', idempotent: true })
    await producer.connect()
    const messages = [{ value: 'paid', timestamp: String(Date.now() - 30 * 3_600_000) }]
    for (const outcome of ['commit', 'abort', 'abort', 'abort', 'abort'] as const) {
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'payments', messages })
      await transaction[outcome]()
    }
    await producer.disconnect()
    await orders.commit('ledger', [1, 1])
    await orders.commit('ledger', [1], 'payments')
    await orders.join('ledger', 'payments')
    await expectLag('ledger', 0, 0)

    const remove = (topic: string) =>
      http(`${urlOf(cluster)}/admin/v1/groups/ledger/delete-offsets`, { json: { topics: ['orders', topic] } })
    expect(await remove('payments')).toMatchObject({ status: 409, text: expect.stringContaining('still subscribes') })
    expect((await remove('orders')).json).toMatchObject({ deleted: [{ offset: 1 }, { offset: 1 }] })
    expect(await orders.offsets('ledger')).toEqual([-1, -1])
  })
})

test('lists all groups with their lag in records and seconds, even if the groups do not fit in one request', async () => {
  const ids = Array.from({ length: 200 }, (_, index) => `many-${index}`)
  await Promise.all(ids.map((id, index) => orders.commit(id, [index % 10, 10])))
  const { groups } = (await ask('groups')).json as GroupListResponse
  const lags = new Map(groups.map(({ id, lag, lagSeconds }) => [id, [Number(lag), Math.round(lagSeconds! / 3600)]]))
  expect(ids.map((id) => lags.get(id))).toEqual(ids.map((_, index) => [10 - (index % 10), 10 - (index % 10)]))
})

test('counts the records that were deleted before they were read, and measures the time lag from the oldest remaining record', async () => {
  await withAdmin(kafkaClient(cluster.bootstrap), async (admin) => {
    await admin.fetchTopicOffsets('orders')
    await admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition: 1, offset: '3' }] })
  })
  await orders.commit('late', [10, 1])
  const { partitions, lagSeconds } = (await ask('group?id=late')).json as GroupResponse
  expect(partitions.map(({ expired }) => expired)).toEqual([null, '2'])
  expect(Math.round(lagSeconds! / 3600)).toBe(7)
})

test('a preview decodes the next record with its schema', async () => {
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
    admin.createTopics({ topics: [{ topic: 'typed', numPartitions: 1 }] })
  )
  const headers = { 'content-type': 'application/vnd.kafka.avro.v2+json' }
  await http(`${urlOf(cluster)}/topics/typed`, { headers, json: { value_schema: '"long"', records: [{ value: 42 }] } })
  const { json } = await ask('group/preview?id=billing', { json: { to: 'earliest', topic: 'typed' } })
  expect(json).toMatchObject({ moves: [{ from: null, next: { key: null, value: '42' } }] })
})

test("uses the schema context of the topic's subject to decode and copy records", async () => {
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
    admin.createTopics({ topics: [{ topic: 'linked', numPartitions: 1 }] })
  )
  const register = async (subject: string, schema: string) =>
    (await http(`${urlOf(cluster)}/subjects/${subject}/versions`, { json: { schema } })).json
  expect([await register('other', '"long"'), await register(':.eu:linked-key', '"string"')]).toEqual([
    { id: 1 },
    { id: 1 }
  ])
  const key = { encoding: 'schema', schemaId: 1, text: '"ada"' }
  expect((await ask('topics/linked/records', { json: { key, value: { isNull: true } } })).status).toBe(200)
  expect((await ask('topics/linked/records/0/0')).json).toMatchObject({ key: { text: '"ada"' }, draft: { key } })
  const { json } = await ask('group/preview?id=billing', { json: { to: 'earliest', topic: 'linked' } })
  expect(json).toMatchObject({ moves: [{ next: { key: '"ada"' } }] })
})

test('the previous offsets (including any that were unset) are not lost if the broker that performed the reset fails', async () => {
  await orders.commit('survivor', [5])
  const forth = await ask('group/preview?id=survivor', { json: { to: 'latest', topic: 'orders' } })
  await ask('group/offsets?id=survivor', { json: forth.json })
  expect(await orders.offsets('survivor')).toEqual([10, 10])
  const { coordinator } = (await ask('group?id=survivor')).json as GroupResponse
  await killBroker(cluster, coordinator)

  const responseOf = (path: string, json?: object) =>
    until(`another broker answers ${path}`, async () => {
      const reply = await ask(`${path}?id=survivor`, { json }, (coordinator % 3) + 1)
      return reply.status === 503 ? undefined : reply.json
    })
  const [kept] = (await responseOf('kept-offsets')) as KeptOffsetsRow[]
  const back = (await responseOf('group/preview', { kept: kept!.id })) as OffsetPreviewResponse
  await responseOf('group/offsets', back)
  expect(await responseOf('group')).toMatchObject({ partitions: [{ partition: 0, committed: '5' }] })
})
