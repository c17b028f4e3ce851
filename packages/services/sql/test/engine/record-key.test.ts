import { afterAll, beforeAll, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { requireStorable } from '../../src/continuous/plan/storable.ts'
import { decodedRows, keyText } from '../../src/continuous/run/state-format.ts'
import { quoteText } from '../../src/engine/quote.ts'
import { recordKeyOf } from '../../src/engine/record-key.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const texts = [
  '',
  ' ',
  'a',
  '1',
  'null',
  'NULL',
  '[null]',
  '\\[null]',
  '\\null',
  '\\\\null',
  '"1"',
  '"a"',
  'a,b',
  '","'
]
const digits = '12345678901234567890'

/** For each scalar type, values that are easily confused. */
const scalars: Record<string, readonly string[]> = {
  VARCHAR: texts,
  JSON: [
    ...texts.map((text) => JSON.stringify(text)),
    ...String.raw`1|1.0|1.00| 1|1e0|null| null|[null]|[ null]|"\u0061"|{"a":1}|{"a": 1}|true|"true"|NaN|"NaN"`.split(
      '|'
    )
  ],
  "ENUM('null', '[null]', 'a')": ['null', '[null]', 'a'],
  BLOB: ['', 'a', '\\x00', '\\x9E\\xE9e'],
  BOOLEAN: ['true', 'false'],
  BIGINT: ['9007199254740992', '9007199254740993'],
  HUGEINT: [`${digits}12`, `${digits}13`],
  UHUGEINT: [`${digits}12`, `${digits}13`],
  BIGNUM: ['0', `${digits}${digits}1`, `${digits}${digits}2`],
  DOUBLE: ['0.0', '-0.0', 'nan', '-nan', 'inf', '-inf', '0.3', '0.30000000000000004'],
  FLOAT: ['0.0', '-0.0', 'nan', '-nan', '1.1', '1.1000001'],
  'DECIMAL(15,2)': ['9999999999999.98', '9999999999999.99', '1.5'],
  'DECIMAL(18,2)': ['1234567890123456.12', '1234567890123456.13', '1234567890123456'],
  'DECIMAL(38,2)': [`${digits}.12`, `${digits}.13`, digits, '1.5'],
  'DECIMAL(20,20)': [`0.${digits}`, '0.12345678901234567891', '-0.5'],
  INTERVAL: [
    '1 day',
    '24 hours',
    '1 month',
    '30 days',
    '1 year',
    '360 days',
    '1 day -1 hour',
    '23 hours',
    '-1 hour',
    '-1 day 23 hours',
    '300000 years'
  ],
  DATE: ['0001-01-01', '0001-01-01 (BC)', 'infinity'],
  TIME: ['00:00:00', '24:00:00', '00:00:00.000001'],
  TIME_NS: ['00:00:00', '00:00:00.000000001'],
  TIMETZ: ['12:00:00+00', '13:00:00+01'],
  TIMESTAMP: ['1970-01-01', '1970-01-01 00:00:00.000001', '-infinity'],
  TIMESTAMP_S: ['1970-01-01', '1970-01-01 00:00:01'],
  TIMESTAMP_NS: ['1970-01-01', '1970-01-01 00:00:00.000000001'],
  TIMESTAMPTZ: ['1970-01-01 01:00:00+01', '1970-01-01 00:00:00+00', '1970-01-01 00:00:00+01'],
  TIMESTAMPTZ_NS: ['1970-01-01 00:00:00+00', '1970-01-01 00:00:00.000000001+00'],
  UUID: ['00000000-0000-0000-0000-000000000001', '80000000-0000-0000-0000-000000000001'],
  BIT: ['0', '00', '1'],
  GEOMETRY: ['POINT(0 0)', 'POINT(0.3 0)', 'POINT(0.30000000000000004 0)']
}

