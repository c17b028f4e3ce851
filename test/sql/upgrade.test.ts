// Queries that release 0.3.0 created and ran continue on the current version.
import { afterAll, expect, test } from '@jest/globals'
import { groupBy } from '@gregor/base'
import { framePayload } from '@gregor/data'
import { startTestCluster, stopBroker, type TestCluster } from '../support/brokers/cluster.ts'
import { hasRelease, releaseCommand } from '../support/brokers/releases.ts'
import { http, urlOf } from '../support/clients/http.ts'
import {
  admin,
  caughtUp,
  clientContext,
  jobsOf,
  sorted,
  type TestRecord,
  untilJob,
  write
} from './support/continuous.ts'
import { eventually, patientQueries } from './support/patience.ts'
import { sql } from './support/sql.ts'

const clusters: TestCluster[] = []
afterAll(() => Promise.all(clusters.map((cluster) => cluster.dispose())), 60_000)
const upgrading = hasRelease('0.3.0') ? test : test.skip

async function startOld(brokers: number) {
  const old = await releaseCommand('0.3.0')
  const upgraded = new Set<number>()
  const cluster = await startTestCluster({
    brokers,
    settings: patientQueries,
    commandOf: (id) => (upgraded.has(id) ? undefined : old)
  })
  clusters.push(cluster)
  async function withClient<Value>(use: (client: ReturnType<typeof clientContext>) => Promise<Value>): Promise<Value> {
    const client = clientContext(cluster)
    return use(client).finally(() => client.cluster.close())
  }
  return {
    cluster,
    send: (topic: string, records: readonly TestRecord[]) => withClient((client) => write(client, topic, records)),
    level: () => withClient(async (client) => (await client.cluster.any()).features['gregor.version']),
    topic: (topic: string, config = {}) => admin(cluster, 'POST /topics', { json: { topic, partitions: 1, config } }),
    install: async (id: number, release: 'old' | 'current'): Promise<void> => {
      await stopBroker(cluster, id)
      upgraded[release === 'old' ? 'delete' : 'add'](id)
      await cluster.start(id)
      await cluster.ready(120_000)
    }
  }
}

const COMPACTED = { 'cleanup.policy': 'compact' }
const timeOf = (seconds: number): string => new Date(Date.UTC(2026, 0, 1, 0, 0, seconds)).toISOString()

interface Order {
  readonly customer: string
  readonly amount: number
  readonly second: number
}
const ordersFrom = (first: number, count: number): Order[] =>
  Array.from({ length: count }, (_, index) => first + index).map((n) => ({
    customer: `c${n % 3}`,
    amount: 1 + ((n * 7) % 11),
    second: n * 10
  }))
const recordsOf = (orders: readonly Order[]) =>
  orders.map(({ second, ...order }) => ({ value: { ...order, at: timeOf(second) } }))

const regions: Record<string, string> = { c0: 'north', c1: 'south', c2: 'north' }
const tiers: Record<string, string> = { c0: 'gold', c1: 'gold', c2: 'plain' }
const sum = (orders: readonly Order[]): number => orders.reduce((total, { amount }) => total + amount, 0)
const minuteOf = ({ second }: Order): number => Math.floor(second / 60)
const grouped = (orders: readonly Order[], keyOf: (order: Order) => unknown, of: (own: Order[]) => unknown[]) =>
  Array.from(groupBy(orders, keyOf), ([key, own]) => [key, ...of(own)])

interface Shape {
  readonly kind?: 'STREAM'
  /** `$` stands for the topic with the orders. */
  readonly select: string
  readonly columns: string
  readonly rows: (orders: readonly Order[]) => unknown[][]
}
const MINUTES = 'tumble($, "at", INTERVAL 1 MINUTE)'

