import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { readsFieldOf } from '../../src/syntax/reads-field.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { conflictOf } from '../../src/tables/declared/conflicts.ts'
import { declarationText, storedDeclaration } from '../../src/tables/declared/declaration.ts'
import { declaredTable } from '../../src/tables/declared/declared-table.ts'
import type { TableDefinition } from '../../src/tables/table.ts'
import { viewOf, withOffsets, type Written } from './query-rig.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const parse = (text: string) => storedDeclaration('t', text)
const tableOf = (text: string): TableDefinition => ({ topic: 't', isCompacted: false, ...declaredTable(parse(text)) })

async function run(declaration: string, select: string, records: Written[]) {
  const view = await viewOf(db, tableOf(declaration), select)
  await view.step(withOffsets(records))
  return { rows: view.rows(), rejected: view.rejected }
}

test.each([
  [
    '(id int, `at` TIMESTAMP(3), n timestamp(9), "a ""b" STRING)',
    '(id INTEGER, at TIMESTAMP, n TIMESTAMP_NS, "a ""b" VARCHAR)'
  ],
  ['(a ARRAY<ROW<x DECIMAL(5), y MAP<STRING, BYTES>>>)', '(a STRUCT("x" DECIMAL(5,0), "y" MAP(VARCHAR, BLOB))[])'],
  [
    "(At TIMESTAMP) WITH (ENVELOPE = 'Debezium', 'key_type' = 'long', event_time = at)",
    "(At TIMESTAMP) WITH (key_type = 'BIGINT', event_time = 'At', envelope = 'debezium')"
  ]
])('%s is stored as %s', (written, stored) => {
  expect(declarationText(parse(written))).toBe(stored)
  expect(parse(stored)).toEqual(parse(written))
})

test.each([
  ['(id BIGINT, ID BIGINT)', 'declared twice'],
  ['(_key BIGINT)', 'Every table has the column _key'],
  ['(id BIGINT PRIMARY KEY)', 'PRIMARY KEY is not supported'],
  ['(id BIGINT NOT NULL)', 'Every column can be NULL'],
  ['(t TIMESTAMP, WATERMARK FOR t AS t)', 'event_time'],
  ['(price DECIMAL)', 'such as DECIMAL(12,2)'],
  ['(price DECIMAL(39,2))', 'at most 38 digits'],
  ['(name VARCHAR(10))', 'no effect'],
  ['(x INTERVAL)', 'Expected a type'],
  ['(x INT); DROP TABLE y', 'Expected the end'],
  [`(x INT${'[]'.repeat(17)})`, 'at most 16 levels'],
  ["(x INT) WITH (event_time = 'x')", 'a column with the type TIMESTAMP'],
  ["(x INT) WITH (key_type = 'DATE')", 'must be one of'],
  ["(x INT) WITH ('connector' = 'kafka')", 'no option connector']
])('%s is refused', (text, message) => {
  expect(() => parse(text)).toThrow(message)
})

test.each([
  ['BIGINT', Buffer.from('fffffffffffffffe', 'hex'), -2],
  ['INTEGER', Buffer.from('00000141', 'hex'), 321],
  ['DOUBLE', Buffer.from('3ff8000000000000', 'hex'), 1.5],
  ['UUID', 'F68A35A7-17ad-35b3-af2a-ae46edb4545a', 'f68a35a7-17ad-35b3-af2a-ae46edb4545a'],
  ['UUID', Buffer.from('068a35a717ad35b3af2aae46edb4545a', 'hex'), '068a35a7-17ad-35b3-af2a-ae46edb4545a']
])('a %s key has its type, and a key that is not one is rejected', async (type, key, k) => {
  const records = [key, key, 'abc'].map((own, v) => ({ key: own, value: `{"v":${v}}` }))
  const declaration = `(v INT) WITH (key_type = '${type}')`
  const rejected = [expect.stringMatching(/^2 unreadable: the key /)]
  expect(await run(declaration, 'SELECT _key AS k, v FROM latest(t)', records)).toEqual({
    rows: [{ k, v: 1 }],
    rejected
  })
  expect(await run(declaration, 'SELECT _key AS k, count(*) AS n FROM t GROUP BY k', records)).toEqual({
    rows: [{ k, n: 2 }],
    rejected
  })
})

test('a column reads a field in another case, unless the record has the exact name', async () => {
  const records = [
    '{"customerId":1,"S":[{"X":10}]}',
    '{"CUSTOMERID":"other","customerid":1,"s":[{"x":20,"X":99}]}',
    '{"customerid":null,"customerId":2,"s":[{"X":5}]}',
    '{"s":[{"X":1},{}]}',
    '{"customerId":"n/a"}',
    JSON.stringify({
      schema: { type: 'struct', optional: false, fields: [{ field: 'customerId', type: 'int64' }] },
      payload: { customerId: 1 }
    })
  ].map((value) => ({ value }))
  const select = 'SELECT customerid, count(*) AS n, sum(s[-1].x) AS total FROM t GROUP BY ALL'
  const { rows, rejected } = await run('(customerid BIGINT, s STRUCT(x INT)[])', select, records)
  expect(new Set(rows)).toEqual(
    new Set([
      { customerid: 1, n: 3, total: 30 },
      { customerid: null, n: 2, total: 5 }
    ])
  )
  expect(rejected).toEqual([expect.stringMatching(/^4 unreadable: customerid must be BIGINT/)])
})

