import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { flinkStatements } from '../../src/flink/job.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import type { ValueColumns } from '../../src/tables/columns.ts'
import { storedDeclaration } from '../../src/tables/declared/declaration.ts'
import { declaredTable } from '../../src/tables/declared/declared-table.ts'
import { inferColumns } from '../../src/tables/infer.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const declared = (options: string) =>
  declaredTable(storedDeclaration('t', `(price DECIMAL(12,2), paid TIMESTAMP) WITH (${options})`))

async function translate(columns: ValueColumns, select: string, key?: string[]): Promise<string> {
  const tables = new Map([['t', { topic: 't', isCompacted: false, ...columns }]])
  const query = { name: 'out', select, options: {}, key, tables, keyColumns: new Map(), progress: undefined }
  const statements = await flinkStatements(db, query, { bootstrapServers: 'broker:9092', offsetsOf: async () => [0] })
  return statements.join('\n')
}

test('Flink gets the declared columns, key type and event time', async () => {
  const select =
    'SELECT _key AS id, window_start, sum(price) FROM tumble(t, _timestamp, INTERVAL 1 HOUR) GROUP BY id, window_start'
  const job = await translate(declared("key_type = 'BIGINT', event_time = 'paid'"), select, ['id', 'window_start'])
  for (const part of ['`price` DECIMAL(12,2)', '`_key` BIGINT', 'WATERMARK FOR `__paid`']) expect(job).toContain(part)
})

test.each([
  ["key_type = 'BIGINT'", 'binary keys'],
  ["envelope = 'debezium'", 'Debezium events']
])('a stream over a table with %s is not translated', async (options, reason) => {
  await expect(translate(declared(options), 'SELECT price FROM t')).rejects.toThrow(reason)
})

test('inferred times and empty fields are translated, but a field whose column has another name is not', async () => {
  const inferred = (json: string) => inferColumns([Buffer.from(json)])
  const job = await translate(inferred('{"paid":"2026-01-02T03:04:05Z","note":null}'), 'SELECT paid FROM t')
  expect(job).toContain('`paid`')
  await expect(translate(inferred('{"id":1,"ID":null}'), 'SELECT id FROM t')).rejects.toThrow('field ID of t')
})
