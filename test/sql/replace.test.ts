import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type ClientContext, endOffsets } from '@gregor/client'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import {
  admin,
  caughtUp,
  clientContext,
  eventualRows,
  sorted,
  type TestRecord,
  untilJob,
  write
} from './support/continuous.ts'
import { patientQueries, TEST_MS, until } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'
import { fillTopic, type TopicOptions } from './support/topics.ts'

let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 1,
    settings: {
      ...patientQueries,
      'log.cleaner.backoff.ms': '200',
      'sql.state.max.bytes': '100000',
      'sql.max.concurrent.queries': '6'
    }
  })
  context = clientContext(cluster)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

const table = { configs: { 'cleanup.policy': 'compact,delete' } }
const quicklyCompacted = {
  configs: {
    'cleanup.policy': 'compact',
    'delete.retention.ms': '200',
    'segment.ms': '200',
    'min.cleanable.dirty.ratio': '0.01'
  }
}
const values = (...all: unknown[]): TestRecord[] => all.map((value) => ({ value }))
const at = (seconds: number): string =>
  new Date(Date.UTC(2024, 0, 1) + seconds * 1000).toISOString().replace('.000', '')
const run = async (statement: string) => (await sql(cluster, statement)).end.message
const failureOf = async (statement: string) => (await trySql(cluster, statement)).error?.message
const trim = (name: string, before: number) => admin(cluster, `POST /topics/${name}/trim`, { json: { before } })
const errorOf = async (name: string) => (await untilJob(cluster, name, ({ state }) => state === 'failed')).error
const endOf = async (name: string): Promise<number> =>
  (await endOffsets(context.cluster, [{ topic: name, partition: 0 }]))[0]!.offset

async function topic(name: string, records: readonly TestRecord[], options?: TopicOptions): Promise<void> {
  await fillTopic(cluster, name, [], options)
  await write(context, name, records)
}

async function expectRows(select: string, ...rows: unknown[][]): Promise<void> {
  expect(await eventualRows(cluster, select, rows)).toEqual(sorted(rows))
}

/** Writes to another key, which lets segments roll, until compaction has removed the records that meet a condition. */
const untilCompacted = (name: string, condition: string) =>
  until(`${name} is compacted`, async () => {
    await write(context, name, [{ key: 'other', value: { v: 0 } }])
    return (await sql(cluster, `FROM history(${name}) WHERE ${condition}`)).rows.length === 0
  })

const scenario = (name: string, body: () => Promise<void>) => test.concurrent(name, body, TEST_MS)

