import { describe, expect, test } from '@jest/globals'
import avsc from 'avsc'
import {
  decimalBytes,
  framePayload,
  inUtc,
  logicalTypes,
  readPayload,
  RecordError,
  type Schema,
  type SchemaType,
  type StructSchema,
  textDecimalSchema,
  type Value
} from '@gregor/data'
import { checkCompatibility, compileCodec } from '@gregor/schemas/engine'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { columnType } from '../../src/connectors/database/rows/column-types.ts'
import { openTransforms } from '../../src/transforms/open.ts'
import { plainJson } from '../../src/values/plain-json.ts'
import { configWith, converterOf, FakeRegistry } from '../support/conversion.ts'
import { DataGenerator } from '../support/generated-data.ts'

const AVRO = 'io.confluent.connect.avro.AvroConverter'
const PROTOBUF = 'io.confluent.connect.protobuf.ProtobufConverter'
const JSON_SCHEMA = 'io.confluent.connect.json.JsonSchemaConverter'
const rounds = 12 * Number(process.env['CONNECT_ROUNDS'] ?? 1)

const row: StructSchema = {
  type: 'struct',
  name: 'shop.orders.Value',
  optional: true,
  fields: [
    { name: 'id', schema: { type: 'int16', optional: false } },
    { name: 'status', schema: { type: 'string', optional: true, default: 'new' } },
    {
      name: 'total',
      schema: { type: 'bytes', optional: true, name: logicalTypes.decimal, version: 1, parameters: { scale: '2' } }
    }
  ]
}
const envelope: StructSchema = {
  type: 'struct',
  name: 'shop.orders.Envelope',
  optional: false,
  fields: [
    { name: 'before', schema: row },
    { name: 'after', schema: row }
  ]
}
const change: Value = [null, [7, null, decimalBytes('-12.50', 2)!]]

async function roundTrip(name: string, schema: Schema, value: Value, options = {}) {
  const registry = new FakeRegistry()
  const converter = converterOf(name, options, registry)
  const bytes = (await converter.encode('orders', schema, value))!
  const read = await converter.decode('orders', bytes, [])
  return { bytes, read, json: plainJson(read.schema, read.value), source: registry.schemas[0]! }
}

/** Reads a value that the registry's own codec has encoded from JSON. */
async function readWith(converter: string, type: SchemaType, text: string, json: string, message?: string) {
  const registry = new FakeRegistry()
  const id = registry.add(type, text)
  const codec = compileCodec(registry.schemas[0]!)
  const payload = codec.ok ? codec.value.encode(json, { message }) : codec
  if (!payload.ok) throw new Error(payload.error.message)
  const { schema, value } = await converterOf(converter, {}, registry).decode(
    'orders',
    framePayload(id, payload.value),
    []
  )
  return { schema, json: plainJson(schema, value) }
}

