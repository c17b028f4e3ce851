import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { DuckDBInstance } from '@duckdb/node-api'
import { decimalBytes, decimalSchema, parseJson, type Schema, timeTypes, type Value } from '@gregor/data'
import { afterAll, expect, test } from '@jest/globals'
import { type Content, filesBelow, loadSink, python, runSink } from './support/file-sink.ts'

const root = mkdtempSync(join(tmpdir(), 'gregor-globs-'))
afterAll(() => rmSync(root, { recursive: true }))

/** Writes each record to a file of its own, and with a task of its own. */
async function write(contents: readonly Content[], config: Record<string, string> = {}): Promise<string> {
  const [directory, state] = [mkdtempSync(join(root, 'out-')), new Map<string, string>()]
  for (let count = 1; count <= contents.length; count++) {
    const given = { directory, format: 'parquet', 'file.max.records': '1', ...config }
    const { sink, context } = await loadSink('file-sink', given, { state })
    await runSink(sink, context, contents.slice(0, count)).finally(() => context.stop())
  }
  return directory
}

async function query(sql: string): Promise<unknown[]> {
  const instance = await DuckDBInstance.create()
  const connection = await instance.connect()
  const rows = (await connection.runAndReadAll(sql)).getRowsJson().flat()
  connection.closeSync()
  instance.closeSync()
  return rows
}

const json = (...lines: string[]): Content[] =>
  lines.map((line) => ({ value: (parseJson(line) as { value: Value }).value }))
const struct = (name: string, schema: Schema): Schema => ({
  type: 'struct',
  optional: true,
  fields: [{ name, schema }]
})
const typed = (schema: Schema, value: Value): Content => ({ valueSchema: struct('a', schema), value: [value] })
const decimal = (scale: number, text: string) =>
  typed(decimalSchema({ precision: 10, scale }, true), decimalBytes(text, scale)!)
const time = (type: string, count: number) => typed({ ...timeTypes[type]!, optional: true }, count)
const int32 = typed({ type: 'int32', optional: true }, 10)

test.each<[string, Content[], (string | null)[], number]>([
  ['a fraction after a whole number', json('{"a":10}', '{"a":10.75}', '{"a":3}'), ['10.0', '10.75', '3.0'], 0],
  ['a missing field and a null', json('{"a":1.5,"b":1}', '{"b":1}', '{"a":null}'), ['1.5', null, null], 0],
  ['a small number after a large one', json('{"a":9007199254740993}', '{"a":1}'), ['9007199254740993', '1'], 0],
  ['a number after text', json('{"a":"007"}', '{"a":1.50}'), ['007', '1.50'], 0],
  ['a tombstone', [...json('{"a":true}'), { key: 'gone', value: null }], ['true'], 0],
  [
    'a dropped column',
    [int32, { valueSchema: struct('b', { type: 'int8', optional: true }), value: [1] }],
    ['10', null],
    0
  ],
  ['a number after a null', json('{"a":null}', '{"a":1.5}'), [null, '1.5'], 1],
  ['an object after a null', json('{"a":null}', '{"a":{"b":true}}'), [null, "{'b': true}"], 1],
  ['a large number after a small one', json('{"a":0.5}', '{"a":9007199254740993}'), ['0.5', '9007199254740993'], 1],
  ['text after a number', json('{"a":1.5}', '{"a":"007"}'), ['1.5', '007'], 1],
  ['an integer that becomes a decimal', [int32, decimal(1, '1.5'), decimal(2, '1.25')], ['10.00', '1.50', '1.25'], 2],
  [
    'a time that becomes more precise',
    [time('local-timestamp-millis', 1), time('local-timestamp-micros', 1)],
    ['1970-01-01 00:00:00.001', '1970-01-01 00:00:00.000001'],
    1
  ]
])('DuckDB reads the exact values from files with %s', async (_, contents, values, leadFiles) => {
  const directory = await write(contents)
  for (const options of ['', ', union_by_name = true'])
    expect(await query(`SELECT a::text FROM read_parquet('${directory}/**/*.parquet'${options})`)).toEqual(values)
  expect(filesBelow(directory)).toHaveLength(contents.length + leadFiles)
})

test('a nested column that widens is exact in DuckDB and pyarrow, beside the columns of the directories', async () => {
  const contents = [decimal(1, '1.5'), decimal(2, '1.25')].map(({ valueSchema, value }, day) => ({
    valueSchema: struct('after', valueSchema!),
    value: [value],
    timestamp: Date.UTC(2026, 0, 10 + day)
  }))
  const directory = await write([...contents, { key: 'gone', value: null }], { 'partition.by': 'day' })
  const sql = `SELECT day::int, after.a::double FROM '${directory}/**/*.parquet'`
  expect(await query(sql)).toEqual([10, 1.5, 11, 1.25])
  expect(await query(`SELECT key FROM read_parquet('${directory}/orders/_tombstones/*')`)).toEqual(['gone'])
  const script = `import sys, pyarrow.parquet as p
for row in p.read_table(sys.argv[1]).to_pylist(): print(row['day'], row['after']['a'])`
  const { stdout } = await promisify(execFile)(python, ['-c', script, join(directory, 'orders')])
  expect(stdout).toBe('10 1.50\n11 1.25\n')
})

test('CSV files keep the columns of the earlier files, in their order', async () => {
  const directory = await write(json('{"zip":"01234","n":1}', '{"n":2,"zip":"+41"}', '{"n":3}'), { format: 'csv' })
  expect(await query(`SELECT content FROM read_text('${directory}/**/*.csv')`)).toEqual(
    ['01234,1', '+41,2', ',3'].map((row) => `zip,n\r\n${row}\r\n`)
  )
})