/** Each shape nests the rows of a SELECT with the column `k`, and adds the empty and the NULL value. */
const shapes = {
  list: (rows: string) => `SELECT [k] AS k FROM (${rows}) UNION ALL SELECT []`,
  struct: (rows: string) => `SELECT {a: k} AS k FROM (${rows})`,
  tuple: (rows: string) => `SELECT row(k) AS k FROM (${rows})`,
  'map value': (rows: string) => `SELECT map(['a'], [k]) AS k FROM (${rows})`,
  'map key': (rows: string) => `SELECT map([k], [1.5::DOUBLE]) AS k FROM (${rows}) WHERE k IS NOT NULL`
}
type Shape = keyof typeof shapes

async function expectExactKeys(type: string, nesting: readonly Shape[]): Promise<void> {
  const values = scalars[type]!.map((text) => `(${quoteText(text)})`).join()
  const withNull = (rows: string): string => `${rows} UNION ALL SELECT NULL`
  const rows = nesting.reduce(
    (inner, shape) => withNull(shapes[shape](inner)),
    withNull(`SELECT col0::${type} AS k FROM (VALUES ${values})`)
  )
  await db.run(`CREATE OR REPLACE TEMP TABLE t AS SELECT k, 1 AS n, 1::DOUBLE AS d FROM (${rows})`)
  const [k, n, d] = await db.columnsOf('FROM t')
  const state = { name: 't', columns: [k!], key: ['k'], changedKeys: '' }
  requireStorable([k!])
  for (const key of [recordKeyOf([k!]), recordKeyOf([k!, n!]), recordKeyOf([d!, k!]), keyText(state, 't')]) {
    const byValue = await db.rows<[string[]]>(
      `SELECT list(DISTINCT key) FROM (SELECT k, ${key} AS key FROM t) GROUP BY k`
    )
    const keys = byValue.flatMap(([own]) => own)
    expect(byValue.filter(([own]) => own.length > 1)).toEqual([])
    expect(keys.filter((key, index) => typeof key !== 'string' || keys.indexOf(key) < index)).toEqual([])
  }
  const restored = decodedRows(state, `(SELECT ${keyText(state, 't')} AS _key, '[]' AS _value FROM t)`)
  expect(await db.rows(`SELECT k::VARCHAR FROM (SELECT k FROM t EXCEPT ALL ${restored})`)).toEqual([])
}

test.each(Object.keys(scalars))('each group of the type %s has one key of its own', async (type) => {
  for (const nesting of [[], ['list']] as const) await expectExactKeys(type, nesting)
})

test('each group of a nested type has one key of its own', async () => {
  const nestings = fc.array(fc.constantFrom(...(Object.keys(shapes) as Shape[])), { minLength: 1, maxLength: 2 })
  const property = fc.asyncProperty(fc.constantFrom(...Object.keys(scalars)), nestings, expectExactKeys)
  await fc.assert(property, { numRuns: 40 })
}, 60_000)

test.each([
  [`'"abc"'::JSON`, 'abc'],
  [`'"null"'::JSON`, 'null'],
  [`'{"a":[1]}'::JSON`, '{"a":[1]}'],
  [`'1'::JSON`, '1'],
  [`'"1"'::JSON`, '"1"'],
  [`'null'::JSON`, '\\null'],
  ['[NULL::INTEGER]', '\\[null]'],
  ['[1.50::DECIMAL(38,2)]', '[1.5]'],
  ['2::DECIMAL(18,3)', '2.0'],
  [`${digits}.12`, `${digits}.12`],
  ["TIMESTAMP '2026-03-01 02:00' - TIMESTAMP '2026-01-01'", '59 days 02:00:00'],
  ['INTERVAL 90 MINUTES', '01:30:00']
])('the key of %s is %s', async (value, key) => {
  const select = `SELECT ${value} AS k`
  expect(await db.rows(`SELECT ${recordKeyOf(await db.columnsOf(select))} FROM (${select})`)).toEqual([[key]])
})

test.each(['VARIANT', 'UNION(a INTEGER, b VARCHAR)[]', 'MAP(VARIANT, INTEGER)'])('%s is refused', (type) => {
  expect(() => requireStorable([{ name: 'tag', type }])).toThrow(
    /cannot use the type (VARIANT|UNION) .* Cast tag to JSON/
  )
})