describe('replacing a view', () => {
  scenario('keeps totals whose input has expired, unless the statement accepts the loss', async () => {
    await topic('payments', values(...Array.from({ length: 10 }, () => ({ account: 'a', amount: 10 }))))
    const view = (more: string, options = '') =>
      `CREATE OR REPLACE MATERIALIZED VIEW lifetime ${options} AS SELECT account, sum(amount) AS n${more} FROM payments GROUP BY account`
    const accepting = 'WITH (accept_loss = true)'
    await run(view(''))
    await expectRows('FROM lifetime', ['a', 100])
    await trim('payments', 8)
    expect(await run(view(' -- again\n').replace('SELECT', 'select'))).toContain('was not changed')
    await run(view(', sum(amount) > 50 AS is_large'))
    await expectRows('FROM lifetime', ['a', 100, true])
    expect(await failureOf(view(', count(*) AS c'))).toMatch(/offsets 0 to 7 of payments-0.*accept_loss/)
    await run(view(', count(*) AS c', accepting))
    await expectRows('FROM lifetime', ['a', 20, 2])
    await trim('payments', 9)
    expect(await run(view(', count(*) AS c', accepting))).toContain('was not changed')
    expect(await failureOf(view(', max(amount) AS c'))).toContain('offsets 8 to 8 of payments-0')
    await write(context, 'payments', values({ account: 'a', amount: 1 }))
    await expectRows('FROM lifetime', ['a', 21, 3])
    await run('DROP MATERIALIZED VIEW lifetime')
  })

  scenario('writes only the rows that differ, and a failed build leaves the old view current', async () => {
    await topic('sold', values({ k: 'a', v: 1 }, { k: 'b', v: 2 }, { k: 'b', v: 9 }, { k: 'c', v: 8 }))
    const view = (list: string, where: string) =>
      `CREATE OR REPLACE MATERIALIZED VIEW sums AS SELECT k, ${list} AS n FROM sold WHERE ${where} GROUP BY k`
    await run(view('sum(v)', 'true'))
    await expectRows('FROM sums', ['a', 1], ['b', 11], ['c', 8])
    const before = await endOf('sums')
    await run(view('sum(v)', 'v < 5'))
    await expectRows('FROM sums', ['a', 1], ['b', 2])
    await expectRows(`SELECT _key, n FROM history(sums) WHERE _offset >= ${before}`, ['b', 2], ['c', null])

    await write(context, 'sold', values(...Array.from({ length: 10_000 }, (_, n) => ({ k: 'z', v: 5 + n }))))
    await trySql(cluster, view('count(DISTINCT v)', 'true'))
    expect(await errorOf('sums')).toMatch(/new definition has failed.*sql.state.max.bytes/)
    await write(context, 'sold', values({ k: 'a', v: 3 }))
    await expectRows('FROM sums', ['a', 4], ['b', 2])
    await run(view('sum(v)', 'v < 5'))
    await caughtUp(cluster, 'sums')
    await run('DROP MATERIALIZED VIEW sums')
  })

  scenario('accepts only a loss that the statement has reported', async () => {
    await topic('fees', values({ k: 'a', v: 100 }, { k: 'a', v: 100 }, { k: 'b', v: 1 }))
    const view = (total: string) =>
      `CREATE OR REPLACE MATERIALIZED VIEW charged WITH (accept_loss = true) AS SELECT k, ${total} AS n FROM fees GROUP BY k`
    await run(view('sum(v)'))
    await expectRows('FROM charged', ['a', 200], ['b', 1])
    await trim('fees', 1)
    await trySql(cluster, view('sum(v)::TINYINT'))
    expect(await errorOf('charged')).toMatch(/from the saved state.*offsets 0 to 0 of fees-0/)
    await expectRows('FROM charged', ['a', 200], ['b', 1])
    expect((await sql(cluster, view('sum(v)::TINYINT'))).end.warnings).toEqual([expect.stringContaining('fees-0')])
    await expectRows('FROM charged', ['a', 100], ['b', 1])
    await run('DROP MATERIALIZED VIEW charged')
  })

  scenario('moves its rows to added partitions only if the statement asks for them', async () => {
    const rows = ['a', 'b', 'c', 'd', 'e', 'f'].map((k) => ({ k }))
    await topic('visits', values(...rows))
    const view = (options: string) =>
      `CREATE OR REPLACE MATERIALIZED VIEW visited ${options} AS SELECT k, count(*) AS n FROM visits GROUP BY k`
    const verdict = async () => (await sql(cluster, 'VERIFY visited')).end.verdict
    await run(view(''))
    await expectRows('SELECT sum(n)::INT FROM visited', [6])
    await admin(cluster, 'PATCH /topics/visited', { json: { partitions: 3 } })
    await run(view('WITH (partitions = 1)'))
    await run(view(''))
    await write(context, 'visits', values(...rows))
    await expectRows('SELECT sum(n)::INT, max(_partition) FROM visited', [12, 0])
    await run(view('WITH (partitions = 3)'))
    await expectRows('SELECT sum(n)::INT, max(_partition) FROM visited', [12, 2])
    expect(await verdict()).toBe('equal')
    await run('DROP MATERIALIZED VIEW visited')
  })

  scenario('is refused if compaction has removed history that the view has counted', async () => {
    await topic(
      'edits',
      [1, 2].map((v) => ({ key: 'a', value: { v } })),
      { configs: { 'cleanup.policy': 'compact' } }
    )
    const view = (list: string) =>
      `CREATE OR REPLACE MATERIALIZED VIEW edited AS SELECT ${list} AS n FROM history(edits) WHERE _key = 'a'`
    await run(view('count(*)'))
    await expectRows('FROM edited', [2])
    await run(view('sum(v)'))
    await expectRows('FROM edited', [3])
    await admin(cluster, 'PATCH /topics/edits', { json: { config: quicklyCompacted.configs } })
    await untilCompacted('edits', 'v = 1')
    expect(await failureOf(view('max(v)'))).toContain('Compaction has removed records of edits-0')
    await run('DROP MATERIALIZED VIEW edited')
  })

  scenario('lets a downstream view follow a new type, and stops it if a column goes', async () => {
    await topic('items', values({ k: 'a', cents: 150 }))
    const view = (list: string) =>
      `CREATE OR REPLACE MATERIALIZED VIEW priced AS SELECT k, ${list} FROM items GROUP BY k`
    await run(view('sum(cents) AS price'))
    await run('CREATE MATERIALIZED VIEW dearest AS SELECT max(price) AS price FROM priced')
    await expectRows('FROM dearest', [150])
    await run(view('sum(cents) / 100 AS price'))
    await expectRows('FROM dearest', [1.5])
    await run(view('sum(cents) AS cents'))
    expect(await errorOf('dearest')).toContain('priced no longer writes price')
    await expectRows('FROM dearest', [1.5])
    await run('DROP MATERIALIZED VIEW dearest')
    await run('DROP MATERIALIZED VIEW priced')
  })
})

