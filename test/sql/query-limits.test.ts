import { once } from 'node:events'
import { readdir, statfs } from 'node:fs/promises'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, openHttp, urlOf } from '../support/clients/http.ts'
import { withAdmin } from '../support/clients/kafka.ts'
import { patientQueries, until } from './support/patience.ts'
import { queryProcesses } from './support/query-processes.ts'
import { responseOf, sql, trySql } from './support/sql.ts'
import { fillTopic, kafkaOf, produce } from './support/topics.ts'

const MIB = 1024 ** 2
const RECORDS = 60_000
const ENDLESS = 'SELECT count(*) FROM range(1000000000000000) WHERE hash(range) = 1'
const LARGE_SORT = "SELECT md5(range::VARCHAR) || repeat('x', 1000) FROM range(400000) ORDER BY 1 OFFSET 399999"
/**
 * Broker 1 has the default limits, except for the timeout. Broker 2 has enough memory that a sort hits the temporary
 * file limit instead of the memory limit.
 */
const settings: Record<string, string>[] = [
  {},
  {
    'sql.query.max.bytes': `${8 * MIB}`,
    'sql.query.memory.max.bytes': `${640 * MIB}`,
    'sql.max.concurrent.queries': '1'
  },
  { 'sql.query.timeout.ms': '1000' }
]
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ settings: ({ id }) => ({ ...patientQueries, ...settings[id - 1] }) })
  const messages = Array.from({ length: RECORDS }, (_, n) => ({
    partition: n % 3,
    value: JSON.stringify({ n, text: 'x'.repeat(500) })
  }))
  await fillTopic(cluster, 'big', [], { partitions: 3 })
  await produce(cluster, 'big', messages, 1500)
})
afterAll(() => cluster.dispose())

const start = (statement: string, broker = 1) => openHttp(`${urlOf(cluster, broker)}/v1/sql`, { body: statement })
const finish = async (response: IncomingMessage) => responseOf(response.statusCode!, await text(response))
const metrics = async (broker: number) => (await http(`${urlOf(cluster, broker)}/metrics`)).text
const spills = (broker: number) => readdir(join(cluster.layout.brokers[broker - 1]!.dataFolder, 'cache/sql'))

describe('limits', () => {
  test('sql.query.max.bytes: limits how much data a query reads and the size of its temporary files', async () => {
    const broker = 2
    expect((await trySql(cluster, 'SELECT count(*) FROM big', { broker })).error).toMatchObject({
      kind: 'limit',
      message: expect.stringMatching(/read more than 8.0 MiB.*sql.query.max.bytes/)
    })
    expect((await sql(cluster, 'SELECT count(*) FROM big WHERE _offset < 1000', { broker })).rows).toEqual([[3000]])
    const { error } = await trySql(
      cluster,
      "SELECT md5(range::VARCHAR) || repeat('x', 1000) FROM range(5000000) ORDER BY 1 OFFSET 4999999",
      { broker }
    )
    expect(error?.message).toContain('16.0 MiB of temporary files')
    expect(await spills(broker)).toEqual([])
  })

  test('log.dir.reserved.bytes: a query cannot spill into the reserve, but other queries still run', async () => {
    const { bavail, bsize } = await statfs(cluster.layout.folder)
    const reserve = String(Math.floor(0.75 * bavail * bsize))
    const short = await startTestCluster({
      brokers: 1,
      settings: { ...patientQueries, 'log.dir.reserved.bytes': reserve }
    })
    try {
      expect((await trySql(short, LARGE_SORT)).error).toMatchObject({
        kind: 'limit',
        message: expect.stringContaining("0 B of temporary files, which is all that the broker's disk can spare")
      })
      expect((await sql(short, 'SELECT range FROM range(100000) ORDER BY 1 DESC LIMIT 1')).rows).toEqual([[99_999]])
    } finally {
      await short.dispose()
    }
  })

  test('sql.query.memory.max.bytes: stops a query even if DuckDB does not track its memory', async () => {
    const { error } = await trySql(cluster, 'SELECT list_sum(range(500000000))', { broker: 2 })
    expect(error).toMatchObject({
      kind: 'limit',
      message: expect.stringMatching(/640.0 MiB.*sql.query.memory.max.bytes/)
    })
    expect((await sql(cluster, 'SELECT 1', { broker: 2 })).rows).toEqual([[1]])
  })

  test('sql.query.timeout.ms: ends an endless query', async () => {
    expect((await trySql(cluster, ENDLESS, { broker: 3 })).error).toMatchObject({
      kind: 'limit',
      message: expect.stringContaining('sql.query.timeout.ms')
    })
    expect(await queryProcesses(cluster, 3)).toEqual([])
  })

  test('sql.max.concurrent.queries: refuses another query until the client of the first one disconnects', async () => {
    const first = await start(ENDLESS, 2)
    const [lines] = (await once(first, 'data')) as [Buffer]
    expect(lines.toString()).toMatch(/^{"columns".*\n{"progress"/)
    expect((await trySql(cluster, 'SELECT 1', { broker: 2 })).error?.message).toContain('sql.max.concurrent.queries')
    expect(await metrics(2)).toContain('gregor_sql_running_queries 1')
    first.destroy()
    await until('the query is cancelled', async () =>
      (await metrics(2)).includes('gregor_sql_statements_total{result="cancelled"} 1')
    )
    expect(await queryProcesses(cluster, 2)).toEqual([])
    expect((await sql(cluster, 'SELECT 1', { broker: 2 })).rows).toEqual([[1]])
  })

  test('a sort that exceeds the memory limit spills to disk, and the spill files are removed afterwards', async () => {
    const running = sql(cluster, LARGE_SORT)
    await until('the query spills', async () => (await spills(1).catch(() => [])).length > 0)
    expect((await running).rows).toHaveLength(1)
    expect(await spills(1)).toEqual([])
  })
})

// The client does not read the response at first, which pauses the scan partway through.
describe('during a scan', () => {
  test('new records are not read, and deleted ones are reported', async () => {
    await fillTopic(cluster, 'expiring', [])
    await produce(
      cluster,
      'expiring',
      Array.from({ length: 40_000 }, () => ({ value: 'x'.repeat(1000) })),
      500
    )
    const response = await start('SELECT _offset, value FROM expiring')
    await produce(cluster, 'expiring', [{ value: 'late' }])
    await withAdmin(kafkaOf(cluster), async (admin) => {
      await admin.fetchTopicOffsets('expiring')
      await admin.deleteTopicRecords({ topic: 'expiring', partitions: [{ partition: 0, offset: '39990' }] })
    })
    const { rows, end } = await finish(response)
    const [, firstDeleted] = /^Offsets (\d+) to 39989 of expiring-0 were deleted/.exec(end!.warnings[0]!)!
    expect(rows).toHaveLength(Number(firstDeleted) + 10)
    expect(rows.at(-1)![0]).toBe(39_999)
  })

  test('no row is lost or duplicated if a broker dies', async () => {
    const response = await start('FROM big')
    await killBroker(cluster, 3)
    const { rows, end } = await finish(response)
    expect(end).toMatchObject({ rows: RECORDS, warnings: [] })
    expect(new Set(rows.map(([n]) => n)).size).toBe(RECORDS)
  })
})
