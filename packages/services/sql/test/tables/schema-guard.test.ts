import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { framePayload, type SchemaType } from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'
import { compileCodec } from '@gregor/schemas/engine'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { columnsOf } from '../../src/tables/columns.ts'
import { inferColumns } from '../../src/tables/infer.ts'
import { messagesOf, withMessage, withoutParts } from '../../src/tables/messages.ts'
import { widerType, withFieldType } from '../../src/tables/schema-changes.ts'
import { viewOf, withOffsets } from './query-rig.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const valueOf = <Value>(result: { ok: true; value: Value } | { ok: false }) => (result as { value: Value }).value
const source = (type: SchemaType, text: unknown): SchemaSource => ({
  type,
  text: typeof text === 'string' ? text : JSON.stringify(text),
  references: []
})
const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields })
const avro = (...fields: object[]) => source('AVRO', record('Order', ...fields))
const proto = (text: string) => source('PROTOBUF', `syntax = "proto3"; ${text}`)

type Version = [schema: SchemaSource, value: object, message?: string]

/** Creates a view when the registry has the `known` versions, and then gives it one record of each version. */
async function run(select: string, known: Version[], ...later: Version[]) {
  const versions = [...known, ...later]
  const [newest] = known.at(-1)!
  const codec = valueOf(compileCodec(newest))
  const types = newest.type === 'PROTOBUF' ? withoutParts(messagesOf(codec)) : [valueOf(codec.schemaOf())]
  const columns = types
    .map((type) => columnsOf([type], newest.type === 'JSON' ? undefined : 'registry'))
    .reduce((table, other) => withMessage(table, other))
  const names = types.flatMap(({ name }) => name ?? [])
  const knownSchemas = { select, ends: [], tags: known.map((_, index) => index + 1), names, lacking: [] }
  const view = await viewOf(
    db,
    { topic: 't', isCompacted: false, ...columns, knownSchemas },
    select,
    versions.map(([schema]) => schema)
  )
  const values = versions.map(([schema, value, message], index) => ({
    value: framePayload(index + 1, valueOf(valueOf(compileCodec(schema)).encode(JSON.stringify(value), { message })))
  }))
  await view.step(withOffsets(values))
  return { ...view.rows()[0], rejected: view.rejected }
}

const SUM = 'SELECT sum(cents) AS total FROM t'

