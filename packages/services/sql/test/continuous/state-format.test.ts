import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { linesSelect, recordsSelect } from '../../src/continuous/run/output-rows.ts'
import { PackedRows, textOf } from '../../src/continuous/run/packed-rows.ts'
import { decodedRows, keyText, valueText } from '../../src/continuous/run/state-format.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'

let database: DuckDatabase
beforeAll(async () => void (database = await DuckDatabase.open()))
afterAll(() => database.close())

const texts = `'', 'NULL', 'null', ' a ', '"', '''', '\\', '[1, 2]', '{a=b}', 'é😀', 'a' || chr(0) || chr(10)`

describe('state rows', () => {
  test.each([
    texts,
    '170141183460469231731687303715884105727::HUGEINT, -1',
    "'1234567890123456789012345678.0123456789'::DECIMAL(38, 10)",
    "0.1::DOUBLE + 0.2::DOUBLE, 5e-324, 'NaN', '-inf'",
    '1.1::FLOAT',
    "TIMESTAMP '2026-01-02 03:04:05.678901', 'infinity', '-infinity', '0044-03-15 (BC) 00:00:00'",
    "TIMESTAMPTZ '2026-01-02 03:04:05.6+01'",
    "INTERVAL '1 month -2 days 3 microseconds'",
    "'\\x00\\xFF\\x5C\"'::BLOB",
    `'{"a": 1.10, "b": [18446744073709551617]}'::JSON, 'null', '"x"'`,
    `[${texts}, NULL], []`,
    `{'a b': [{'c': 'NULL', 'j': '{"a": 1.10}'::JSON}, NULL, {'c': NULL, 'j': 'null'}], 'd': 1e300}, {'a b': NULL, 'd': NULL}`,
    "MAP {'a=b': [1.5], 'null': NULL}, MAP {}",
    "row(1, 'a,b')",
    '[1, 2]::INTEGER[2]'
  ])('round-trip %s without loss', async (values) => {
    await database.run(`CREATE OR REPLACE TEMP TABLE t AS SELECT x AS k, x AS v FROM unnest([${values}, NULL]) u(x)`)
    const table = { name: 't', columns: await database.columnsOf('FROM t'), key: ['k'], changedKeys: '' }
    await database.run(
      `CREATE OR REPLACE TEMP TABLE r AS SELECT ${keyText(table, 't')} AS _key, ${valueText(table, 't')} AS _value FROM t`
    )
    const printed = (rows: string) => database.rows(`SELECT k::VARCHAR, v::VARCHAR, typeof(v), hash(v) FROM (${rows})`)
    expect(await printed(decodedRows(table, 'r'))).toEqual(await printed('FROM t'))
  })

  test('have a fixed format', async () => {
    const row = "(SELECT -0.0::DOUBLE AS k, 7 AS n, [{'a': 1, 'b': NULL::VARCHAR}] AS l)"
    const table = { name: 'groups', columns: await database.columnsOf(`FROM ${row}`), key: ['k'], changedKeys: '' }
    expect(await database.rows(`SELECT ${keyText(table, 't')}, ${valueText(table, 't')} FROM ${row} t`)).toEqual([
      ['["groups","0.0"]', '["7",[["1",null]]]']
    ])
  })
})

describe('the record key of a view', () => {
  test.each([
    ['VALUES (42), (NULL)', ['42', '[null]']],
    ["VALUES ('null'), (''), ('[null]'), ('\\[null]'), (NULL)", ['null', '', '\\[null]', '\\\\[null]', '[null]']],
    ["VALUES (TIMESTAMP '2026-01-02 03:04:05')", ['2026-01-02T03:04:05Z']],
    ["VALUES ('-0.0'::DOUBLE), (1.5), (NULL)", ['0.0', '1.5', '[null]']],
    ["VALUES ('a', 1), (NULL, 2)", ['["a",1]', '[null,2]']],
    ["VALUES ('a', '-0.0'::DOUBLE)", ['["a",0.0]']]
  ])('for %s is %j', async (values, expected) => {
    expect(await keysOf(values, recordsSelect)).toEqual(expected)
  })
})

test.each([
  `VALUES ('1'::JSON), ('"1"'), ('null'), (NULL)`,
  `VALUES (1, 'null'::JSON), (1, NULL)`,
  'VALUES ([NULL::INTEGER]), (NULL)'
])('a followed query gives each row of %s its own key', async (values) => {
  const keys = await keysOf(values, linesSelect)
  expect([...new Set(keys)]).toEqual(keys)
})

async function keysOf(values: string, selectOf: typeof recordsSelect): Promise<string[]> {
  const columns = await database.columnsOf(values)
  const output = {
    columns,
    key: columns.map(({ name }) => name),
    addsRank: false,
    select: `SELECT *, false AS __deleted FROM (${values})`
  }
  const plan = { output }
  const keys: string[] = []
  ;(await PackedRows.read(database, selectOf(plan, 'view'))).forEach(({ key }) => keys.push(textOf(key!)))
  return keys
}
