// Refreshed views, VERIFY and dry runs.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { admin, caughtUp, clientContext, eventualRows, sorted, untilJob, write } from './support/continuous.ts'
import { WAIT_MS } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'

let cluster: TestCluster
let client: ClientContext

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1 })
  client = clientContext(cluster)
})
afterAll(() => {
  client.cluster.close()
  return cluster.dispose()
})

const gregor = (...words: string[]) =>
  run(join(repository, 'node_modules/.bin/gregor'), ['sql', ...words], {
    environment: { GREGOR_BOOTSTRAP: cluster.bootstrap },
    timeoutMs: WAIT_MS
  })

/** The records go to the partitions in turn. */
const send = (topic: string, values: readonly unknown[], partitions = 1) =>
  write(
    client,
    topic,
    values.map((value, index) => ({ value, partition: index % partitions }))
  )

async function fill(topic: string, values: readonly unknown[], partitions = 1): Promise<void> {
  await admin(cluster, 'POST /topics', { json: { topic, partitions } })
  await send(topic, values, partitions)
}

const sales = (...pairs: [string | null, number][]) => pairs.map(([shop, n]) => ({ shop, n }))
const verify = async (text: string) => (await sql(cluster, `VERIFY ${text}`)).end
const recordsIn = async (topic: string) => (await sql(cluster, `SELECT count(*) FROM history(${topic})`)).rows[0]![0]

async function expectRows(select: string, rows: readonly unknown[]): Promise<void> {
  expect(await eventualRows(cluster, select, rows)).toEqual(sorted(rows))
}

async function create(name: string, definition: string): Promise<void> {
  await sql(cluster, `CREATE MATERIALIZED VIEW ${name} ${definition}`)
  await caughtUp(cluster, name)
}

test('a refreshed view keeps subtotals and duplicates, and writes only the rows that change', async () => {
  await fill('r1', sales(['a', 1], [null, 2], ['b', 4]))
  const select = 'SELECT shop, sum(n) AS n FROM r1 GROUP BY ROLLUP (shop)'
  expect((await trySql(cluster, `CREATE MATERIALIZED VIEW rolled AS ${select}`)).error?.message).toContain('refresh')
  await create('rolled', `WITH (refresh = '200ms') AS ${select}`)
  await expectRows('FROM rolled', [
    ['a', 1],
    [null, 2],
    ['b', 4],
    [null, 7]
  ])
  await send('r1', sales(['a', 1]))
  await expectRows('FROM rolled', [
    ['a', 2],
    [null, 2],
    ['b', 4],
    [null, 8]
  ])
  expect(await recordsIn('rolled')).toBe(6)

  const appending = 'SELECT shop, n FROM r1 WHERE n < 2'
  expect((await trySql(cluster, `CREATE MATERIALIZED VIEW v AS ${appending}`)).error?.message).toContain('refresh')
  await sql(cluster, `CREATE OR REPLACE MATERIALIZED VIEW rolled WITH (refresh = '200ms') AS ${appending}`)
  await expectRows('FROM rolled', [
    ['a', 1],
    ['a', 1]
  ])
  await write(client, 'rolled', [{ key: 'x', value: { shop: 'x', n: 0 } }])
  expect(await verify('rolled REPAIR')).toMatchObject({ verdict: 'repaired', differences: { extra: 1 } })
  await sql(cluster, 'CREATE OR REPLACE MATERIALIZED VIEW rolled AS SELECT count(*) AS n FROM r1')
  await expectRows('FROM rolled', [[4]])
})

test('a refreshed view follows the clock, wider values and failures', async () => {
  await fill('r2', [...sales(['a', 1], ['b', 2]), '{broken'])
  await create(
    'recent',
    `WITH (refresh = '200ms') AS SELECT n, now() AS at FROM r2 WHERE _timestamp > now() - INTERVAL 4 SECONDS`
  )
  expect(await verify('recent')).toMatchObject({ verdict: 'equal' })
  await expectRows('SELECT n FROM recent', [])

  const running = 'SELECT shop, sum(n) OVER (ORDER BY _offset) AS total FROM r2 WHERE _error IS NULL'
  await create('running', `WITH (refresh = '200ms', key = 'shop') AS ${running}`)
  await untilJob(cluster, 'running', ({ details }) => details['badRecords'] === 1)
  await send('r2', sales(['c', 0.5]))
  await expectRows('SELECT _key, total FROM running', [
    ['a', 1],
    ['b', 3],
    ['c', 3.5]
  ])
  await send('r2', sales(['c', 1]))
  const { error } = await untilJob(cluster, 'running', ({ state }) => state === 'failed')
  expect(error).toContain('Two rows of the view have the same value')
  for (const name of ['recent', 'running']) await sql(cluster, `DROP MATERIALIZED VIEW ${name}`)
})