test('an unchanged large value is kept if its field has another case', async () => {
  const events = [
    { op: 'c', after: { N: 1, Body: 'long' } },
    { op: 'u', after: { N: 2, Body: '__debezium_unavailable_value' } }
  ].map((event) => ({ key: 'k', value: JSON.stringify(event) }))
  const { rows } = await run("(n INT, body VARCHAR) WITH (envelope = 'debezium')", 'SELECT n, body FROM t', events)
  expect(rows).toEqual([{ n: 2, body: 'long' }])
})

test("the schema's defaults apply to columns in another case", () => {
  const fields = [{ path: ['Lines', 'unitPrice'], names: ['unitPrice'], default: '1' }]
  expect(declaredTable(parse('(lines STRUCT(unitprice INT)[])'), { fields }).fields).toEqual([
    { path: ['lines', 'unitprice'], names: ['unitPrice'], default: '1' }
  ])
})

test('_timestamp is the event time', async () => {
  const select = 'SELECT max(_timestamp) AS newest FROM t'
  const { rows } = await run("(paid TIMESTAMP) WITH (event_time = 'paid')", select, [
    { value: '{"paid":"2026-01-31T12:30:00Z"}' }
  ])
  expect(rows).toEqual([{ newest: '2026-01-31T12:30:00Z' }])
})

test('the columns describe the row, whether or not a record carries a schema or is a change event', async () => {
  const price = {
    field: 'price',
    type: 'bytes',
    name: 'org.apache.kafka.connect.data.Decimal',
    parameters: { scale: '1' }
  }
  const struct = (...fields: object[]) => ({ type: 'struct', optional: true, fields })
  const plain = [{ price: 1.25 }, { schema: struct(price), payload: { price: 'Dw==' } }]
  const sum = 'SELECT sum(price) AS total FROM t'
  const recordsOf = (values: object[]) =>
    values.map((value, key) => ({ key: `${key % 2}`, value: JSON.stringify(value) }))
  expect(await run('(price DECIMAL(12,2))', sum, recordsOf(plain))).toEqual({ rows: [{ total: 2.75 }], rejected: [] })
  const events = [
    { op: 'c', after: { price: 100 } },
    { schema: struct({ ...struct(price), field: 'after' }), payload: { after: { price: 'Dw==' } } },
    { op: 'u', after: { price: 2 } }
  ]
  const declaration = "(price DECIMAL(12,2)) WITH (envelope = 'debezium')"
  expect(await run(declaration, sum, recordsOf(events))).toEqual({ rows: [{ total: 3.5 }], rejected: [] })
})

test.each([
  ['SELECT count(*), a * 2, (a) * 3 FROM t', 'b', false],
  ['SELECT t.* FROM t', 'b.c', true],
  ['SELECT DISTINCT ON (a) * FROM t', 'b', true],
  ['FROM t', 'b', true],
  ['SELECT t.B."c" FROM t', 'b.c.d', true],
  ["SELECT b.c, 'b' FROM t -- b", 'b.d', false],
  ['SELECT b.c FROM t', 'b', true],
  ['SELECT b.to_json() FROM t', 'b.d', true],
  ['SELECT x.c FROM (SELECT b AS x FROM t)', 'b.d', true]
])('whether %s may read %s', (select, path, expected) => {
  expect(readsFieldOf(select)(path.split('.'))).toBe(expected)
})

test.each([
  ['(id INT, s STRUCT(x DECIMAL(9,2)))', undefined],
  ['(id INT, s STRUCT(y DOUBLE))', 'it has no column s.x'],
  ['(id VARCHAR, s STRUCT(x DOUBLE))', 'it changes the type of id from BIGINT to VARCHAR'],
  ['(id INT, s STRUCT(x BIGINT))', 'it changes the type of s.x from DOUBLE to BIGINT'],
  ["(id INT, s STRUCT(x DOUBLE)) WITH (key_type = 'UUID')", 'it changes the type of _key'],
  ["(id INT, s STRUCT(x DOUBLE)) WITH (envelope = 'debezium')", 'it changes the envelope']
])('the conflict of %s with a query is: %s', (text, conflict) => {
  const stored = tableOf('(id BIGINT, note VARCHAR, s STRUCT(x DOUBLE, y DOUBLE))')
  expect(conflictOf(parse(text), stored, 'SELECT _key, id, sum(s.x) FROM t GROUP BY ALL')).toBe(conflict)
})
