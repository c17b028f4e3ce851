import { afterAll, beforeAll, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { framePayload } from '@gregor/data'
import { compileCodec } from '@gregor/schemas/engine'
import { emptyTable } from '../../src/continuous/run/tables.ts'
import { jsonObjectOf } from '../../src/engine/row-json.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { createCounter, lastRowsOf, unknownValuesWarning } from '../../src/query/last-rows.ts'
import { hiddenColumnsOf } from '../../src/tables/change-events.ts'
import { columnsOf } from '../../src/tables/columns.ts'
import { inferColumns } from '../../src/tables/infer.ts'
import { latestOf } from '../../src/tables/latest.ts'
import { RecordLoader } from '../../src/tables/loader.ts'
import { metadataColumns, type TableDefinition } from '../../src/tables/table.ts'
import { contextOf, sliceOf, type Stored, viewOf, withOffsets, type Written } from './query-rig.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

type Schemas = Parameters<typeof contextOf>[0]

const PLACEHOLDER = '__debezium_unavailable_value'
const event = (op: string, after: object | null, lsn = 0) => ({ before: null, after, source: { lsn }, op, ts_ms: 5 })
const change = (key: string | null, ...parts: Parameters<typeof event>) => ({
  key,
  value: JSON.stringify(event(...parts))
})
const inferred = (...values: string[]): TableDefinition => ({
  topic: 't',
  isCompacted: false,
  ...inferColumns(values.map((value) => Buffer.from(value)))
})

async function queried(found: TableDefinition, list: string, records: readonly Stored[], schemas?: Schemas) {
  const table = latestOf(found)
  const columns = [...table.columns, ...metadataColumns, ...hiddenColumnsOf(table)]
  await db.run(`${emptyTable('records', columns)}; ${createCounter('records')}`)
  await new RecordLoader(contextOf(schemas), db, { table, into: 'records', columns }).load(records.map(sliceOf))
  const names = [...table.columns.map(({ name }) => name), '_key']
  const select = `SELECT ${list} FROM ${lastRowsOf('records', table, names)} ORDER BY _key`
  const rows = await db.rows<[string]>(`SELECT ${jsonObjectOf(await db.columnsOf(select))} FROM (${select})`)
  const warning = await unknownValuesWarning(db, 'records', 't')
  return { rows: rows.map(([row]) => JSON.parse(row) as unknown), warning }
}

/** Expects the rows from a one-time query, and from a view that gets one record in each step. */
async function expectRows(table: TableDefinition, list: string, written: Written[], rows: object[], schemas?: Schemas) {
  const records = withOffsets(written)
  expect(await queried(table, list, records, schemas)).toEqual({ rows, warning: undefined })
  const view = await viewOf(db, table, `SELECT ${list} FROM latest(t)`, schemas)
  for (const record of records) await view.step([record])
  expect({ rows: view.rows(), rejected: view.rejected }).toEqual({ rows, rejected: [] })
}

test('a key falls back to another partition if its next record has an older timestamp', async () => {
  const at = (partition: number, timestamp: number, v: string) => ({
    key: 'k',
    value: `{"v":"${v}"}`,
    partition,
    timestamp
  })
  await expectRows(inferred('{"v":"A"}'), 'v', [at(0, 5, 'A'), at(1, 7, 'B'), at(1, 1, 'C')], [{ v: 'A' }])
})

test('a record that waits behind another partition keeps its exact values', async () => {
  const texts = ['NULL', '', ' a ', `'"\\,:{}[]`, '\\', '\n\u0000', null]
  const row = {
    texts,
    doc: { texts },
    raw: 'AFwn/w==',
    ratio: 0.1 + 0.2,
    pairs: { "a'=,": 'NULL' },
    at: '2026-01-31T12:00:00.000001Z'
  }
  const types = {
    texts: 'VARCHAR[]',
    doc: 'JSON',
    raw: 'BLOB',
    ratio: 'DOUBLE',
    pairs: 'MAP(VARCHAR, VARCHAR)',
    at: 'TIMESTAMP'
  }
  const columns = Object.entries(types).map(([name, type]) => ({ name, type }))
  const records = [
    { key: 'k', value: JSON.stringify(row), partition: 0, timestamp: 5 },
    ...[7, 1].map((timestamp) => ({ key: 'k', value: '{}', partition: 1, timestamp }))
  ]
  await expectRows({ topic: 't', isCompacted: true, columns }, 'texts, doc, raw, ratio, pairs, "at"', records, [row])
})

test('an update keeps the large values that it leaves out, in every form of the placeholder', async () => {
  const bytes = Buffer.from(PLACEHOLDER)
  const row = { n: 0, text: 'a', raw: 'YQ==', texts: ['a'], numbers: [1], doc: { a: 1 }, map: '{}', none: null }
  const leftOut = {
    n: 1,
    text: PLACEHOLDER,
    raw: bytes.toString('base64'),
    texts: [PLACEHOLDER],
    numbers: [...bytes],
    doc: PLACEHOLDER,
    map: JSON.stringify({ [PLACEHOLDER]: PLACEHOLDER }),
    none: PLACEHOLDER
  }
  const indented = { key: 'k', value: JSON.stringify(event('u', { ...leftOut, n: 2 }), null, 4) }
  const records = [change('k', 'c', row), change('k', 'u', leftOut), indented]
  await expectRows(inferred(records[0]!.value), Object.keys(row).join(), records, [{ ...row, n: 2 }])
})

test('a value that the source marks as literal is no placeholder', async () => {
  const headers = [{ key: '__gregor.literal', value: Buffer.from('["real"]') }]
  const both = { real: PLACEHOLDER, large: PLACEHOLDER }
  const records = [
    change('k', 'c', { real: 'a', large: 'b' }),
    { ...change('k', 'u', both), headers },
    change('k', 'u', both),
    { ...change('l', 'c', { ...both, large: 'c' }), headers }
  ]
  await expectRows(inferred(records[0]!.value), 'real, large', records, [
    { real: PLACEHOLDER, large: 'b' },
    { real: PLACEHOLDER, large: 'c' }
  ])
})

test('the header names a literal value by the name that its field had before it was escaped', async () => {
  const headers = [{ key: '__gregor.literal', value: Buffer.from('["a b"]') }]
  const record = { ...change('k', 'c', { a_X0020_b: PLACEHOLDER }), headers }
  await expectRows(inferred(record.value), 'a_X0020_b', [record], [{ a_X0020_b: PLACEHOLDER }])
})

test('placeholders, deletes and truncations work in Avro and with a Kafka Connect schema', async () => {
  const events = [
    ['a', event('c', { n: 0, body: 'YQ==' })],
    [null, event('t', null)],
    ['b', event('c', { n: 0, body: 'Yg==' })],
    ['c', event('c', { n: 0, body: 'Yw==' })],
    ['b', event('u', { n: 1, body: Buffer.from(PLACEHOLDER).toString('base64') })],
    ['c', event('d', null)]
  ] as const
  const rows = [{ n: 1, body: 'Yg==' }]
  const record = (name: string, fields: object) => ({
    type: 'record',
    name,
    fields: Object.entries(fields).map(([name, type]) => ({ name, type: type as unknown }))
  })
  const envelope = record('E', {
    before: ['null', record('V', { n: 'int', body: 'bytes' })],
    after: ['null', 'V'],
    source: record('S', { lsn: 'long' }),
    op: 'string',
    ts_ms: 'long'
  })
  const source = { type: 'AVRO', text: JSON.stringify(envelope), references: [] } as const
  const valueOf = <Value>(result: { ok: true; value: Value } | { ok: false }) => (result as { value: Value }).value
  const codec = valueOf(compileCodec(source))
  const avro = events.map(([key, value]) => ({
    key,
    value: framePayload(1, valueOf(codec.encode(JSON.stringify(value), {})))
  }))
  const table = { topic: 't', isCompacted: false, ...columnsOf([valueOf(codec.schemaOf())], 'registry') }
  await expectRows(table, 'n, body', avro, rows, [source])

  const value = {
    type: 'struct',
    optional: true,
    fields: [
      { field: 'n', type: 'int32' },
      { field: 'body', type: 'bytes' }
    ]
  }
  const fields = [
    { ...value, field: 'before' },
    { ...value, field: 'after' },
    { field: 'op', type: 'string' }
  ]
  const schema = { type: 'struct', optional: false, fields }
  const connect = events.map(([key, { after, op }]) => ({
    key,
    value: JSON.stringify({ schema, payload: { before: null, after, op } })
  }))
  await expectRows(inferred(connect[0]!.value), 'n, body', connect, rows)
})

test('a value that no record has is NULL and is reported, but only if the query reads it', async () => {
  const records = withOffsets([
    change('k', 'c', { n: 0, body: 'of the deleted row' }),
    change('k', 'd', null),
    change('k', 'c', { n: 1, body: PLACEHOLDER })
  ])
  const table = inferred(records[0]!.value as string)
  const rows = [{ n: 1, body: null }]
  expect(await queried(table, 'n, body', records)).toEqual({
    rows,
    warning: expect.stringContaining('REPLICA IDENTITY FULL')
  })
  expect(await queried(table, 'n', records)).toEqual({ rows: [{ n: 1 }], warning: undefined })
  const view = await viewOf(db, table, 'SELECT n, body FROM latest(t)')
  await view.step(records)
  expect(view.rows()).toEqual(rows)
  expect(view.rejected).toEqual([expect.stringMatching(/^2 incomplete: .* NULL for body,/)])
})

test.each([[{ id: 1 }], [null]])('a topic that has only delete events with the row %j is empty', async (before) => {
  const value = JSON.stringify({ ...event('d', null), before })
  await expectRows(inferred(value), '_key', [{ key: 'k', value }], [])
})

test('a view and a query equal the table, in whichever order the partitions are read', async () => {
  const statement = fc.record({
    kind: fc.constantFrom('write', 'write', 'write', 'touch', 'touch', 'delete', 'truncate', 'move'),
    id: fc.nat(2),
    partition: fc.nat(2)
  })
  const table = inferred(change('0', 'c', { n: 0, body: 'a' }).value)
  const reads = fc.array(fc.tuple(fc.nat(2), fc.integer({ min: 1, max: 4 })), { maxLength: 5 })
  const property = fc.asyncProperty(
    fc.array(statement, { minLength: 8, maxLength: 25 }),
    reads,
    async (statements, order) => {
      const rows = new Map<number, { n: number; body: string }>()
      const homes = [0, 1, 2]
      const written: Written[] = []
      for (const [n, { kind, id, partition }] of statements.entries()) {
        const write = (op: string, after: object | null) =>
          written.push({ ...change(`${id}`, op, after, n), partition: homes[id]!, timestamp: n })
        const old = rows.get(id)
        if (kind === 'move') homes[id] = partition
        else if (kind === 'truncate') {
          rows.clear()
          written.push({ ...change(null, 't', null, n), partition, timestamp: n })
        } else if (kind === 'delete') {
          if (rows.delete(id)) write('d', null)
        } else {
          const isLeftOut = kind === 'touch' && old !== undefined
          rows.set(id, { n, body: isLeftOut ? old.body : `body ${n}` })
          write(old ? 'u' : 'c', { n, body: isLeftOut ? PLACEHOLDER : `body ${n}` })
        }
        // As when partitions are added, a key does not return to a partition that it has left.
        if (kind === 'move' && written.some((record) => record.key === `${id}` && record.partition === partition))
          homes[id] = written.findLast(({ key }) => key === `${id}`)!.partition!
      }
      const records = withOffsets(written)
      const expected = [...rows].sort(([a], [b]) => a - b).map(([, row]) => row)
      expect(await queried(table, 'n, body', records)).toEqual({ rows: expected, warning: undefined })
      const view = await viewOf(db, table, 'SELECT n, body FROM latest(t)')
      const unread = [0, 1, 2].map((partition) => records.filter((record) => record.partition === partition))
      for (const [partition, count] of order) await view.step(unread[partition]!.splice(0, count))
      await view.step(unread.flat())
      expect(view.rows()).toEqual(expected)
    }
  )
  await fc.assert(property, { numRuns: 10 })
})