describe('replacing a stream repeats nothing', () => {
  scenario('after a join with a table, whose stream has expired', async () => {
    await topic('shops', [{ key: '1', value: { name: 'north', city: 'Bern' } }], table)
    await topic('sales', values({ id: 1, shop: '1' }, { id: 2, shop: '1' }))
    const stream = (column: string) =>
      `CREATE OR REPLACE STREAM named AS SELECT s.id, p.${column} AS place FROM sales s JOIN shops p ON p._key = s.shop`
    await run(stream('name'))
    await expectRows('FROM named', [1, 'north'], [2, 'north'])
    await trim('sales', 1)
    await run(stream('city'))
    await write(context, 'sales', values({ id: 3, shop: '1' }))
    await expectRows('FROM named', [1, 'north'], [2, 'north'], [3, 'Bern'])
    await run('DROP STREAM named')
  })

  scenario('with open windows and a backlog', async () => {
    await topic('ticks', values({ t: at(1), v: 1 }, { t: at(11), v: 2 }))
    const stream = (total: string) => `CREATE OR REPLACE STREAM tens WITH (lateness = '0s', idle = 'never') AS
      SELECT window_start, ${total}::BIGINT AS n FROM tumble(ticks, t, INTERVAL 10 SECONDS) GROUP BY ALL`
    await run(stream('count(*)'))
    await expectRows('FROM tens', [at(0), 1])
    await admin(cluster, 'POST /jobs/tens/pause')
    await write(context, 'ticks', values({ t: at(12), v: 4 }, { t: at(21), v: 8 }))
    await run(stream('sum(v)'))
    await expectRows('FROM tens', [at(0), 1], [at(10), 6])
    await run('DROP STREAM tens')
  })

  scenario('and reports the records and windows that its new state lacks', async () => {
    await topic('meter', values({ t: at(1), v: '1' }, { t: at(12), v: 'n/a' }, { t: at(13), v: '2' }, { v: 'no time' }))
    const stream = (total: string, seconds = 60) => `CREATE OR REPLACE STREAM metered WITH (idle = 'never') AS
      SELECT window_start, ${total}::BIGINT AS n FROM tumble(meter, t, INTERVAL ${seconds} SECONDS) GROUP BY ALL`
    await run(stream('count(*)'))
    await caughtUp(cluster, 'metered')
    expect((await sql(cluster, stream('sum(v::INT)'))).end.warnings).toEqual([])
    const { details } = await untilJob(cluster, 'metered', (job) => job.details['rejectedRecords'] === 2)
    expect(details).toMatchObject({ 'rejected.no-time': 1, 'rejected.rebuild': 1 })
    await write(context, 'meter', values({ t: at(80), v: '1' }))
    await expectRows('FROM metered', [at(0), 3])
    expect((await sql(cluster, stream('count(*)', 5))).end.warnings).toEqual([expect.stringContaining('open windows')])
    await run('DROP STREAM metered')
  })
})

