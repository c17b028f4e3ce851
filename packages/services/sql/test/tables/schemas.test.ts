import { afterAll, beforeAll, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { framePayload, type SchemaType } from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'
import { compileCodec } from '@gregor/schemas/engine'
import { jsonObjectOf } from '../../src/engine/row-json.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { columnsOf, declaredColumns } from '../../src/tables/columns.ts'
import { load, loaderOf, parsed } from './load.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const source = (type: SchemaType, schema: unknown): SchemaSource => ({
  type,
  text: typeof schema === 'string' ? schema : JSON.stringify(schema),
  references: []
})
const record = (fields: Record<string, unknown>, ...others: unknown[]) =>
  source('AVRO', {
    type: 'record',
    name: 'R',
    fields: [...Object.entries(fields).map(([name, type]) => ({ name, type })), ...others]
  })

function valueOf<Value>(outcome: { ok: true; value: Value } | { ok: false; error: { message: string } }): Value {
  if (!outcome.ok) throw new Error(outcome.error.message)
  return outcome.value
}

const tableOf = (schema: SchemaSource) =>
  columnsOf([valueOf(valueOf(compileCodec(schema)).schemaOf())], schema.type === 'JSON' ? undefined : 'registry')

const framed = (id: number, schema: SchemaSource, json: string, message?: string): Buffer =>
  framePayload(id, valueOf(valueOf(compileCodec(schema)).encode(json, { message })))

/** Writes one record with each schema, and reads them with the columns of the last schema. */
async function read(...versions: [SchemaSource, string, message?: string][]) {
  const schemas = versions.map(([schema]) => schema)
  const table = tableOf(schemas.at(-1)!)
  const values = versions.map((version, index) => framed(index + 1, ...version))
  return {
    types: table.columns.map(({ name, type }) => `${name} ${type}`),
    rows: await load(db, table, values, { schemas })
  }
}

test('Avro logical types, unions and recursive records', async () => {
  const schema = record({
    id: 'long',
    at: ['null', { type: 'long', logicalType: 'timestamp-micros' }],
    day: { type: 'int', logicalType: 'date' },
    time: { type: 'int', logicalType: 'time-millis' },
    price: { type: 'bytes', logicalType: 'decimal', precision: 20, scale: 2 },
    raw: 'bytes',
    tags: { type: 'map', values: { type: 'array', items: 'float' } },
    either: ['int', 'string'],
    parent: ['null', 'R']
  })
  const json =
    '{"id":9007199254740993,"at":-1,"day":1,"time":1500,"price":123456789012345678.91,"raw":"/w==","tags":{"a":[0.1]},"either":"x","parent":null}'
  expect(await read([schema, json])).toEqual({
    types: [
      'id BIGINT',
      'at TIMESTAMP',
      'day DATE',
      'time TIME',
      'price DECIMAL(20,2)',
      'raw BLOB',
      'tags MAP(VARCHAR, FLOAT[])',
      'either JSON',
      'parent JSON'
    ],
    rows: [
      '{"id":9007199254740993,"at":"1969-12-31T23:59:59.999999Z","day":"1970-01-02","time":"00:00:01.5","price":123456789012345678.91,"raw":"/w==","tags":{"a":[0.1]},"either":"x","parent":null,"_error":null}'
    ]
  })
})

test('an older Avro record gets defaults, aliases and promoted types, and keeps its own time unit', async () => {
  const time = (unit: string) => ({ type: 'long', logicalType: `timestamp-${unit}` })
  const old = record({ at: time('millis'), count: 'int', title: 'string', dropped: 'int' })
  const added = [
    { name: 'name', aliases: ['title'], type: 'string' },
    { name: 'since', type: time('millis'), default: 2000 }
  ]
  const { rows } = await read(
    [old, '{"at":1000,"count":1,"title":"a","dropped":0}'],
    [record({ at: time('micros'), count: 'double' }, ...added), '{"at":1000,"count":1.5,"name":"b","since":0}']
  )
  expect(parsed(rows)).toEqual([
    { at: '1970-01-01T00:00:01Z', count: 1, name: 'a', since: '1970-01-01T00:00:02Z', _error: null },
    { at: '1970-01-01T00:00:00.001Z', count: 1.5, name: 'b', since: '1970-01-01T00:00:00Z', _error: null }
  ])
})