test('a refreshed view warns of input that expires, and recovers from a failing expression', async () => {
  await fill('r3', sales(['1', 1], ['2', 2]))
  const view = (shop: string) =>
    `CREATE OR REPLACE MATERIALIZED VIEW parsed WITH (refresh = '200ms') AS SELECT sum(${shop}) AS n FROM r3`
  expect((await sql(cluster, view('shop::INTEGER'))).end.warnings).toEqual([
    expect.stringMatching(/^Topic r3 deletes records after .*retention\.ms.* leave its result/)
  ])
  await expectRows('FROM parsed', [[3]])
  await send('r3', sales(['secret', 1], ['4', 1]))
  const { error } = await untilJob(cluster, 'parsed', ({ state }) => state === 'failed')
  expect(error).toContain('Conversion Error')
  expect(error).not.toContain('secret')
  await expectRows('FROM parsed', [[3]])
  await admin(cluster, 'POST /topics/r3/trim', { json: { before: 3 } })
  await expectRows('FROM parsed', [[4]])
  expect(await untilJob(cluster, 'parsed', ({ state }) => state === 'running')).toMatchObject({ restarts: 0 })

  await send('r3', sales(['x', 1], ['5', 1]))
  await untilJob(cluster, 'parsed', ({ state }) => state === 'failed')
  await sql(cluster, view('TRY(shop::INTEGER)'))
  await expectRows('FROM parsed', [[9]])
  await sql(cluster, 'DROP MATERIALIZED VIEW parsed')
})

test('the command finds and repairs rows that were changed, added and deleted', async () => {
  await fill('v1', sales(['a', 1], ['b', 2], ['c', 3]))
  await create('totals', 'AS SELECT shop, sum(n) AS n FROM v1 GROUP BY shop')
  expect(await gregor('verify', 'totals')).toMatchObject({ code: 0, stdout: expect.stringContaining('3 rows checked') })
  const [a, d] = sales(['a', 9], ['d', 1])
  await write(client, 'totals', [
    { key: 'a', value: a },
    { key: 'b', value: null },
    { key: 'd', value: d }
  ])
  const found = await gregor('verify', 'totals', '--json')
  expect(found.code).toBe(1)
  expect(JSON.parse(found.stdout)).toMatchObject({ verdict: 'different', rows: 3, missing: 1, changed: 1, extra: 1 })
  expect(JSON.parse(found.stdout).examples).toContainEqual({
    difference: 'changed',
    partition: 0,
    key: 'a',
    view: '{"shop":"a","n":9}',
    select: '{"shop":"a","n":1}'
  })
  expect((await gregor('--dry-run', 'VERIFY totals REPAIR')).code).toBe(1)
  const repaired = await gregor('verify', 'totals', '--repair')
  expect(repaired).toMatchObject({ code: 0, stdout: expect.stringContaining('1 row added, 1 changed and 1 removed') })
  await expectRows('FROM totals', [
    ['a', 1],
    ['b', 2],
    ['c', 3]
  ])
})

