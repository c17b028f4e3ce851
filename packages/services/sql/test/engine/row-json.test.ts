import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { recordKeyOf } from '../../src/engine/record-key.ts'
import { jsonArrayOf, jsonObjectOf } from '../../src/engine/row-json.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

test.each([
  ['1.5::DECIMAL(4,2)', '1.50', '1.5'],
  ['100::DECIMAL(10,0)', '100', '100.0'],
  ['0.00000001::DECIMAL(9,8)', '0.00000001', '1e-8'],
  ['-0.5::DECIMAL(2,2)', '-0.50', '-0.5'],
  ['epoch_ms(-62135600400000)', '"0000-12-31T23:00:00Z"', '"0001-12-31T(BC)T23:00:00Z"'],
  ["TIMESTAMPTZ '-0316-02-11 01:02:03.5'", '"-0316-02-11T01:02:03.5Z"', '"0317-02-11T(BC)T01:02:03.5Z"'],
  ["TIMESTAMP_S '10000-01-01'", '"+10000-01-01T00:00:00Z"', '"10000-01-01T00:00:00Z"'],
  [
    "[DATE '0000-02-29', '-12345-01-01', '12345-01-01']",
    '["0000-02-29","-12345-01-01","+12345-01-01"]',
    '["0001-02-29 (BC)","12346-01-01 (BC)","12345-01-01"]'
  ],
  ["[DATE '0001-01-01', 'infinity', NULL]", '["0001-01-01","infinity",null]', '["0001-01-01","infinity",null]'],
  [
    "[TIMESTAMP_NS '1970-01-01 00:00:00.000000001', '-infinity', NULL]",
    '["1970-01-01T00:00:00.000000001Z","-infinity",null]',
    '["1970-01-01T00:00:00.000000001Z","-infinity",null]'
  ],
  ['[1.50, NULL]', '[1.50,null]', '[1.5,null]'],
  ['[]::DECIMAL(4,2)[]', '[]', '[]'],
  ['NULL::STRUCT(a JSON)', 'null', 'null'],
  [`map {'a"': [1.50]}`, '{"a\\"":[1.50]}', '{"a\\"":[1.5]}'],
  ["row(1.50, 'x', NULL)", '[1.50,"x",null]', '[1.5,"x",null]'],
  ["{a: 1.50, b: [{c: 'nan'::FLOAT}]}", '{"a":1.50,"b":[{"c":"NaN"}]}', '{"a":1.5,"b":[{"c":"NaN"}]}'],
  ["{a: '123456789012345678.91'::JSON}", '{"a":123456789012345678.91}', '{"a":123456789012345678.91}'],
  [`'{ "a":\n[1.50, ], "b": " ,] \\" " }'::JSON`, '{"a":[1.50],"b":" ,] \\" "}', '{ "a":\n[1.50, ], "b": " ,] \\" " }']
])('%s is printed as %s, and as %s in the key of a view', async (expression, json, key) => {
  const select = `SELECT ${expression} AS "a""'"`
  const columns = await db.columnsOf(select)
  const printed = [jsonArrayOf(columns), jsonObjectOf(columns), recordKeyOf([...columns, ...columns])]
  expect(await db.rows(`SELECT ${printed.join()} FROM (${select})`)).toEqual([
    [`[${json}]`, `{"a\\"'":${json}}`, `[${key},${key}]`]
  ])
})
