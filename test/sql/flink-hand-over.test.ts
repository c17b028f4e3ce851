import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import kafkajs, { type Producer } from 'kafkajs'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { sendByPartition, withAdmin } from '../support/clients/kafka.ts'
import { comparable, gregorFlink, isThorough, startTestFlink, type TestFlink, valuesOf } from './support/flink.ts'
import { TEST_MS, until } from './support/patience.ts'
import { sql } from './support/sql.ts'
import { fillTopic, jsonValues, kafkaOf } from './support/topics.ts'

interface Shape {
  readonly name: string
  readonly kind: 'STREAM' | 'MATERIALIZED VIEW'
  readonly select: string
  readonly options: string
  /** A one-time query that returns the expected rows. Defaults to `select`. */
  readonly oracle?: string
}

const stream = (name: string, select: string, options = ''): Shape => ({ name, kind: 'STREAM', select, options })
const view = (...shape: Parameters<typeof stream>): Shape => ({ ...stream(...shape), kind: 'MATERIALIZED VIEW' })
const timed = "lateness = '1s', idle = 'never'"
const near = 'o.dateTime BETWEEN c.dateTime AND c.dateTime + INTERVAL 2 SECONDS'
const pairs = 'SELECT c.n, o.n AS m FROM clicks c JOIN orders o ON c.n = o.n - 5 WHERE c.counts'

const shapes: readonly Shape[] = [
  stream(
    'tumbling',
    'SELECT window_start, "user", count(*) AS n, avg(n / 2) AS mean FROM tumble(clicks, _timestamp, INTERVAL 2 SECONDS) WHERE counts GROUP BY ALL',
    timed
  ),
  stream('filtered', 'SELECT *, n / 2 AS half, _key AS source FROM clicks WHERE counts AND n % 3 > 0'),
  stream('unnested', 'SELECT n, unnest(tags) AS tag FROM clicks WHERE counts'),
  stream(
    'hopping',
    'SELECT window_end, page, sum(n) AS total FROM hop(clicks, dateTime, INTERVAL 1 SECOND, INTERVAL 3 SECONDS) WHERE counts GROUP BY ALL',
    timed
  ),
  stream(
    'sessions',
    'SELECT page, window_start, window_end, count(*) AS n FROM session(clicks, dateTime, INTERVAL 1 SECOND, page) WHERE counts GROUP BY ALL',
    timed
  ),
  stream(
    'window_top',
    'SELECT window_start, n FROM tumble(clicks, epoch_ms(ms), INTERVAL 2 SECONDS) WHERE counts QUALIFY row_number() OVER (PARTITION BY window_start ORDER BY n DESC) <= 2',
    timed
  ),
  stream('looked_up', 'SELECT n, u.name FROM clicks c LEFT JOIN users u ON c."user" = u.id WHERE counts'),
  stream(
    'as_of',
    'SELECT c.n, o.n AS m FROM clicks c ASOF JOIN orders o ON c."user" = o."user" AND c.dateTime >= o.dateTime WHERE c.counts',
    timed
  ),
  stream(
    'joined',
    `SELECT c.n, o.n AS m FROM clicks c JOIN orders o ON c."user" = o."user" AND ${near} WHERE c.counts`,
    timed
  ),
  stream(
    'left_joined',
    `SELECT c.n, o.n AS m FROM clicks c LEFT JOIN orders o ON c.n = o.n - 10 AND ${near} WHERE c.counts`,
    timed
  ),
  stream('retained', pairs, `${timed}, retention = '10s'`),
  view(
    'totals',
    'SELECT "user", count(DISTINCT page) AS pages, sum(n) AS total, max(dateTime) AS last FROM clicks WHERE counts GROUP BY ALL'
  ),
  view(
    'last_click',
    'SELECT page, n FROM clicks WHERE counts QUALIFY row_number() OVER (PARTITION BY page ORDER BY n DESC) = 1'
  ),
  view(
    'top_two',
    'SELECT "user", n, row_number() OVER (PARTITION BY "user" ORDER BY n DESC) AS place FROM clicks WHERE counts QUALIFY place <= 2'
  ),
  view('tables', 'SELECT c._key AS id, u.name, c.n FROM latest(orders) c JOIN users u ON c._key = u._key'),
  {
    ...view('one_table', 'SELECT n FROM latest(orders) WHERE counts AND n % 4 > 0'),
    oracle: 'SELECT _key, n FROM latest(orders) WHERE counts AND n % 4 > 0'
  }
].slice(0, isThorough ? undefined : 1)

/** The second name needs escaping in a record key, and the last is NULL. */
const pages = ['/home', '/"é"\\', null]
const startMs = Math.floor(Date.now() / 1000) * 1000 - 3_600_000