describe('in the registry', () => {
  const id = { name: 'id', type: 'int' }
  const cents = { name: 'cents', type: 'long', default: 7 }
  const first: Version = [avro(id, cents), { id: 1, cents: 100 }]

  test('a record that is older than a column has its default, even if it comes later', async () => {
    expect(await run(SUM, [[avro(id), { id: 1 }], first])).toEqual({ total: 107, rejected: [] })
  })

  test.each<[string, Version, string]>([
    ['dropped', [avro(id), { id: 1 }], 'The schema 2 of the record at offset 1 of t-0 has no field cents'],
    ['renamed', [avro(id, { ...cents, name: 'amount' }), { id: 1, amount: 900 }], 'has no field cents'],
    ['retyped', [avro(id, { name: 'cents', type: 'string' }), { id: 1, cents: 'x' }], 'has the type VARCHAR for cents']
  ])('a column that is %s stops the query', async (_, version, message) => {
    await expect(run(SUM, [first], version)).rejects.toThrow(message)
  })

  test('a field can be renamed with an alias, and a field that the query does not read can go', async () => {
    const renamed = avro({ ...cents, name: 'amount', aliases: ['cents'] })
    expect(await run(SUM, [first], [renamed, { amount: 900 }])).toEqual({ total: 1000, rejected: [] })
  })

  test('only the members of a struct that the query reads must stay', async () => {
    const nested = (...fields: object[]) => avro({ name: 'line', type: record('Line', ...fields) })
    const known: Version = [nested(id, cents), { line: { id: 1, cents: 100 } }]
    const select = 'SELECT sum(line.cents) AS total FROM t'
    const harmless: Version[] = [
      [nested(cents), { line: { cents: 20 } }],
      [nested({ ...id, type: 'string' }, cents), { line: { id: 'x', cents: 3 } }]
    ]
    expect(await run(select, [known], ...harmless)).toEqual({ total: 123, rejected: [] })
    await expect(run(select, [known], [nested(id), { line: { id: 1 } }])).rejects.toThrow('no field line.cents')
  })

  test('a record of another type is rejected', async () => {
    expect(await run(SUM, [first], [source('AVRO', record('Ping', id)), { id: 1 }])).toEqual({
      total: 100,
      rejected: [expect.stringMatching(/^1 unreadable: .* no field cents/)]
    })
  })

  test('a JSON Schema must keep its properties', async () => {
    const schema = (name: string) => source('JSON', { type: 'object', properties: { [name]: { type: 'integer' } } })
    await expect(run(SUM, [[schema('cents'), { cents: 1 }]], [schema('amount'), { amount: 1 }])).rejects.toThrow(
      'no field cents'
    )
  })

  test('each Protobuf message has its own columns, numbers and defaults', async () => {
    const schema = (fields: string) =>
      proto(`message Ping { Host host = 1; } message Host { int64 ip = 1; } message Order { ${fields} }`)
    const known = schema('int64 cents = 1;')
    const renamed = schema('int64 amount = 1;')
    const select = 'SELECT min(cents) AS least, count(cents) AS orders, sum(host.ip) AS ips FROM t'
    const ping = { host: { ip: 5 } }
    expect(
      await run(
        select,
        [
          [known, { cents: 100 }, 'Order'],
          [known, ping]
        ],
        [renamed, { amount: 900 }, 'Order'],
        [renamed, ping]
      )
    ).toEqual({ least: 100, orders: 2, ips: 10, rejected: [] })
    await expect(run(SUM, [[known, ping]], [schema('int64 amount = 2;'), { amount: 9 }, 'Order'])).rejects.toThrow(
      'no field cents'
    )
    await expect(run('SELECT sum(ip) FROM t', [[known, ping]])).rejects.toThrow('ip')
  })
})

describe('with the schema in each record', () => {
  const decimal = (scale: number) => ({
    field: 'amount',
    type: 'bytes',
    name: 'org.apache.kafka.connect.data.Decimal',
    parameters: { scale: `${scale}`, 'connect.decimal.precision': '14' }
  })
  const id = { field: 'id', type: 'int32' }
  function change(after: object, ...fields: object[]) {
    const row = (field: string) => ({ field, type: 'struct', optional: true, fields })
    const schema = {
      type: 'struct',
      optional: false,
      fields: [row('before'), row('after'), { field: 'op', type: 'string' }]
    }
    return { key: JSON.stringify(after), value: JSON.stringify({ schema, payload: { before: null, after, op: 'c' } }) }
  }
  const first = change({ id: 1, amount: 'ZA==' }, id, decimal(2))
  const select = 'SELECT sum(amount) AS total FROM latest(t)'
  const knownSchemas = { select, ends: [2], tags: [], names: [], lacking: [] }
  const table = { topic: 't', isCompacted: false, ...inferColumns([Buffer.from(first.value)]), knownSchemas }

  test('a column may be missing only from the records that were there when the query was created', async () => {
    const records = withOffsets([change({ id: 0 }, id), first, change({ id: 2 }, id)])
    const view = await viewOf(db, table, select)
    await view.step(records.slice(0, 2))
    expect(view.rows()).toEqual([{ total: 1 }])
    await expect(view.step(records.slice(2))).rejects.toThrow('at offset 2 of t-0 has no field amount')
  })

  test('a decimal with more places asks for a wider column', async () => {
    const records = withOffsets([first, change({ id: 2, amount: 'ZQ==' }, id, decimal(4))])
    const path = ['payload', 'after', 'amount']
    await expect((await viewOf(db, table, select)).step(records)).rejects.toThrow(
      'has the type DECIMAL(14,4) for amount'
    )
    const view = await viewOf(db, withFieldType(table, path, widerType('DECIMAL(14,2)', 'DECIMAL(14,4)')!), select)
    await view.step(records)
    expect({ rows: view.rows(), rejected: view.rejected }).toEqual({ rows: [{ total: 1.0101 }], rejected: [] })
  })
})