const shapes = {
  totals: {
    select: 'SELECT customer, sum(amount) AS total FROM $ GROUP BY ALL',
    columns: 'customer, total::INT',
    rows: (orders) =>
      grouped(
        orders,
        ({ customer }) => customer,
        (own) => [sum(own)]
      )
  },
  minutes: {
    select: `SELECT window_start, sum(amount) AS total FROM ${MINUTES} GROUP BY ALL`,
    columns: 'minute(window_start)::INT, total::INT',
    rows: (orders) => grouped(orders, minuteOf, (own) => [sum(own)])
  },
  joined: {
    select: `SELECT r.name || ' ' || t.name AS kind, sum(amount) AS total, count(DISTINCT amount) AS amounts, max(amount) AS most
      FROM $ o JOIN regions r ON r._key = o.customer JOIN tiers t ON t._key = o.customer GROUP BY ALL`,
    columns: 'kind, total::INT, amounts::INT, most::INT',
    rows: (orders) =>
      grouped(
        orders,
        ({ customer }) => `${regions[customer]} ${tiers[customer]}`,
        (own) => [sum(own), new Set(own.map(({ amount }) => amount)).size, Math.max(...own.map(({ amount }) => amount))]
      )
  },
  priced: {
    select: `SELECT o.customer, sum(amount * rate) AS total
      FROM $ o ASOF JOIN rates r ON r.customer = o.customer AND o."at" >= r."at" GROUP BY ALL`,
    columns: 'customer, total::INT',
    rows: (orders) =>
      grouped(
        orders,
        ({ customer }) => customer,
        (own) => [sum(own) * 3]
      )
  },
  lists: {
    select: `SELECT window_start, len(list(amount)) AS orders FROM ${MINUTES} GROUP BY ALL`,
    columns: 'minute(window_start)::INT, orders::INT',
    rows: (orders) => grouped(orders, minuteOf, (own) => [own.length])
  },
  best: {
    select: `FROM (SELECT window_start, customer, sum(amount) AS total FROM ${MINUTES} GROUP BY ALL)
      QUALIFY row_number() OVER (PARTITION BY window_start ORDER BY total DESC, customer) = 1`,
    columns: 'minute(window_start)::INT, total::INT',
    rows: (orders) =>
      grouped(orders, minuteOf, (own) => [Math.max(...Array.from(groupBy(own, (one) => one.customer).values(), sum))])
  },
  closing: {
    kind: 'STREAM',
    select: `SELECT window_start, last(amount) AS amount FROM ${MINUTES} GROUP BY ALL`,
    columns: 'minute(window_start)::INT, amount::INT',
    rows: (orders) => grouped(orders, minuteOf, (own) => [own.at(-1)!.amount]).slice(0, -1)
  },
  record: {
    select: `SELECT customer, max(total) AS most
      FROM (SELECT window_start, customer, sum(amount) AS total FROM ${MINUTES} GROUP BY ALL) GROUP BY ALL`,
    columns: 'customer, most::INT',
    rows: (orders) =>
      grouped(
        orders,
        ({ customer }) => customer,
        (own) => [Math.max(...Array.from(groupBy(own, minuteOf).values(), sum))]
      )
  }
} satisfies Record<string, Shape>

const inPlace = ['trimmed_totals', 'trimmed_minutes']
const migrated = [
  ...['joined', 'closing', 'record'].map((shape) => `whole_${shape}`),
  ...['joined', 'priced', 'lists', 'best', 'closing'].map((shape) => `trimmed_${shape}`)
]
const shapeOf = (name: string): Shape => shapes[name.split('_')[1] as keyof typeof shapes]

function statementOf(name: string, more = ''): string {
  const { kind = 'MATERIALIZED VIEW', select } = shapeOf(name)
  const options = [/tumble|ASOF/.test(select) && "idle = 'never'", more].filter(Boolean).join(', ')
  return `${kind} ${name} ${options && `WITH (${options})`} AS ${select.replaceAll('$', name.split('_')[0]!)}`
}

