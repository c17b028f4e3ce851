import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { framePayload } from '@gregor/data'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { patientQueries } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'
import { fillTopic, jsonValues, kafkaOf, produce } from './support/topics.ts'

let cluster: TestCluster
const rows = async (statement: string) => (await sql(cluster, statement)).rows
const names = async (statement: string) => (await sql(cluster, statement)).columns.map(({ name }) => name)

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: patientQueries })
  const bids = Array.from({ length: 30_000 }, (_, id) => ({
    partition: id % 3,
    timestamp: String(1_000_000 + id * 1000),
    key: `k${id % 10}`,
    value: JSON.stringify({ id, channel: id % 2 === 0 ? 'web' : 'app', price: id % 100, note: 'x'.repeat(150) })
  }))
  await fillTopic(cluster, 'bids', bids, { partitions: 3 })
  await fillTopic(cluster, 'shop.eu-1', jsonValues({ channel: 'web', fee: 2 }))
})
afterAll(() => cluster.dispose())

describe('tables', () => {
  test('a query groups the records of all partitions', async () => {
    const { columns, rows, end } = await sql(
      cluster,
      'SELECT channel, sum(price) AS total FROM bids GROUP BY ALL ORDER BY 2;'
    )
    expect(columns).toEqual([
      { name: 'channel', type: 'VARCHAR' },
      { name: 'total', type: 'HUGEINT' }
    ])
    expect(rows).toEqual([
      ['web', 735_000],
      ['app', 750_000]
    ])
    expect(end).toMatchObject({ rows: 2, recordsRead: 30_000, badRecords: 0, warnings: [] })
  })

  test('the newest records determine the columns even if the records are large', async () => {
    const note = 'x'.repeat(10_000)
    const values = Array.from({ length: 1000 }, (_, id) => (id < 995 ? { id, note } : { id, note, added: true }))
    await fillTopic(cluster, 'large', [])
    await produce(cluster, 'large', jsonValues(...values), 50)
    expect(await rows('SELECT count(added) FROM large')).toEqual([[5]])
  })

  test('a large result keeps its order', async () => {
    expect((await rows('SELECT id FROM bids ORDER BY id DESC')).flat()).toEqual(
      Array.from({ length: 30_000 }, (_, at) => 29_999 - at)
    )
  })

  test('LIMIT ends the scan', async () => {
    const { rows, end } = await sql(cluster, 'FROM bids LIMIT 5')
    expect(rows).toHaveLength(5)
    expect(end.recordsRead).toBeLessThan(10_000)
  })

  test('* leaves out the metadata columns, unless a subquery selects them', async () => {
    const own = ['id', 'channel', 'price', 'note']
    expect(await names('SELECT *, _offset FROM bids LIMIT 0')).toEqual([...own, '_offset'])
    expect(await names('SELECT * EXCLUDE (note, _key) FROM bids b LIMIT 0')).toEqual(own.slice(0, 3))
    expect(await names('SELECT * FROM (SELECT _key FROM bids), "shop.eu-1" LIMIT 0')).toEqual([
      '_key',
      'channel',
      'fee'
    ])
    expect(await names('SELECT s.*, b._key FROM bids b JOIN "shop.eu-1" s USING (channel) LIMIT 0')).toEqual([
      'channel',
      'fee',
      '_key'
    ])
    expect(await rows('SELECT count(*) FROM bids NATURAL JOIN "shop.eu-1"')).toEqual([[15_000]])
  })

  test('a CTE shadows a topic with the same name, except in its own definition and in history()', async () => {
    expect(
      await rows(
        'WITH bids AS (FROM bids WHERE id < 2) SELECT count(*), (SELECT count(*) FROM history(bids)) FROM bids'
      )
    ).toEqual([[2, 30_000]])
  })

  test('SHOW TABLES, DESCRIBE and SUMMARIZE', async () => {
    expect(await rows('SHOW TABLES')).toEqual(
      expect.arrayContaining([
        ['bids', 3, false],
        ['shop.eu-1', 1, false]
      ])
    )
    expect((await rows('DESCRIBE "shop.eu-1"')).slice(0, 3)).toEqual([
      ['channel', 'VARCHAR'],
      ['fee', 'BIGINT'],
      ['_partition', 'INTEGER']
    ])
    expect(await rows('DESCRIBE SELECT * FROM "shop.eu-1"')).toHaveLength(2)
    expect((await rows('SUMMARIZE "shop.eu-1"')).map(([name]) => name)).toEqual(['channel', 'fee'])
  })

  test('results keep all digits, and are valid JSON', async () => {
    const { text } = await sql(
      cluster,
      `SELECT 9007199254740993 a, 'nan'::DOUBLE a, to_json('inf'::DOUBLE), row(1, 1.5::DOUBLE), 'x'::ENUM('x', ')'), NULL, [TIMESTAMPTZ '2026-01-01 01:00+01']`
    )
    expect(text).toContain('{"row":[9007199254740993,"NaN","Infinity",[1,1.5],"x",null,["2026-01-01T00:00:00Z"]]}')
  })

  test('bad records are counted once, even in a self-join', async () => {
    await fillTopic(cluster, 'dirty', [...jsonValues({ n: 1 }, { n: 2 }, { n: 'three' }), { value: '{"n":' }])
    const { rows, end } = await sql(
      cluster,
      'SELECT sum(a.n), count(a._error) FROM dirty a JOIN dirty b USING (_offset)'
    )
    expect(rows).toEqual([[3, 2]])
    expect(end).toMatchObject({
      badRecords: 2,
      warnings: [expect.stringContaining('At offset 2 of partition 0, n must be BIGINT, but is "three".')]
    })
  })

  test('an empty topic has no rows, and selecting a column from it explains why the column is missing', async () => {
    await fillTopic(cluster, 'empty', [])
    expect(await rows('FROM empty')).toEqual([])
    expect((await trySql(cluster, 'SELECT price FROM empty')).error?.message).toContain(
      'has no schema and no JSON records'
    )
  })

  test('aborted and open transactions are not read', async () => {
    await fillTopic(cluster, 'payments', jsonValues({ n: 1 }))
    const producer = kafkaOf(cluster).producer({ transactionalId: 'payer', maxInFlightRequests: 1, idempotent: true })
    await producer.connect()
    const begin = async (n: number) => {
      const transaction = await producer.transaction()
      await transaction.send({ topic: 'payments', messages: jsonValues({ n }) })
      return transaction
    }
    await (await begin(2)).abort()
    await (await begin(3)).commit()
    await begin(4)
    expect(await rows('FROM payments')).toEqual([[1], [3]])
    await producer.disconnect()
  })

  test('a compacted topic has the last value of each key, even if a filter matches an earlier one', async () => {
    const at = (timestamp: number, partition: number, key: string, n: number | null) => ({
      timestamp: String(timestamp),
      partition,
      key,
      value: n === null ? null : JSON.stringify({ n })
    })
    const messages = [
      at(9, 0, 'a', 1),
      at(1, 0, 'a', 2),
      at(1, 0, 'b', 3),
      at(2, 0, 'b', null),
      at(5, 0, 'c', 4),
      at(4, 1, 'c', 5)
    ]
    await fillTopic(cluster, 'users', messages, { partitions: 2, configs: { 'cleanup.policy': 'compact' } })
    expect(await rows('SELECT _key, n FROM users ORDER BY 1')).toEqual([
      ['a', 2],
      ['c', 4]
    ])
    expect(await rows('FROM users WHERE _offset = 0 OR _partition = 1')).toEqual([])
    expect(await rows('SELECT count(*), count(n) FROM history(users)')).toEqual([[6, 5]])
    expect(await rows('SELECT count(*), min(id) FROM latest(bids)')).toEqual([[10, 29_990]])
    expect((await sql(cluster, "FROM latest('shop.eu-1')")).end.warnings).toEqual([
      expect.stringContaining('have no key')
    ])
  })

  const register = async (subject: string, schema: unknown) =>
    (
      (await http(`${urlOf(cluster)}/subjects/${subject}/versions`, { json: { schema: JSON.stringify(schema) } }))
        .json as { id: number }
    ).id

  test('without a subject for the topic, the schemas of the sampled records determine the columns', async () => {
    const event = (name: string, field: object) => ({
      type: 'record',
      name,
      fields: [{ name: 'id', type: 'int' }, field]
    })
    const paid = event('Paid', {
      name: 'price',
      type: { type: 'bytes', logicalType: 'decimal', precision: 5, scale: 2 }
    })
    const sent = event('Sent', { name: 'day', type: { type: 'int', logicalType: 'date' } })
    await fillTopic(cluster, 'events', [
      { value: framePayload(await register('Paid', paid), { bytes: Buffer.of(2, 2, 125) }) },
      { value: framePayload(await register('Event', [paid, sent]), { bytes: Buffer.of(2, 4, 2) }) }
    ])
    const { columns, rows } = await sql(cluster, 'FROM events')
    expect(columns.map(({ type }) => type)).toEqual(['INTEGER', 'DECIMAL(5,2)', 'DATE'])
    expect(rows).toEqual([
      [1, 1.25, null],
      [2, null, '1970-01-02']
    ])
  })

  test('columns come from the newest schema, and old records are read with their own schemas', async () => {
    const order = (...fields: unknown[]) => ({
      type: 'record',
      name: 'Order',
      fields: [{ name: 'id', type: 'long' }, ...fields]
    })
    const key = framePayload(await register('orders-key', { type: 'string' }), { bytes: Buffer.from('\u0002k') })
    await fillTopic(cluster, 'orders', [
      { key, value: framePayload(await register('orders-value', order()), { bytes: Buffer.of(2) }) }
    ])
    const second = await register('orders-value', order({ name: 'unit', type: 'string', default: 'kg' }))
    await produce(cluster, 'orders', [
      { value: framePayload(second, { bytes: Buffer.from('\u0004\u0002g') }) },
      { value: framePayload(999, { bytes: Buffer.of(2) }) }
    ])
    expect(await rows('SELECT *, _key, _error FROM orders')).toEqual([
      [1, 'kg', 'k', null],
      [2, 'g', null, null],
      [null, null, null, 'the value cannot be decoded: schema 999 is not in the registry']
    ])
  })
})