describe('generated records', () => {
  test.each(['avro', 'json-schema'])('keep their values through %s', async (name) => {
    const data = new DataGenerator(seededRandom(1))
    for (let round = 0; round < rounds; round++) {
      const schema = data.struct(3)
      const value = data.value(schema)
      const { read, json, bytes, source } = await roundTrip(name, schema, value)
      expect(json).toBe(plainJson(schema, value))
      expect(read.schema?.type).toBe('struct')
      const codec = compileCodec(source)
      const payload = readPayload(source.type, bytes)!
      if (name === 'avro') expect(read.schema).toEqual(schema)
      else expect(codec.ok && codec.value.encode(Buffer.from(payload.bytes).toString())).toMatchObject({ ok: true })
    }
  })

  test('keep their values through protobuf', async () => {
    const data = new DataGenerator(seededRandom(2), { nestsCollections: false })
    const normalized = (json: string): string => json.replaceAll(/\.0*(?=[Z"])|Z(?=")/g, '')
    for (let round = 0; round < rounds; round++) {
      const schema = data.struct(3)
      const value = data.value(schema)
      const { json } = await roundTrip('protobuf', schema, value)
      expect(normalized(json)).toBe(normalized(plainJson(schema, value)))
    }
  })
})

describe.each(['avro', 'protobuf', 'json-schema'])('the converter %s', (name) => {
  test('registers a backward compatible schema after a column was added', async () => {
    const wider = {
      ...row,
      fields: [...row.fields, { name: 'note', schema: { type: 'string', optional: true } } as const]
    }
    const fields = envelope.fields.map((field) => ({ ...field, schema: wider }))
    const first = await roundTrip(name, envelope, change)
    const second = await roundTrip(name, { ...envelope, fields }, [null, null])
    const earlier = [{ version: 1, schema: first.source }]
    expect(checkCompatibility({ level: 'BACKWARD', candidate: second.source, earlier })).toMatchObject({
      value: { messages: [] }
    })
  })

  test('returns the original names of fields', async () => {
    const names = ['order date', 'order_date', 'order_X0020_date', 'a_X0041 ', 'größe', '2nd', '😀', 'a.b', '__proto__']
    const fields = names.map((field) => ({ name: field, schema: { type: 'int32', optional: true } as const }))
    const inner = { ...row, name: 'my-db.2024.order items', fields }
    const schema = { ...envelope, fields: [{ name: 'the row', schema: inner }] }
    const value = [names.map((_, index) => index)]
    expect((await roundTrip(name, schema, value)).json).toBe(plainJson(schema, value))
  })

  test('keeps a null in a field that has a default', async () => {
    expect((await roundTrip(name, envelope, change)).json).toContain('"status":null')
  })
})

describe.each([
  ['Timestamp', 'int64', 'local-timestamp-millis', 'timestamp'],
  ['MicroTimestamp', 'int64', 'local-timestamp-micros', 'timestamp'],
  ['NanoTimestamp', 'int64', 'local-timestamp-nanos', 'timestamp'],
  ['MicroTimestamp', 'int64', 'timestamp-micros', 'timestamptz'],
  ['NanoTimestamp', 'int64', 'timestamp-nanos', 'timestamptz'],
  ['Date', 'int32', 'date', 'date'],
  ['Time', 'int32', 'time-millis', 'time'],
  ['MicroTime', 'int64', 'time-micros', 'time']
] as const)("Debezium's %s, stored as %s, with the Avro logical type %s", (name, type, logicalType, column) => {
  const zone = column === 'timestamptz' && { parameters: inUtc }
  const at: Schema = { type, optional: true, name: `io.debezium.time.${name}`, ...zone }
  const schema = { ...envelope, fields: [{ name: 'at', schema: at }] }

  test.each(['avro', 'protobuf'])('keeps its type through %s', async (converter) => {
    expect(((await roundTrip(converter, schema, [1])).read.schema as StructSchema).fields).toEqual(schema.fields)
  })

  test('has its Avro logical type only if the converter is selected by its short name', async () => {
    expect((await roundTrip('avro', schema, [1])).source.text).toContain(`"logicalType":"${logicalType}"`)
    expect((await roundTrip(AVRO, schema, [1])).source.text).not.toContain('logicalType')
  })

  test(`becomes a ${column} column if it has only the Avro logical type`, async () => {
    const text = JSON.stringify({ type: type === 'int32' ? 'int' : 'long', logicalType })
    expect(columnType('postgres', (await readWith('auto', 'AVRO', text, '1')).schema, 1, false)).toBe(column)
  })
})

describe('Avro', () => {
  // The last two amounts are encoded as bytes that look like the strings "09" and "123".
  test.each(['0.00', '-1.23', '123.45', '32240.51'])(
    'preserves the default value %s of a decimal field',
    async (text) => {
      const total = { ...row.fields[2]!.schema, default: decimalBytes(text, 2)! }
      const schema = { ...envelope, fields: [{ name: 'total', schema: total }] }
      const { read, json } = await roundTrip(AVRO, schema, [null], { 'ignore.default.for.nullables': 'false' })
      expect([read.schema, json]).toEqual([schema, `{"total":${text}}`])
    }
  )

  test('reads a decimal without a scale, and a single-branch union that has a default', async () => {
    const fields = [
      { name: 'count', type: { type: 'bytes', logicalType: 'decimal', precision: 9 } },
      { name: 'os', type: ['string'], default: 'unknown' }
    ]
    const text = JSON.stringify({ type: 'record', name: 'Device', fields })
    expect((await readWith(AVRO, 'AVRO', text, '{"count":1000}')).json).toBe('{"count":1000,"os":"unknown"}')
  })

  test('registers a schema in the same form as Confluent, and writes data that avsc can read', async () => {
    const { source, bytes } = await roundTrip(AVRO, envelope, change)
    const total = {
      type: 'bytes',
      scale: 2,
      precision: 64,
      logicalType: 'decimal',
      'connect.version': 1,
      'connect.name': logicalTypes.decimal,
      'connect.parameters': { scale: '2' }
    }
    const fields = [
      { name: 'id', type: { type: 'int', 'connect.type': 'int16' } },
      { name: 'status', type: [{ type: 'string', 'connect.default': 'new' }, 'null'], default: 'new' },
      { name: 'total', type: ['null', total], default: null }
    ]
    expect(JSON.parse(source.text)).toEqual({
      type: 'record',
      name: 'Envelope',
      namespace: 'shop.orders',
      'connect.name': 'shop.orders.Envelope',
      fields: [
        {
          name: 'before',
          type: ['null', { type: 'record', name: 'Value', fields, 'connect.name': 'shop.orders.Value' }],
          default: null
        },
        { name: 'after', type: ['null', 'Value'], default: null }
      ]
    })
    const decoded: unknown = avsc.Type.forSchema(JSON.parse(source.text) as never).fromBuffer(
      Buffer.from(bytes.subarray(5))
    )
    expect(decoded).toEqual({ before: null, after: { id: 7, status: null, total: Buffer.from('fb1e', 'hex') } })
  })

  test('scrubs invalid names if scrub.invalid.names is set, but never gives two fields one name', async () => {
    const schema: Schema = {
      type: 'struct',
      name: 'my-db.2024',
      optional: false,
      fields: [{ name: 'größe', schema: row }]
    }
    const fields = ['a-b', 'a b'].map((name) => ({ name, schema: row }))
    await expect(
      roundTrip('avro', { ...schema, fields }, [null, null], { 'scrub.invalid.names': 'true' })
    ).rejects.toThrow('"a-b" and "a b" would both be named a_b')
    const { source } = await roundTrip('avro', schema, [null], { 'scrub.invalid.names': 'true' })
    expect(JSON.parse(source.text)).toMatchObject({
      name: 'x2024',
      namespace: 'my_db',
      fields: [{ name: 'gr_C3_B6_C3_9Fe' }]
    })
  })

  const event = JSON.stringify({
    type: 'record',
    name: 'Event',
    fields: [
      { name: 'kind', type: { type: 'enum', name: 'Kind', symbols: ['A', 'B'] } },
      { name: 'at', type: { type: 'long', logicalType: 'timestamp-micros' } },
      { name: 'either', type: ['null', 'int', 'string'] },
      { name: 'hash', type: { type: 'fixed', name: 'Hash', size: 2 } }
    ]
  })

  test.each([
    [AVRO, '1000001'],
    ['auto', '"1970-01-01T00:00:01.000001Z"']
  ])('reads enums, unions and microseconds with %s', async (name, at) => {
    const { json } = await readWith(name, 'AVRO', event, '{"kind":"B","at":1000001,"either":"x","hash":"YWI="}')
    expect(json).toBe(`{"kind":"B","at":${at},"either":{"int":null,"string":"x"},"hash":"YWI="}`)
  })

  test('decodes a recursive type as a schemaless value', async () => {
    const text =
      '{"type":"record","name":"Node","fields":[{"name":"n","type":"long"},{"name":"next","type":["null","Node"]}]}'
    const json = '{"n":9007199254740993,"next":{"n":2,"next":null}}'
    expect(await readWith('avro', 'AVRO', text, json)).toEqual({ schema: null, json })
  })

  test('writes top-level bytes without a length', async () => {
    const { bytes, json } = await roundTrip(AVRO, { type: 'bytes', optional: false }, Buffer.from('abc'))
    expect([Buffer.from(bytes).toString('hex'), json]).toEqual(['0000000001616263', '"YWJj"'])
  })
})

describe('Protobuf', () => {
  const text = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
    import "confluent/type/decimal.proto";
    message Other {}
    message Event { enum Kind { A = 0; B = 1; }
      Kind kind = 1; optional int32 order_count = 2; oneof target { string mail = 3; int64 phone = 4; }
      google.protobuf.Timestamp at = 5; map<int64, string> names = 6; uint64 big = 7;
      google.protobuf.StringValue note = 8; confluent.type.Decimal price = 9; }`
  const json =
    '{"phone":0,"at":"2024-01-01T00:00:00.123456789Z","names":{"-9007199254740993":"x"},"note":"","price":{"value":"BA==","scale":3}'

  test('keeps nanoseconds and unsigned integers if the converter is selected by its short name', async () => {
    expect((await readWith('auto', 'PROTOBUF', text, `${json},"big":"18446744073709551615"}`, 'Event')).json).toBe(
      '{"kind":"A","order_count":null,"mail":null,"phone":0,"at":"2024-01-01T00:00:00.123456789Z","names":{"-9007199254740993":"x"},"big":18446744073709551615,"note":"","price":0.004}'
    )
  })

  test('maps oneofs and wrappers as Confluent does if the converter is selected by its class name', async () => {
    await expect(readWith(PROTOBUF, 'PROTOBUF', text, `${json}}`, 'Event')).rejects.toThrow('finer than milliseconds')
    expect((await readWith(PROTOBUF, 'PROTOBUF', text, `${json.replace('456789', '')}}`, 'Event')).json).toBe(
      '{"target_0":{"mail":null,"phone":0},"kind":"A","order_count":null,"at":"2024-01-01T00:00:00.123Z","names":{"-9007199254740993":"x"},"big":0,"note":{"value":""},"price":0.004}'
    )
  })

  test.each([PROTOBUF, 'protobuf'])('%s tells null from zero and from an empty array', async (name) => {
    const number: Schema = { type: 'int32', optional: true }
    const list: Schema = { type: 'array', optional: true, items: number }
    const fields = [number, number, list, list].map((schema, at) => ({ name: `f${at}`, schema }))
    const { json: read } = await roundTrip(name, { ...envelope, fields }, [null, 0, null, []])
    expect(read).toBe('{"f0":null,"f1":0,"f2":null,"f3":[]}')
  })

  test('keeps the parameters of a field if the converter is selected by its short name', async () => {
    const price = textDecimalSchema({ precision: 10, scale: 2 }, true)
    const { read } = await roundTrip('protobuf', { ...envelope, fields: [{ name: 'price', schema: price }] }, ['1.50'])
    expect((read.schema as StructSchema).fields).toEqual([{ name: 'price', schema: price }])
  })

  test('a deserialized envelope can be unwrapped even though its name has no package', async () => {
    const { read } = await roundTrip('protobuf', envelope, change)
    const unwrap = openTransforms(configWith({ transforms: 't', 'transforms.t.type': 'ExtractNewRecordState' }))
    const state = unwrap({ topic: 'a', keySchema: null, key: null, valueSchema: read.schema, value: read.value })!
    expect(plainJson(state.valueSchema, state.value)).toBe('{"id":7,"status":null,"total":-12.50}')
  })

  test('defines a shared struct only once, and keeps the scale of a decimal', async () => {
    const { source, json: read } = await roundTrip(PROTOBUF, envelope, change)
    expect(source.text.match(/message \w+/g)).toEqual(['message Envelope', 'message Value'])
    expect(read).toBe('{"before":null,"after":{"id":7,"status":null,"total":-12.50}}')
  })

  test.each(['protobuf', PROTOBUF])('a Debezium date written by %s is read back as a date', async (name) => {
    const day: Schema = { type: 'int32', optional: true, name: 'io.debezium.time.Date' }
    const schema = { ...envelope, fields: [{ name: 'day', schema: day }] }
    expect((await roundTrip(name, schema, [19_724])).json).toBe('{"day":"2024-01-02"}')
  })

  test.each(['protobuf', PROTOBUF])('%s keeps the number of a field, and gives it to no other', async (name) => {
    const registry = new FakeRegistry()
    const typeOf = (type: string) =>
      ({
        optional: true,
        ...(type.includes('Time') ? { type: 'int64', name: `io.debezium.time.${type}` } : { type })
      }) as Schema
    /** Returns the row's numbers, and the record as a consumer with the classes of the first version reads it. */
    async function write(columns: Record<string, string>, after: Value[]) {
      const own = {
        ...row,
        fields: Object.entries(columns).map(([key, type]) => ({ name: key, schema: typeOf(type) }))
      }
      const schema = { ...envelope, fields: envelope.fields.map((field) => ({ ...field, schema: own })) }
      const converter = converterOf(name, {}, registry)
      const bytes = (await converter.encode('orders', schema, [null, after]))!
      const old = await converter.decode('orders', framePayload(1, readPayload('PROTOBUF', bytes)!), [])
      const numbers = registry.schemas.at(-1)!.text.match(/\b\w = \d+/g)!
      return [numbers.join(), (old.value as Value[])[1]]
    }
    await write({ a: 'int32', b: 'string', c: 'string', t: 'Timestamp' }, [1, 'b', 'c', 4])
    expect(await write({ a: 'int64', c: 'string' }, [1, 'c'])).toEqual(['a = 5,c = 3', [null, null, 'c', null]])
    expect(await write({ d: 'string', c: 'float64', t: 'MicroTimestamp' }, ['d', 0.5, 4000])).toEqual([
      'd = 6,c = 7,t = 8',
      [null, null, null, null]
    ])
    await write({ a: 'int32', b: 'string', c: 'string', t: 'Timestamp' }, [1, 'b', 'c', 4])
    expect(registry.schemas.at(-1)).toEqual(registry.schemas[0])
  })

  test('writes a primitive in a wrapper message', async () => {
    expect((await roundTrip(PROTOBUF, { type: 'string', optional: false }, 'line')).json).toBe('"line"')
  })
})

describe('JSON Schema', () => {
  const text = JSON.stringify({
    type: 'object',
    properties: { id: { $ref: '#/$defs/id' }, total: { type: ['number', 'null'] } },
    required: ['id'],
    $defs: { id: { type: 'integer' } }
  })

  test('reads declared properties as a struct', async () => {
    expect(await readWith(JSON_SCHEMA, 'JSON', text, '{"id":9007199254740993}')).toMatchObject({
      schema: {
        fields: [{ schema: { type: 'int64', optional: false } }, { schema: { type: 'float64', optional: true } }]
      },
      json: '{"id":9007199254740993,"total":null}'
    })
  })

  test.each(['{"id":1,"extra":true}', '{"id":1,"total":0.12345678901234567890123}'])(
    'reads %s without a schema, so that nothing is lost',
    async (json) => {
      expect(await readWith('auto', 'JSON', text, json)).toEqual({ schema: null, json })
    }
  )
})

describe('the registry', () => {
  test('is queried once per schema and topic', async () => {
    const registry = new FakeRegistry()
    const converter = converterOf('avro', {}, registry)
    const bytes = (await converter.encode('orders', envelope, change))!
    const first = await converter.decode('orders', bytes, [])
    expect(converter.encode('orders', envelope, change)).toEqual(bytes)
    expect(converter.decode('orders', bytes, [])).toEqual(first)
    expect(registry.callCount).toBe(2)
  })

  test.each([
    ['TopicNameStrategy', 'orders-value'],
    ['RecordNameStrategy', 'shop.orders.Envelope'],
    ['TopicRecordNameStrategy', 'orders-shop.orders.Envelope']
  ])('receives the schema under the subject that %s chooses', async (strategy, subject) => {
    const registry = new FakeRegistry()
    const options = { 'value.subject.name.strategy': `io.confluent.kafka.serializers.subject.${strategy}` }
    await converterOf('avro', options, registry).encode('orders', envelope, change)
    expect(registry.subjects).toEqual([subject])
  })

  test.each(['avro', 'auto'])('may be unavailable without causing a RecordError in the %s converter', async (name) => {
    const registry = new FakeRegistry()
    const bytes = (await converterOf('avro', {}, registry).encode('orders', envelope, change))!
    const converter = converterOf(name, {}, registry)
    registry.isDown = true
    await expect(converter.decode('orders', bytes, [])).rejects.not.toBeInstanceOf(RecordError)
    registry.isDown = false
    expect((await converter.decode('orders', bytes, [])).value).toEqual(change)
  })

  test('is queried with the schema id from a header', async () => {
    const registry = new FakeRegistry()
    const bytes = (await converterOf('avro', {}, registry).encode('orders', envelope, change))!
    const headers = [{ key: '__value_schema_id', value: bytes.subarray(0, 5) }]
    expect((await converterOf('auto', {}, registry).decode('orders', bytes.subarray(5), headers)).value).toEqual(change)
  })

  test.each(['avro', 'protobuf', 'json-schema'])(
    'converter %s fails only with a RecordError if the data is damaged',
    async (name) => {
      const random = seededRandom(3)
      const data = new DataGenerator(random, { nestsCollections: false })
      const converter = converterOf(name)
      const errors = new Set<string>()
      for (let round = 0; round < rounds / 4; round++) {
        const schema = data.struct(3)
        const bytes = (await converter.encode('orders', schema, data.value(schema)))!
        for (let attempt = 0; attempt < 10; attempt++) {
          const damaged = Buffer.from(bytes.subarray(0, bytes.length - random.int(2)))
          damaged[random.int(damaged.length)] = random.int(256)
          await (async () => converter.decode('orders', damaged, []))().catch((error: Error) =>
            errors.add(error instanceof RecordError ? error.name : error.stack!)
          )
        }
      }
      expect([...errors]).toEqual(['RecordError'])
    }
  )
})
