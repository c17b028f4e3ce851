import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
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