test('an older Avro record keeps its values if a string became bytes, or a long gained a logical type', async () => {
  const { rows } = await read(
    [
      record({ body: 'string', at: 'long', ratio: 'long' }),
      '{"body":"paid","at":1700000000000,"ratio":9007199254740993}'
    ],
    [
      record({ body: 'bytes', at: { type: 'long', logicalType: 'timestamp-millis' }, ratio: 'double' }),
      '{"body":"cGFpZA==","at":1700000000000,"ratio":9007199254740992}'
    ]
  )
  const row = { body: btoa('paid'), at: '2023-11-14T22:13:20Z', ratio: 2 ** 53, _error: null }
  expect(parsed(rows)).toEqual([row, row])
})

test('a decimal with another scale keeps its amount, and one that does not fit costs only its field', async () => {
  const schema = (scale: number) =>
    record({ id: 'int', price: { type: 'bytes', logicalType: 'decimal', precision: 9, scale } })
  const { rows } = await read(
    [schema(4), '{"id":1,"price":19.99}'],
    [schema(4), '{"id":2,"price":0.0001}'],
    [schema(2), '{"id":3,"price":1.5}']
  )
  expect(rows).toEqual([
    '{"id":1,"price":19.99,"_error":null}',
    '{"id":2,"price":null,"_error":"price must be DECIMAL(9,2), but is 0.0001"}',
    '{"id":3,"price":1.50,"_error":null}'
  ])
})

test('an Avro timestamp is infinite near the end of its range, and is bad after the year 9999', async () => {
  const schema = record({ at: { type: 'long', logicalType: 'timestamp-millis' } })
  const counts = ['9223372036854775807', '-9223372036854775808', '253402300799999', '253402300800000']
  const { rows } = await read(...counts.map((at): [SchemaSource, string] => [schema, `{"at":${at}}`]))
  expect(parsed(rows)).toEqual([
    { at: 'infinity', _error: null },
    { at: '-infinity', _error: null },
    { at: '9999-12-31T23:59:59.999Z', _error: null },
    { at: null, _error: 'at must be TIMESTAMP, but is "+10000-01-01T00:00:00Z"' }
  ])
})

test('a count of nanoseconds keeps all its digits, over its whole range', async () => {
  const schema = record({
    at: { type: 'long', logicalType: 'timestamp-nanos' },
    time: { type: 'long', 'connect.name': 'io.debezium.time.NanoTime' }
  })
  const { types, rows } = await read(
    [schema, '{"at":1700000000123456789,"time":86399999999999}'],
    [schema, '{"at":-9223372036854775806,"time":1}'],
    [schema, '{"at":9223372036854775807,"time":0}'],
    [schema, '{"at":-9223372036854775808,"time":-1}']
  )
  expect(types).toEqual(['at TIMESTAMP_NS', 'time TIME_NS'])
  expect(parsed(rows)).toEqual([
    { at: '2023-11-14T22:13:20.123456789Z', time: '23:59:59.999999999', _error: null },
    { at: '1677-09-21T00:12:43.145224194Z', time: '00:00:00.000000001', _error: null },
    { at: 'infinity', time: '00:00:00', _error: null },
    { at: '-infinity', time: null, _error: 'time must be TIME_NS, but is "-00:00:00.000000001"' }
  ])
})