test('there is no false alarm while records arrive, with ties, rejected records or added key columns', async () => {
  const batch = (round: number) =>
    Array.from({ length: 60 }, (_, index) => ({
      shop: `s${index % 7}`,
      n: index % 2,
      x: 0.1 * index + round,
      id: `${round * 60 + index}`
    }))
  await fill('v2', batch(0), 3)
  const views = {
    sums: 'SELECT shop, sum(x::DOUBLE) AS x, arg_max(id, n) AS best, any_value(id) AS any FROM v2 GROUP BY ALL',
    newest: 'SELECT DISTINCT ON (shop) shop, id FROM v2 ORDER BY n DESC',
    ranked: 'SELECT shop, id FROM v2 QUALIFY row_number() OVER (PARTITION BY shop ORDER BY n) <= 2',
    rejecting:
      "SELECT window_start, sum(replace(id, '77', '?')::INTEGER) FROM tumble(v2, _timestamp, INTERVAL 1 SECOND) GROUP BY ALL",
    chained: 'SELECT x FROM sums'
  }
  for (const [name, select] of Object.entries(views)) await create(name, `AS ${select}`)
  const stop = new AbortController()
  const traffic = (async () => {
    for (let round = 1; !stop.signal.aborted && round < 5000; round++) {
      await send('v2', batch(round), 3)
      await client.pause(round < 3 ? 0 : 100)
    }
  })()
  try {
    for (const name of Object.keys(views))
      expect([name, await verify(name)]).toMatchObject([name, { verdict: 'equal' }])
    // The SELECT would fail on the rejected records, and a second warning would say so.
    expect((await verify('rejecting')).warnings).toEqual([expect.stringContaining('rejected record')])
  } finally {
    stop.abort()
    await traffic
  }
  for (const name of Object.keys(views).toReversed()) await sql(cluster, `DROP MATERIALIZED VIEW ${name}`)
})

test('after input has expired, totals are neither confirmed nor destroyed', async () => {
  await fill('v3', sales(['a', 1], ['a', 2], ['b', 4]))
  await create('kept', 'AS SELECT shop, sum(n) AS n FROM v3 GROUP BY shop')
  await admin(cluster, 'POST /topics/v3/trim', { json: { before: 1 } })
  expect(await verify('kept REPAIR')).toMatchObject({
    verdict: 'unconfirmed',
    message: expect.stringContaining('offsets 0 to 0 of v3-0')
  })
  await write(client, 'kept', [{ key: 'b', value: { shop: 'b', n: 5 } }])
  expect(await verify('kept')).toMatchObject({ verdict: 'different' })
  expect(await verify('kept REPAIR')).toMatchObject({
    verdict: 'repaired',
    message: expect.stringContaining('from its state')
  })
  await expectRows('FROM kept', [
    ['a', 3],
    ['b', 4]
  ])

  const replace = 'CREATE OR REPLACE MATERIALIZED VIEW kept AS SELECT shop, max(n) AS n FROM v3 GROUP BY shop'
  const { end } = await sql(cluster, replace, { query: 'dryRun=true' })
  expect(end).toMatchObject({
    message: expect.stringMatching(/would be refused.*offsets 0 to 0/),
    differences: { changed: 1 }
  })
  expect(await verify('kept REPAIR ACCEPT LOSS')).toMatchObject({ verdict: 'repaired' })
  await expectRows('FROM kept', [
    ['a', 2],
    ['b', 4]
  ])
  expect(await verify('kept')).toMatchObject({ verdict: 'equal' })
})

test('a dry run shows the rows that would be written, and changes nothing', async () => {
  await fill('d1', sales(['a', 1], ['a', 2], ['b', 4], ['c', 5]))
  const dry = async (statement: string) => sql(cluster, statement, { query: 'dryRun=true' })
  const first = 'AS SELECT shop, sum(n) AS n FROM d1 WHERE n < 5 GROUP BY shop'
  expect((await dry(`CREATE MATERIALIZED VIEW dry ${first}`)).end.differences).toEqual({
    rows: 2,
    missing: 2,
    changed: 0,
    extra: 0
  })
  await dry('CREATE STREAM dry AS FROM d1')
  expect((await sql(cluster, 'SHOW TABLES')).rows.flat()).not.toContain('dry')
  await create('dry', first)
  const second = "AS SELECT shop, max(n) AS n FROM d1 WHERE shop <> 'b' GROUP BY shop"
  for (const options of ['', "WITH (refresh = '1s')"])
    expect(sorted((await dry(`CREATE OR REPLACE MATERIALIZED VIEW dry ${options} ${second}`)).rows)).toEqual(
      sorted([
        ['added', 0, 'c', null, '{"shop":"c","n":5}'],
        ['changed', 0, 'a', '{"shop":"a","n":3}', '{"shop":"a","n":2}'],
        ['removed', 0, 'b', '{"shop":"b","n":4}', null]
      ])
    )
  await dry('DROP MATERIALIZED VIEW dry')
  expect((await sql(cluster, 'SHOW CREATE dry')).rows[0]![0]).toContain('sum(n)')
  expect(await recordsIn('dry')).toBe(2)
})