let cluster: TestCluster
let flink: TestFlink
let producer: Producer
let ticks = 0
/** While this is false, the clicks only advance event time, and the queries ignore them. */
let counts = true
const stopping = new AbortController()
let flow: Promise<void>

/** Writes 400 ms of event time to both partitions of each topic. */
async function writeTick(): Promise<void> {
  const first = 4 * ticks++
  const messages = [first, first + 1, first + 2, first + 3].map((n) => {
    const ms = startMs + n * 100
    const page = pages[Math.floor(n / 15) % pages.length]
    const value = { n, user: n % 6, page, dateTime: new Date(ms).toISOString(), ms, tags: [n, -n], counts }
    return { partition: n % 2, key: String(n % 6), timestamp: String(ms), value: JSON.stringify(value) }
  })
  await sendByPartition(producer, { topic: 'clicks', messages })
  const orders = messages
    .filter((_, index) => (first + index) % 7 > 0)
    .map((message) => (counts ? message : { ...message, key: `late${message.partition}` }))
  await sendByPartition(producer, { topic: 'orders', messages: orders })
}

beforeAll(async () => {
  ;[cluster, flink] = await Promise.all([startTestCluster({ brokers: 1 }), startTestFlink()])
  for (const topic of ['clicks', 'orders']) await fillTopic(cluster, topic, [], { partitions: 2 })
  const users = [0, 1, 2, 3, 4].map((id) => ({ key: String(id), value: JSON.stringify({ id, name: `user ${id}` }) }))
  await fillTopic(cluster, 'users', [...users, { key: '4', value: null }], { configs: { 'cleanup.policy': 'compact' } })
  producer = kafkaOf(cluster).producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  for (let tick = 0; tick < 20; tick++) await writeTick()
  flow = (async () => {
    for (; !stopping.signal.aborted; await pause(200)) await writeTick()
  })()
})

afterAll(async () => {
  stopping.abort()
  await flow
  await producer.disconnect()
  await Promise.all([cluster.dispose(), flink.dispose()])
})

const stateOf = async (name: string) => (await sql(cluster, 'SHOW QUERIES')).rows.find((row) => row[0] === name)![2]
const written = async (name: string) =>
  (await sql(cluster, `SELECT count(*) FROM history(${name})`)).rows[0]![0] as number

test.each(shapes)(
  '$name moves to Flink while records flow, and no row is lost or repeated',
  async ({ name, kind, select, options, oracle = select }) => {
    counts = true
    await sql(cluster, `CREATE ${kind} ${name} ${options && `WITH (${options})`} AS ${select}`)
    await until('Gregor has written rows', async () => (await written(name)) > 0)

    const { code, stdout, stderr } = await gregorFlink(cluster, name, '--gateway', flink.gatewayUrl)
    expect([code, code === 0 ? stdout : stderr]).toEqual([0, expect.stringContaining(`now writes to ${name}`)])
    expect(await stateOf(name)).toBe('paused')
    const before = await written(name)
    await until('Flink has written rows', async () => (await flink.checkJobs(), (await written(name)) > before))

    counts = false
    const end = ticks
    await until('the last click has all its partners', () => ticks > end + 8)
    const expected = comparable((await sql(cluster, oracle)).rows)
    let actual: string[] = []
    const isComplete = async () => (
      await flink.checkJobs(),
      String((actual = comparable(await valuesOf(cluster, name)))) === String(expected)
    )
    await until('the output is complete', isComplete).catch(() => {})
    await flink.cancelJobs()
    expect(actual).toEqual(expected)
  },
  TEST_MS
)

test('a query that was handed over is not submitted again', async () => {
  const { code, stderr } = await gregorFlink(cluster, 'tumbling', '--gateway', flink.gatewayUrl)
  expect([code, stderr]).toEqual([1, expect.stringContaining('is paused')])
})

test('a query keeps running on Gregor if some of its input records have been deleted', async () => {
  await fillTopic(cluster, 'short', jsonValues({ k: 1 }, { k: 2 }))
  await sql(cluster, 'CREATE MATERIALIZED VIEW counted AS SELECT k, count(*) AS n FROM short GROUP BY k')
  await until('the view is current', async () => (await written('counted')) === 2)
  await withAdmin(kafkaOf(cluster), async (admin) => {
    await admin.fetchTopicMetadata({ topics: ['short'] })
    await admin.deleteTopicRecords({ topic: 'short', partitions: [{ partition: 0, offset: '1' }] })
  })
  const { code, stderr } = await gregorFlink(cluster, 'counted', '--gateway', flink.gatewayUrl)
  expect([code, stderr]).toEqual([1, expect.stringContaining('retention has removed the records before 1')])
  expect(await stateOf('counted')).not.toBe('paused')
})
