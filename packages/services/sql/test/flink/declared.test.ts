import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { flinkStatements } from '../../src/flink/job.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { storedDeclaration } from '../../src/tables/declared/declaration.ts'
import { declaredTable } from '../../src/tables/declared/declared-table.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

async function translate(options: string, select: string, key?: string[]): Promise<string> {
  const declared = declaredTable(storedDeclaration('t', `(price DECIMAL(12,2), paid TIMESTAMP) WITH (${options})`))
  const tables = new Map([['t', { topic: 't', isCompacted: false, ...declared }]])
  const query = { name: 'out', select, options: {}, key, tables, keyColumns: new Map(), progress: undefined }
  const statements = await flinkStatements(db, query, { bootstrapServers: 'broker:9092', offsetsOf: async () => [0] })
  return statements.join('\n')
}

test('Flink gets the declared columns, key type and event time', async () => {
  const select =
    'SELECT _key AS id, window_start, sum(price) FROM tumble(t, _timestamp, INTERVAL 1 HOUR) GROUP BY id, window_start'
  const job = await translate("key_type = 'BIGINT', event_time = 'paid'", select, ['id', 'window_start'])
  for (const part of ['`price` DECIMAL(12,2)', '`_key` BIGINT', 'WATERMARK FOR `__paid`']) expect(job).toContain(part)
})

test.each([
  ["key_type = 'BIGINT'", 'binary keys'],
  ["envelope = 'debezium'", 'Debezium events']
])('a stream over a table with %s is not translated', async (options, reason) => {
  await expect(translate(options, 'SELECT price FROM t')).rejects.toThrow(reason)
})
