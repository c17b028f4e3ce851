import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { framePayload } from '@gregor/data'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { storedTablesOf, storedTextOf } from '../../src/continuous/query-config.ts'
import { renamedColumns } from '../../src/continuous/statements/column-warnings.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { inferColumns } from '../../src/tables/infer.ts'
import { tables } from '../plan/tables.ts'
import { load, parsed } from '../tables/load.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const fields = [
  { field: 'day', type: 'int32', name: 'org.apache.kafka.connect.data.Date' },
  { field: 'price', type: 'bytes', name: 'org.apache.kafka.connect.data.Decimal', parameters: { scale: '2' } }
]
const payload = { day: 1, price: 'BNI=' }
const event = Buffer.from(JSON.stringify({ schema: { type: 'struct', optional: false, fields }, payload }))

test('a table of version 2 names the encodings with which release 0.3.0 reads it', () => {
  expect(inferColumns([event]).fields).toEqual([
    { path: ['payload', 'day'], names: ['day'], encoding: 'days' },
    { path: ['payload', 'price'], names: ['price'], encoding: 'unscaled' }
  ])
})

test.each([
  [1, '2026-01-01 12:30:00'],
  [2, '2026-01-01 10:30:00']
] as const)('a stored query of version %i reads the timestamp string 12:30+02:00 as %s', async (version, time) => {
  const select = 'SELECT window_start, count(*) FROM tumble(a, g, INTERVAL 1 HOUR) GROUP BY ALL'
  const { inputs } = await planQuery(db, storedTextOf({ version, kind: 'view', select, options: {} }), tables)
  const record = "(SELECT '2026-01-01T12:30:00+02:00' AS g)"
  expect(await db.rows(`SELECT (${inputs[0]!.eventTime})::VARCHAR FROM ${record}`)).toEqual([[time]])
})

test.each([
  [1, '"a\\"b"'],
  [2, 'a"b']
] as const)('a stored query of version %i reads a string key that contains a quote as %s', async (version, _key) => {
  const stored = storedTablesOf({ version, tables: [{ ...tables.get('c')!, hasKeySchema: true }] })
  const { inputs } = await planQuery(db, { kind: 'view', select: 'SELECT v FROM c' }, stored)
  const key = framePayload(1, { bytes: Buffer.from('\u0006a"b') })
  const schemas = [{ type: 'AVRO', text: '"string"', references: [] }] as const
  expect(parsed(await load(db, inputs[0]!.table, [{ key }], { metadata: ['_key'], schemas }))).toMatchObject([{ _key }])
})

test('the columns of a version 1 query ignore the Kafka Connect schema in a record', async () => {
  const columns = [{ name: 'payload', type: 'STRUCT("day" BIGINT, price VARCHAR)' }]
  expect(parsed(await load(db, { columns }, [event]))).toEqual([{ payload, _error: null }])
})

test.each([
  ['SELECT _key, _offset AS _Partition, v FROM c', ['_Partition as _Partition_1']],
  ['SELECT _key, count(*) FROM a GROUP BY _key', []],
  ['SELECT _key, g, count(*) FROM a GROUP BY ALL', ['_key as _key_1']]
])('the view %s gets a warning for each column that is renamed when it is read back', async (select, expected) => {
  const { output } = await planQuery(db, { kind: 'view', select }, tables)
  expect(renamedColumns('out', output)).toEqual(expected.map((text) => expect.stringContaining(text)))
})
