import { afterAll, beforeAll, expect, test } from '@jest/globals'
import avsc from 'avsc'
import { avroRowsOf } from '../../src/continuous/run/avro-rows.ts'
import { decoderOf, encoderOf } from '../../src/continuous/run/stored-form.ts'
import { jsonObjectOf } from '../../src/engine/row-json.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

async function asAvro(items: string) {
  const select = `SELECT ${items}`
  const output = { schemaId: 7, isAvro: true, columns: await db.columnsOf(select) } as const
  const [[json] = ['']] = await db.rows<[string]>(`SELECT ${jsonObjectOf(output.columns)} FROM (${select})`)
  const value = Buffer.from(encoderOf(output)!(Buffer.from(json)))
  const schema = JSON.parse(avroRowsOf(output.columns, '1-a.b').schema) as { fields: { type: unknown[] }[] }
  const row: unknown = avsc.Type.forSchema(schema as avsc.Schema, { wrapUnions: 'never' }).fromBuffer(value.subarray(5))
  return { schema, row, value, decoded: (await decoderOf(output))(value) }
}

const decimal = (precision: number, scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision, scale })
const long = (logicalType: string) => ({ type: 'long', logicalType })

test.each([
  ['-1.50', decimal(3, 2), Buffer.of(0xff, 0x6a)],
  ['(1::HUGEINT << 64) + 1', decimal(38, 0), Buffer.of(1, 0, 0, 0, 0, 0, 0, 0, 1)],
  ['4000000000', 'long', 4e9],
  ['200::UTINYINT', 'int', 200],
  ["'-inf'::DOUBLE", 'double', -Infinity],
  ['0.5::FLOAT', 'float', 0.5],
  ["DATE '1969-12-31'", { type: 'int', logicalType: 'date' }, -1],
  ["TIME '00:00:01.000002'", long('time-micros'), 1_000_002],
  ["TIMESTAMPTZ '1970-01-01 01:00:01.000002+01'", long('timestamp-micros'), 1_000_002],
  ["TIMESTAMP_NS '1970-01-01 00:00:00.000000003'", long('timestamp-nanos'), 3],
  ["'\\x00\\xFF'::BLOB", 'bytes', Buffer.of(0, 255)],
  [`'{"a": [1.10, "x"]}'::JSON`, 'string', '{"a":[1.10,"x"]}'],
  ['INTERVAL 1 DAY', 'string', '1 day'],
  ['[true, NULL]', { type: 'array', items: ['null', 'boolean'] }, [true, null]],
  ["map {'map': 'é'}", { type: 'map', values: ['null', 'string'] }, { map: 'é' }],
  ['NULL::VARCHAR', 'string', null]
])('another Avro library reads %s', async (expression, type, expected) => {
  const { schema, row } = await asAvro(`${expression} AS v`)
  expect(schema.fields).toEqual([{ name: 'v', type: ['null', type], default: null }])
  expect(row).toEqual({ v: expected })
})

test('names that Avro does not allow are replaced, and stay distinct', async () => {
  const { row, value, decoded } = await asAvro(`1 AS "a b", 2 AS a_b, {'1é': row(3, 'x')} AS "count(*)"`)
  expect(value.subarray(0, 5)).toEqual(Buffer.of(0, 0, 0, 0, 7))
  expect(row).toEqual({ a_b_2: 1, a_b: 2, count___: { _1_: { _1: 3, _2: 'x' } } })
  expect(Object.keys(JSON.parse(decoded!) as object)).toEqual(['a b', 'a_b', 'count(*)'])
})

test('a value that Avro cannot hold is an error', async () => {
  await expect(asAvro(`'1${'0'.repeat(38)}'::HUGEINT AS v`)).rejects.toThrow('HUGEINT is out of the range')
})