upgrading('queries keep their results through an upgrade, with whole and with trimmed input', async () => {
  const { cluster, send, level, topic, install } = await startOld(1)
  const orders: Order[] = []
  async function order(more: readonly Order[]): Promise<void> {
    orders.push(...more)
    for (const input of ['whole', 'trimmed']) await send(input, recordsOf(more))
  }
  const rowsOf = async (select: string) => sorted((await sql(cluster, select)).rows)
  const expectRows = (select: string, rows: unknown[][]) =>
    eventually(async () => expect([select, await rowsOf(select)]).toEqual([select, sorted(rows)]))
  async function expectRight(names: readonly string[]): Promise<void> {
    for (const name of names) {
      await caughtUp(cluster, name)
      await expectRows(`SELECT ${shapeOf(name).columns} FROM ${name}`, shapeOf(name).rows(orders))
    }
  }
  async function register(field: string, amounts: readonly number[]): Promise<void> {
    const json = { schemaType: 'PROTOBUF', schema: `syntax = "proto3"; message Payment { int32 ${field} = 1; }` }
    const { id } = (await http(`${urlOf(cluster)}/subjects/payments-value/versions`, { json })).json as { id: number }
    await send(
      'payments',
      amounts.map((amount) => ({ value: framePayload(id, { indexes: [0], bytes: Buffer.of(8, amount) }) }))
    )
  }

  for (const name of ['whole', 'trimmed', 'rates', 'payments']) await topic(name)
  for (const [name, values] of Object.entries({ regions, tiers, stock: { a: 'x' } })) {
    await topic(name, COMPACTED)
    await send(
      name,
      Object.entries(values).map(([key, value]) => ({ key, value: { name: value } }))
    )
  }
  await send(
    'rates',
    Object.keys(regions).map((customer) => ({ value: { customer, rate: 3, at: timeOf(0) } }))
  )
  await send('rates', [{ value: { customer: 'nobody', rate: 1, at: timeOf(1000) } }])
  await order(ordersFrom(0, 15))
  await register('amount', [10, 20])
  const paused = [...migrated, 'trimmed_record']
  for (const name of [...inPlace, ...paused]) await sql(cluster, `CREATE ${statementOf(name)}`)
  await sql(cluster, 'CREATE MATERIALIZED VIEW paid AS SELECT sum(amount) AS total FROM payments')
  await sql(cluster, 'CREATE MATERIALIZED VIEW names AS SELECT name, min(_key) AS first_key FROM stock GROUP BY ALL')
  for (const { name } of await jobsOf(cluster)) await caughtUp(cluster, name)
  for (const name of paused) await admin(cluster, `POST /jobs/${name}/pause`)
  await admin(cluster, 'POST /topics/trimmed/trim', { json: { before: 10 } })
  const [oldLevel, oldRecords] = [await level(), await rowsOf('FROM trimmed_record')]

  // These queries continue in place, so that the old release can take them back.
  await install(1, 'current')
  await order(ordersFrom(15, 4))
  await register('cents', [5])
  await send('stock', [{ key: 'b', value: { name: 'x' } }])
  await expectRight(inPlace)
  await expectRows('SELECT total::INT FROM paid', [[35]])
  await caughtUp(cluster, 'names')
  expect((await sql(cluster, 'VERIFY paid')).end).toMatchObject({ verdict: 'equal' })
  expect(await level()).toBe(oldLevel)
  await install(1, 'old')
  await order(ordersFrom(19, 3))
  await send('stock', [{ key: 'c', value: { name: 'x' } }])
  await expectRight(inPlace)
  await caughtUp(cluster, 'names')

  await install(1, 'current')
  for (const name of paused) await admin(cluster, `POST /jobs/${name}/resume`)
  await expectRight(migrated)
  await order(ordersFrom(22, 10))
  await expectRight([...inPlace, ...migrated])
  expect(await level()).toBe(7)
  await send(
    'stock',
    ['a', 'b'].map((key) => ({ key, value: null }))
  )
  await expectRows('FROM names', [['x', 'c']])

  const { error } = await untilJob(cluster, 'trimmed_record', ({ state }) => state === 'failed')
  expect(error).toMatch(/cannot be converted.*were deleted.*accept_loss = true/)
  expect(await rowsOf('FROM trimmed_record')).toEqual(oldRecords)
  await sql(cluster, `CREATE OR REPLACE ${statementOf('trimmed_record', 'accept_loss = true')}`)
  await expectRows(`SELECT ${shapes.record.columns} FROM trimmed_record`, shapes.record.rows(orders.slice(10)))

  // A column that the old release inferred as BIGINT widens.
  await send('trimmed', recordsOf([{ customer: 'c0', amount: 0.5, second: 320 }]))
  await expectRows('SELECT sum(total)::DOUBLE FROM trimmed_totals', [[sum(orders) + 0.5]])
})

upgrading('a query that needs a migration waits for the last broker', async () => {
  const { cluster, send, level, topic, install } = await startOld(2)
  const orders = ordersFrom(0, 15)
  await topic('whole')
  await send('whole', recordsOf(orders))
  // Each broker gets one of them.
  const names = ['whole_lists', 'whole_best']
  for (const name of names) await sql(cluster, `CREATE ${statementOf(name)}`)
  for (const name of names) await caughtUp(cluster, name)
  const oldLevel = await level()
  await install(1, 'current')
  await eventually(async () => {
    const waiting = (await jobsOf(cluster, { broker: 1 })).filter(({ state }) => state === 'building')
    expect(waiting.map(({ details }) => details['building'])).toContainEqual(
      expect.stringMatching(/migrated.*all nodes/)
    )
  })
  expect(await level()).toBe(oldLevel)
  await install(2, 'current')
  for (const name of names) {
    const select = `SELECT ${shapeOf(name).columns} FROM ${name}`
    await eventually(async () =>
      expect(sorted((await sql(cluster, select)).rows)).toEqual(sorted(shapeOf(name).rows(orders)))
    )
  }
})