describe('errors', () => {
  test.each([
    ["SELECT 'é'\nFROM bids WHERE AND", 400, 'Syntax error', 2, 17],
    ['SELECT 1 FROM\n  bidz', 404, 'Did you mean bids?', 2, 3],
    ['FROM bids b EMIT CHANGES', 400, 'gregor sql --follow', 1, 13],
    ["FROM bids WHERE _timestamp > '2026-01-01T10:00:00+02:00'", 400, 'Write TIMESTAMPTZ', 1, 30],
    ['FROM BIDS', 404, 'Did you mean bids?', 1, 6],
    ['FROM shop.eu-1', 400, 'double quotes: "shop.eu-1"', 1, 13],
    ['SELECT id,\n  prise FROM bids', 400, 'Column prise does not exist. Did you mean price?', 2, 3],
    ['SELECT b._ofset FROM bids b', 400, 'Did you mean _offset?', 1, 8],
    ['SELECT summ(id) FROM bids', 400, 'Did you mean "sum"?', 1, 8]
  ])('%s', async (statement, status, message, line, column) => {
    expect(await trySql(cluster, statement)).toMatchObject({
      status,
      error: { message: expect.stringContaining(message), line, column }
    })
  })

  test('an error message does not suggest a SET statement', async () => {
    expect((await trySql(cluster, 'SELECT 1 // 0')).error?.message).toMatch(/^(?![^]*SET )[^]*zero/i)
  })

  test('a failure after the first rows is reported in the last line of the response', async () => {
    const { status, rows, error, end } = await trySql(
      cluster,
      "SELECT if(i < 200000, i, error('too far')) FROM range(300000) t(i)"
    )
    expect({ status, end, error }).toMatchObject({ status: 200, end: undefined, error: { message: 'too far' } })
    expect(rows.length).toBeGreaterThan(0)
  })

  test('the body is text or JSON, and unknown parameters are refused', async () => {
    const url = `${urlOf(cluster)}/v1/sql`
    expect((await http(url, { json: { sql: 'SELECT 7' } })).text).toContain('{"row":[7]}')
    expect((await http(url, { json: { query: 'SELECT 7' } })).status).toBe(400)
    expect((await trySql(cluster, 'SELECT 7', { query: 'folow=true' })).status).toBe(400)
  })

  test.each([
    ["FROM read_text('notes.txt')", 'read_text is not available'],
    ["SELECT (SELECT count(*) FROM glob('*'))", 'glob is not available'],
    ["FROM query('SELECT 1')", 'query is not available'],
    ['FROM duckdb_settings()', 'duckdb_settings is not available'],
    ["FROM 'notes.csv'", 'Topic notes.csv does not exist'],
    ['FROM pg_settings', 'Topic pg_settings does not exist'],
    ['WITH RECURSIVE pg_settings AS (FROM pg_settings UNION FROM pg_settings) FROM pg_settings', 'is reserved'],
    ["WITH copied AS (COPY (SELECT 1) TO 'notes.csv') SELECT 1", 'Only SELECT'],
    ["COPY (SELECT 1) TO 'notes.csv'", 'Only SELECT'],
    ["SELECT ('temp_directory').current_setting()", 'current_setting is not available'],
    ['SET threads = 8', 'Only SELECT'],
    ['SHOW DATABASES', 'Use SHOW TABLES'],
    ['SELECT 1; SELECT 2', 'several statements']
  ])('the sandbox refuses %s', async (statement, message) => {
    const { error } = await trySql(cluster, statement)
    expect(error?.message).toContain(message)
  })
})