test('an Avro time that its column would truncate is a bad record, unless the table drops nanoseconds', async () => {
  const nanos = record({ at: { type: 'long', logicalType: 'timestamp-nanos' } })
  const zoned = record({ at: { type: 'string', 'connect.name': 'io.debezium.time.ZonedTimestamp' } })
  const json = '{"at":"2026-01-01T00:00:00.123456789Z"}'
  const bad = { at: null, _error: 'at must be TIMESTAMP, but is "2026-01-01T00:00:00.123456789Z"' }
  expect(parsed((await read([nanos, json], [zoned, json])).rows)).toEqual([bad, bad])
  const fields = [{ path: ['at'], names: ['at'], guess: 'drops-nanos' }] as const
  const stored = { columns: [{ name: 'at', type: 'TIMESTAMP' }], schemas: 'registry', fields } as const
  expect(parsed(await load(db, stored, [framed(1, nanos, json)], { schemas: [nanos] }))).toEqual([
    { at: '2026-01-01T00:00:00.123456Z', _error: null }
  ])
})

test('a Protobuf Timestamp can have any year, and has its nanoseconds only in `_value`', async () => {
  const schema = source(
    'PROTOBUF',
    'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message M { google.protobuf.Timestamp at = 1; }'
  )
  const texts = ['{"at":"0001-01-01T00:00:00Z"}', '{"at":"9999-12-31T23:59:59.999999999Z"}']
  const values = texts.map((json) => framed(1, schema, json))
  expect(parsed(await load(db, tableOf(schema), values, { schemas: [schema], metadata: ['_value'] }))).toEqual([
    { at: '0001-01-01T00:00:00Z', _value: texts[0] },
    { at: '9999-12-31T23:59:59.999999Z', _value: texts[1] }
  ])
})

test('Protobuf fields are matched by number within one message type, and otherwise by name', async () => {
  const schema = (charge: string) =>
    source('PROTOBUF', `syntax = "proto3"; message Charge { ${charge} } message Refund { int64 id = 2; }`)
  const newest = schema('int32 id = 1; int64 cents = 2; string note = 4;')
  const { rows } = await read(
    [schema('int32 id = 1; int64 amount = 2; string note = 3;'), '{"id":1,"amount":100,"note":"a"}'],
    [newest, '{"id":2}', 'Refund'],
    [newest, '{"id":3,"cents":300}']
  )
  expect(parsed(rows)).toEqual([
    { id: 1, cents: 100, note: 'a', _error: null },
    { id: 2, cents: null, note: null, _error: null },
    { id: 3, cents: 300, note: '', _error: null }
  ])
})

test('a reused Protobuf name does not get the old values, even if the renamed field is not read', async () => {
  const message = (fields: string) => source('PROTOBUF', `syntax = "proto3"; message Charge { ${fields} }`)
  const schemas = [message('int64 amount = 2;'), message('int64 cents = 2; int64 amount = 4;')]
  const values = [framed(1, schemas[0]!, '{"amount":10}'), framed(2, schemas[1]!, '{"cents":40,"amount":1000}')]
  const whole = tableOf(schemas[1]!)
  const table = { ...whole, columns: whole.columns.filter(({ name }) => name === 'amount') }
  expect(parsed(await load(db, table, values, { schemas, metadata: [] }))).toEqual([{ amount: null }, { amount: 1000 }])
})