test('Avro values are compared too, and rows that fail are reported', async () => {
  await fill('a1', sales(['a', 1], ['b', 2]))
  const select = "SELECT shop, sum(n)::BIGINT AS n, if(sum(n) = 2, 'two', '0')::INTEGER AS zero FROM a1 GROUP BY shop"
  await create('typed', `WITH (format = 'avro') AS ${select}`)
  expect(await verify('typed')).toMatchObject({
    verdict: 'equal',
    message: expect.stringContaining('except for 1 row')
  })
  const replace = `CREATE OR REPLACE MATERIALIZED VIEW typed WITH (format = 'avro', refresh = '1s') AS ${select.replace('two', '2')}`
  const { end } = await sql(cluster, replace, { query: 'dryRun=true' })
  expect(end.differences).toEqual({ rows: 2, missing: 1, changed: 0, extra: 0 })
  await sql(cluster, replace)
  await expectRows('FROM typed', [
    ['a', 1, 0],
    ['b', 2, 2]
  ])
  expect(await recordsIn('typed')).toBe(2)
})

test('the messages give the counts, and know of a repair that is pending', async () => {
  await fill('m1', sales(['a', 1], ['b', 2]))
  await create('worded', 'AS SELECT shop, sum(n) AS n FROM m1 GROUP BY shop')
  await admin(cluster, 'POST /jobs/worded/pause')
  await untilJob(cluster, 'worded', ({ state }) => state === 'paused')
  await write(client, 'worded', [
    { key: 'a', value: null },
    { key: 'z', value: { shop: 'z', n: 1 } }
  ])
  expect(await verify('worded')).toMatchObject({
    message: expect.stringMatching(
      /returns 2 rows\. The view lacks 1 row and has 1 row that the SELECT does not return\..*--repair/
    ),
    warnings: [expect.stringContaining('The query is paused.')]
  })
  await verify('worded REPAIR')
  expect((await verify('worded')).message).toMatch(/A repair will be built when the query is resumed/)
})

test('a view on an empty topic points to CREATE TABLE, whose columns then match in any case', async () => {
  await fill('e1', [])
  const select = 'AS SELECT customerid, count(*) AS n FROM e1 GROUP BY ALL'
  for (const options of ['', "WITH (refresh = '1s')"]) {
    const { error } = await trySql(cluster, `CREATE MATERIALIZED VIEW early ${options} ${select}`)
    expect(error?.message).toContain('Declare them with CREATE TABLE e1 (')
  }
  await sql(cluster, 'CREATE TABLE e1 (customerid BIGINT)')
  await create('early', select)
  await send('e1', [{ customerId: 7 }, { customerId: 7 }])
  await expectRows('FROM early', [[7, 2]])
  expect((await trySql(cluster, 'SHOW FLINK JOB early')).error?.message).toContain('NULL for the field customerId')
})

test('a stream cannot be verified', async () => {
  await fill('s1', sales(['a', 1]))
  await sql(cluster, 'CREATE STREAM copied AS FROM s1')
  expect((await trySql(cluster, 'VERIFY copied')).error?.message).toContain('copied is a stream')
  expect((await trySql(cluster, 'VERIFY s1')).status).toBe(404)
})

test('the plain SELECT confirms a view that has rejected records, and its choice in a tie', async () => {
  await fill('v9', [...sales(['5', 1], ['7', 1], ['x', 9], ['3', 1]), { shop: '1', n: 'n/a' }], 2)
  await create('leaders', 'AS SELECT arg_max(shop, n) AS best, sum(shop::INTEGER) AS total FROM v9')
  await expectRows('FROM leaders', [['5', 15]])
  // Any other warning would say that the query's own plan has taken the place of the SELECT.
  expect(await verify('leaders')).toMatchObject({
    verdict: 'equal',
    warnings: [expect.stringContaining('2 rejected records')]
  })
})