describe('a view repairs itself', () => {
  scenario('if its topic was recreated while its input got a wider column', async () => {
    await topic('fares', values({ k: 'a', v: 1 }, { k: 'b', v: 2 }))
    await run('CREATE MATERIALIZED VIEW fared AS SELECT k, sum(v) AS v FROM fares GROUP BY k')
    await run('CREATE MATERIALIZED VIEW doubled AS SELECT k, sum(2 * v) AS v FROM fared GROUP BY k')
    await expectRows('FROM doubled', ['a', 2], ['b', 4])
    await admin(cluster, 'POST /jobs/doubled/pause')
    await untilJob(cluster, 'doubled', ({ state }) => state === 'paused')
    await admin(cluster, 'DELETE /topics/doubled')
    await topic('doubled', [], table)
    await write(context, 'fares', values({ k: 'a', v: 0.25 }))
    await expectRows('FROM fared', ['a', 1.25], ['b', 2])
    await admin(cluster, 'POST /jobs/doubled/resume')
    await expectRows('FROM doubled', ['a', 2.5], ['b', 4])
    await run('DROP MATERIALIZED VIEW doubled')
    await run('DROP MATERIALIZED VIEW fared')
  })

  scenario('after it has missed a tombstone', async () => {
    await topic(
      'people',
      ['a', 'b'].map((key) => ({ key, value: { v: 1 } })),
      quicklyCompacted
    )
    await run('CREATE MATERIALIZED VIEW mailing AS SELECT _key AS id FROM people WHERE v = 1')
    await expectRows('FROM mailing', ['a'], ['b'])
    await admin(cluster, 'POST /jobs/mailing/pause')
    await write(context, 'people', [{ key: 'a', value: null }])
    await untilCompacted('people', "_key = 'a'")
    await admin(cluster, 'POST /jobs/mailing/resume')
    await caughtUp(cluster, 'mailing')
    expect((await sql(cluster, 'FROM mailing')).rows).toEqual([['b']])
    await run('DROP MATERIALIZED VIEW mailing')
  })

  scenario('after its table was trimmed or recreated, and after its own topic was recreated', async () => {
    const row = (key: string) => ({ key, value: { v: 1 } })
    await topic('stock', [row('a'), row('b')], table)
    await run('CREATE MATERIALIZED VIEW stocked AS SELECT _key AS id FROM stock WHERE v = 1')
    await expectRows('FROM stocked', ['a'], ['b'])
    await trim('stock', 1)
    await expectRows('FROM stocked', ['b'])
    await admin(cluster, 'POST /jobs/stocked/pause')
    await admin(cluster, 'DELETE /topics/stock')
    await topic('stock', [row('c')], table)
    await admin(cluster, 'POST /jobs/stocked/resume')
    await expectRows('FROM stocked', ['c'])
    await admin(cluster, 'POST /jobs/stocked/pause')
    await admin(cluster, 'DELETE /topics/stocked')
    await topic('stocked', [], table)
    await admin(cluster, 'POST /jobs/stocked/resume')
    await expectRows('FROM stocked', ['c'])
    await run('DROP MATERIALIZED VIEW stocked')
  })

  scenario('or says that it keeps the rows of a trimmed table, if other input has expired', async () => {
    const branches = ['a', 'b'].map((key) => ({ key, value: { city: key.toUpperCase() } }))
    await topic('branches', branches, table)
    await topic('footfall', values(...['a', 'b', 'b'].map((shop) => ({ shop, t: at(0) }))))
    const from = (footfall: string) => `FROM ${footfall} v JOIN branches s ON v.shop = s._key GROUP BY ALL`
    const stream = (options: string) =>
      `CREATE OR REPLACE STREAM by_hour ${options} AS SELECT window_start, city, count(*) AS n ${from('tumble(footfall, t, INTERVAL 1 HOUR)')}`
    const warningOf = async (name: string) =>
      (await sql(cluster, 'SHOW QUERIES')).rows.find((row) => row[0] === name)!.at(-1)
    const untilKept = (name: string, partition: string | undefined) =>
      untilJob(cluster, name, ({ state, details }) => state === 'running' && details['trimmedTable'] === partition)
    await run(`CREATE MATERIALIZED VIEW by_city AS SELECT city, count(*) AS n ${from('footfall')}`)
    await run(stream(''))
    for (const name of ['by_city', 'by_hour']) await caughtUp(cluster, name)
    await trim('footfall', 2)
    await trim('branches', 1)
    for (const name of ['by_city', 'by_hour']) await untilKept(name, 'branches-0')
    await write(context, 'footfall', values({ shop: 'b', t: at(1) }))
    await expectRows('FROM by_city', ['A', 1], ['B', 3])

    await admin(cluster, 'POST /jobs/by_city/pause')
    await untilJob(cluster, 'by_city', ({ state, details }) => state === 'paused' && 'trimmedTable' in details)
    expect(await warningOf('by_city')).toContain('still uses the rows that were deleted from the table branches-0')
    await admin(cluster, 'POST /jobs/by_city/resume')
    await untilKept('by_city', 'branches-0')
    expect((await sql(cluster, 'VERIFY by_city')).end.warnings.join()).toContain('deleted from the table branches-0')

    await run('VERIFY by_city REPAIR ACCEPT LOSS')
    await expectRows('FROM by_city', ['B', 2])
    expect(await run(stream('WITH (accept_loss = true)'))).toMatch(/^Replac/)
    for (const name of ['by_city', 'by_hour']) {
      await untilKept(name, undefined)
      expect(await warningOf(name)).toBeNull()
    }
    await run('DROP MATERIALIZED VIEW by_city')
    await run('DROP STREAM by_hour')
  })
})