test('a row has the same text as the decoded record', async () => {
  const decimal = (precision: number) => ({ type: 'bytes', logicalType: 'decimal', precision, scale: 2 })
  const amount = (digits: number) =>
    fc.bigInt(1n - 10n ** BigInt(digits), 10n ** BigInt(digits) - 1n).map((cents) => `${cents}e-2`)
  const integer = (min: bigint, max: bigint) => fc.bigInt(min, max).map(String)
  const text = fc.string({ unit: 'grapheme' }).map((one) => JSON.stringify(one))
  const fields: Record<string, [type: unknown, json: fc.Arbitrary<string>]> = {
    id: ['long', integer(-(2n ** 63n), 2n ** 63n - 1n)],
    price: [decimal(9), amount(9)],
    huge: [decimal(50), amount(50)],
    at: [{ type: 'long', logicalType: 'timestamp-micros' }, integer(-(6n * 10n ** 16n), 25n * 10n ** 16n)],
    day: [{ type: 'int', 'connect.name': 'io.debezium.time.Date' }, integer(-700_000n, 2_900_000n)],
    time: [{ type: 'int', logicalType: 'time-millis' }, integer(0n, 86_400_000n)],
    raw: ['bytes', fc.constantFrom('""', '"/wA="')],
    ratio: ['float', fc.constantFrom('0.1', '-0.0', '"NaN"', '"-Infinity"')],
    state: [{ type: 'enum', name: 'State', symbols: ['NEW', 'PAID'] }, fc.constantFrom('"NEW"', '"PAID"')],
    prices: [{ type: 'map', values: decimal(20) }, fc.tuple(text, amount(20)).map(([key, one]) => `{${key}:${one}}`)],
    either: [
      { type: 'array', items: ['null', 'int', 'long', 'boolean'] },
      fc.constantFrom('[]', '[null,true]', '[{"int":1},{"long":1}]')
    ]
  }
  const schema = record(Object.fromEntries(Object.entries(fields).map(([name, [type]]) => [name, type])))
  const members = Object.entries(fields).map(([name, [, json]]) => json.map((one) => `"${name}":${one}`))
  const codec = valueOf(compileCodec(schema))
  const payloads = fc
    .sample(fc.tuple(...members), { numRuns: 300, seed: 1 })
    .map((row) => valueOf(codec.encode(`{${row.join()}}`)))
  const values = payloads.map((payload) => framePayload(1, payload))
  expect(await load(db, tableOf(schema), values, { schemas: [schema], metadata: [] })).toEqual(
    payloads.map((payload) => valueOf(codec.decode(payload)))
  )
})

test('Protobuf fields have their declared names, and well-known types are single values', async () => {
  const schema = source(
    'PROTOBUF',
    `syntax = "proto3";
    import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
    message Order {
      uint64 order_id = 1; google.protobuf.Timestamp at = 2; google.protobuf.Int64Value limit = 3; State state = 4;
      repeated Item items = 5; map<int32, sint64> counts = 6; optional string note = 7; int64 zero = 8; google.protobuf.Int64Value none = 9;
      enum State { NEW = 0; } message Item { bytes code = 1; }
    }`
  )
  const json =
    '{"orderId":"18446744073709551615","at":"2026-01-01T00:00:00.5Z","limit":"5","state":7,"items":[{"code":"/w=="}],"counts":{"1":"-2"},"none":"0"}'
  expect(await read([schema, json])).toEqual({
    types: [
      'order_id UBIGINT',
      'at TIMESTAMP',
      'limit BIGINT',
      'state VARCHAR',
      'items STRUCT("code" BLOB)[]',
      'counts MAP(VARCHAR, BIGINT)',
      'note VARCHAR',
      'zero BIGINT',
      'none BIGINT'
    ],
    rows: [
      '{"order_id":18446744073709551615,"at":"2026-01-01T00:00:00.5Z","limit":5,"state":"7","items":[{"code":"/w=="}],"counts":{"1":-2},"note":null,"zero":0,"none":0,"_error":null}'
    ]
  })
})

test('JSON Schema formats, references and alternatives', async () => {
  const schema = source('JSON', {
    type: 'object',
    definitions: { point: { properties: { x: { type: 'number' } } } },
    properties: {
      at: { type: 'string', format: 'date-time' },
      n: { oneOf: [{ type: 'null' }, { type: 'integer' }] },
      path: { type: 'array', items: { $ref: '#/definitions/point' } },
      labels: { type: 'object', additionalProperties: { type: 'string' } },
      free: { type: 'object' },
      child: { $ref: '#' }
    }
  })
  const json = '{"at":"2026-01-01T00:00:00Z","n":1,"path":[{"x":0.5}],"labels":{"a":"b"},"free":{"z":1},"child":{}}'
  expect(await read([schema, json])).toEqual({
    types: [
      'at TIMESTAMP',
      'n BIGINT',
      'path STRUCT("x" DOUBLE)[]',
      'labels MAP(VARCHAR, VARCHAR)',
      'free JSON',
      'child JSON'
    ],
    rows: [`${json.slice(0, -1)},"_error":null}`]
  })
})

test('a schema that was missing is looked up again for the next step', async () => {
  const [schema, schemas] = [record({ n: 'int' }), [] as SchemaSource[]]
  const step = loaderOf(db, tableOf(schema), { schemas })
  const values = [framed(1, schema, '{"n":1}')]
  expect(await step(values)).toEqual(['{"n":null,"_error":"the value cannot be decoded: it is not in the registry"}'])
  schemas.push(schema)
  expect(await step(values)).toEqual(['{"n":1,"_error":null}'])
})

test('a schema that is not a record gives a single column named `value`', async () => {
  expect(await read([source('AVRO', '"string"'), '"a"'])).toEqual({
    types: ['value VARCHAR'],
    rows: ['{"value":"a","_error":null}']
  })
})

test('the output of a query can be read back with its declared columns', async () => {
  const select = `SELECT 1::TINYINT a, 1.25 b, 5::HUGEINT c, INTERVAL 1 DAY d, now() e, row(1, 'x') f, map {1: [now()]} g, uuid() h, 'a'::BLOB i, NULL j, {'k': 'nan'::FLOAT} k, 100::DECIMAL(10, 2) l, 0.0001::DECIMAL(9, 8) m,
    make_timestamp_ns(-1) n, '10:00:00.123456789'::TIME_NS o, 'infinity'::TIMESTAMP_NS p, make_timestamp_ns(1) AT TIME ZONE 'UTC' q, DATE '0000-01-01' r`
  const columns = await db.columnsOf(select)
  const rows = (await db.rows<[string]>(`SELECT ${jsonObjectOf(columns)} FROM (${select})`)).flat()
  expect(parsed(await load(db, declaredColumns(columns), rows))).toEqual([{ ...parsed(rows)[0], _error: null }])
})

test('the Avro time 24:00:00 is accepted in both milliseconds and microseconds, and a later time is a bad record', async () => {
  const schema = record({
    ms: { type: 'int', logicalType: 'time-millis' },
    us: { type: 'long', logicalType: 'time-micros' }
  })
  const { rows } = await read([schema, '{"ms":86400000,"us":86400000000}'], [schema, '{"ms":86400001,"us":0}'])
  expect(parsed(rows)).toEqual([
    { ms: '24:00:00', us: '24:00:00', _error: null },
    { ms: null, us: '00:00:00', _error: expect.stringContaining('24:00:00.001') }
  ])
})

test.each([
  ['AVRO', '"string"', ['"plain"', '"a\\"b"', '"C:\\\\x41"', '"a\\nb"', '"é😀"', '""']],
  ['JSON', '{"type":"string"}', ['"\\u00e9\\ud83d\\ude00"', '"a\\/b"']]
] as const)(
  'a string key with a schema of type %s decodes to the same text as it would in a value',
  async (type, schema, texts) => {
    const schemas = [source(type, schema)]
    const codec = valueOf(compileCodec(schemas[0]!))
    const records = texts.map((json) => ({
      key: framePayload(1, type === 'JSON' ? { bytes: Buffer.from(json) } : valueOf(codec.encode(json))),
      value: Buffer.from(`{"id":${json}}`)
    }))
    const table = { columns: [{ name: 'id', type: 'VARCHAR' }], hasKeySchema: true }
    const ids = texts.map((json) => JSON.parse(json) as string)
    expect(parsed(await load(db, table, records, { metadata: ['_key'], schemas }))).toEqual(
      ids.map((id) => ({ id, _key: id }))
    )
  }
)

test('a key that is not the JSON string that its schema requires is kept as text', async () => {
  const keys = ['"a\\q"', '"a\\"', '"a\\n" "b"']
  const records = keys.map((text) => ({ key: framePayload(1, { bytes: Buffer.from(text) }) }))
  const options = { metadata: ['_key'], schemas: [source('JSON', { type: 'string' })] }
  expect(parsed(await load(db, { columns: [], hasKeySchema: true }, records, options))).toEqual(
    keys.map((_key) => ({ _key }))
  )
})
