import { describe, expect, test } from '@jest/globals'
import { jsonOf, logicalOf, resolver, type Schema, type StructSchema } from '@gregor/data'
import { compileCodec } from '../src/engine.ts'
import type { SchemaSource } from '../src/index.ts'
import { avro, codecOf, faultOf, json, proto3, record, standard, valueOf } from './support.ts'

const files = [
  ...['any', 'duration', 'struct', 'timestamp', 'wrappers'].map((name) => `google/protobuf/${name}`),
  'google/type/date',
  'google/type/timeofday',
  'confluent/type/decimal',
  'confluent/meta'
]
const message = (fields: string) =>
  proto3(`${files.map((file) => `import "${file}.proto";`).join('')} message M { ${fields} } enum E { A = 0; }`)
const meta = (key: string, value: string) =>
  `[(confluent.field_meta) = { params: [{ key: "${key}", value: "${value}" }] }]`
const schemaOf = (source: SchemaSource) => valueOf(codecOf(source).schemaOf()) as StructSchema

/** Checks that the standard JSON is shown as `form`, and that `form` gives the same bytes. */
function expectForm(source: SchemaSource, given: string, form: string): void {
  const codec = codecOf(source)
  const payload = valueOf(codec.encode(given, standard))
  const { schema, value } = codec.read(payload)
  expect([valueOf(codec.decode(payload)), jsonOf(schema, value)]).toEqual([form, form])
  expect(valueOf(codec.encode(form))).toEqual(payload)
}

describe('the JSON form', () => {
  const time = (type: string, logicalType: string) => ({ type, logicalType })
  const named = (type: string, name: string) => ({ type, 'connect.name': `io.debezium.time.${name}` })
  const variable = record(
    [
      { name: 'scale', type: 'int' },
      { name: 'value', type: 'bytes' }
    ],
    { name: 'io.debezium.data.VariableScaleDecimal' }
  )

  test.each<[unknown, string, string]>([
    [time('long', 'timestamp-millis'), '1769860800250', '"2026-01-31T12:00:00.25Z"'],
    [time('long', 'local-timestamp-micros'), '-1', '"1969-12-31T23:59:59.999999Z"'],
    [time('long', 'timestamp-micros'), '9223372036825200000', '"infinity"'],
    [time('long', 'timestamp-micros'), '-9223372036832400000', '"-infinity"'],
    [time('long', 'timestamp-nanos'), '9223372036825200000', '"2262-04-11T23:47:16.8252Z"'],
    [time('int', 'date'), '2146033979', '"infinity"'],
    [time('int', 'date'), '-2147472691', '"-infinity"'],
    [time('int', 'date'), '10000000', '"+29349-01-26"'],
    [time('int', 'time-millis'), '86400000', '"24:00:00"'],
    [named('int', 'Date'), '20484', '"2026-01-31"'],
    [named('long', 'NanoTime'), '1', '"00:00:00.000000001"'],
    [variable, '{"scale":3,"value":"\\u0004"}', '0.004'],
    [{ type: 'string', 'connect.parameters': { '__debezium.source.column.type': 'NUMERIC' } }, '"1.50"', '1.50'],
    ['"bytes"', '"\\u00ff"', '"/w=="'],
    [{ type: 'fixed', name: 'F', size: 4 }, '"abcd"', '"YWJjZA=="'],
    [[time('int', 'date'), 'string'], '{"int":0}', '{"int":"1970-01-01"}'],
    [[time('int', 'date'), 'string'], '{"string":"1970-01-01"}', '"1970-01-01"']
  ])('of the Avro type %j shows %s as %s', (type, given, form) => expectForm(avro(type), given, form))

  test.each([
    ['uint64 a = 1', '"18446744073709551615"', '18446744073709551615'],
    ['sint64 a = 1', '"-9007199254740993"', '-9007199254740993'],
    ['optional int32 a = 1', 'null', 'null'],
    ['E a = 1', '7', '"7"'],
    ['google.protobuf.Timestamp a = 1', '"2026-01-31T12:00:00.250Z"', '"2026-01-31T12:00:00.25Z"'],
    ['google.protobuf.Timestamp a = 1', '{"seconds":"999999999999"}', '{"seconds":999999999999,"nanos":0}'],
    ['google.protobuf.Duration a = 1', '"1.500s"', '"1.500s"'],
    ['google.protobuf.Int64Value a = 1', '"5"', '5'],
    ['google.protobuf.Struct a = 1', '{"b":[1,null]}', '{"b":[1,null]}'],
    ['google.type.Date a = 1', '{"year":2026,"month":1,"day":31}', '"2026-01-31"'],
    ['google.type.Date a = 1', '{"month":1,"day":31}', '{"year":0,"month":1,"day":31}'],
    ['google.type.TimeOfDay a = 1', '{"hours":9,"nanos":5}', '"09:00:00.000000005"'],
    [`confluent.type.Decimal a = 1 ${meta('scale', '2')}`, '{"value":"+x4=","precision":4,"scale":2}', '-12.50'],
    [`int32 a = 1 ${meta('connect.name', 'io.debezium.time.Date')}`, '20484', '"2026-01-31"']
  ])('of the Protobuf field %s shows %s as %s', (field, given, form) =>
    expectForm(message(`${field};`), `{"a":${given}}`, `{"a":${form}}`)
  )

  test.each(['connect', 'confluent'] as const)(
    'of a date without a year has the year 0 in the dialect %s',
    (dialect) => {
      const codec = valueOf(compileCodec(message('google.type.Date a = 1;'), { dialect }))
      const { schema, value } = codec.read(valueOf(codec.encode('{"a":{"month":2,"day":3}}')))
      expect(jsonOf(schema, value)).toBe('{"a":"0000-02-03"}')
    }
  )

  test('shows the fields of only those Protobuf messages that have no form of their own', () => {
    const source = message(
      'google.protobuf.Any an_any = 1; google.protobuf.Struct b = 2; google.protobuf.Timestamp c = 3; google.protobuf.Value d = 4;'
    )
    const form = '{"an_any":{"typeUrl":"x/B","value":"AA=="},"b":{"k":1},"c":"1970-01-01T00:00:01Z"}'
    expectForm(source, form, form)
  })

  test('is not the only input: a time can be a count, or have an offset', () => {
    const codec = codecOf(
      avro(
        record([
          { name: 'at', type: time('long', 'timestamp-millis') },
          { name: 'b', type: 'bytes' }
        ])
      )
    )
    const stored = (text: string) => valueOf(codec.decode(valueOf(codec.encode(text))))
    expect(stored('{"at":1000,"b":"/w=="}')).toBe('{"at":"1970-01-01T00:00:01Z","b":"/w=="}')
    expect(stored('{"at":"1970-01-01 01:00+01:00","b":"YWI="}')).toBe('{"at":"1970-01-01T00:00:00Z","b":"YWI="}')
    for (const at of ['1970-01-01T00:00:00.0001Z', '1970-02-30T00:00:00Z', '1970-01-01'])
      expect(faultOf(codec.encode(`{"at":"${at}","b":""}`)).message).toContain('must be a timestamp in ISO 8601')
  })

  test('of the bare dialect has no annotations, branch names or unset fields', () => {
    const bare = (source: SchemaSource, text: string) => {
      const codec = valueOf(compileCodec(source, { dialect: 'bare' }))
      const { schema, value } = codec.read(valueOf(codec.encode(text)))
      return jsonOf(schema, value)
    }
    expect(bare(avro(named('int', 'Date')), '1')).toBe('1')
    expect(bare(avro(['int', 'long']), '{"long":5}')).toBe('5')
    expect(bare(message('optional int32 a = 1; google.type.Date b = 2;'), '{"b":"2026-01-31"}')).toBe(
      '{"b":{"year":2026,"month":1,"day":31}}'
    )
  })
})

describe('Avro bytes', () => {
  const fixed = { type: 'fixed', name: 'F', size: 4 }
  const fieldOf = (type: unknown, more = {}) => codecOf(avro(record([{ name: 'b', type, ...more }])))
  const hexOf = (type: unknown, text: string, options = {}) =>
    Buffer.from(valueOf(fieldOf(type).encode(`{"b":${text}}`, options)).bytes).toString('hex')

  test.each(['"YWI"', '"YWJ="', '"YW I="', '"_w=="', '"\\u00ff"', '"café"'])(
    '%s is not base64, and is rejected',
    (text) => {
      for (const type of ['bytes', fixed, ['null', 'bytes'], ['null', fixed]])
        expect(faultOf(fieldOf(type).encode(`{"b":${text}}`)).message).toMatch(/at \/b must be .*base64.*v2 and v3/)
    }
  )

  test('the same string is base64 in one form, and characters in the other', () => {
    expect([hexOf('bytes', '"abcd"'), hexOf('bytes', '"abcd"', standard)]).toEqual(['0669b71d', '0861626364'])
    expect(hexOf(fixed, '"abcd"', standard)).toBe('61626364')
    expect(faultOf(fieldOf(fixed).encode('{"b":"abcd"}')).message).toContain('must be 4 bytes in base64')
    expect(faultOf(fieldOf('bytes').encode('{"b":"€"}', standard)).message).toContain('each character')
  })

  test('a default has one character for each byte', () => {
    const codec = fieldOf('bytes', { default: 'abcd' })
    expect(valueOf(codec.decode(valueOf(codec.encode('{}'))))).toBe('{"b":"YWJjZA=="}')
  })

  test("a decimal that has only Kafka Connect's name is never read as base64", () => {
    const type = {
      type: 'bytes',
      'connect.name': 'org.apache.kafka.connect.data.Decimal',
      'connect.parameters': { scale: '2' }
    }
    expect([hexOf(type, '12.34'), hexOf(type, '"\\u0004Ò"')]).toEqual(['0404d2', '0404d2'])
    expect(faultOf(fieldOf(type).encode('{"b":"1234"}')).message).toContain('without quotes')
  })
})

describe('a small payload is rejected if it has', () => {
  const many = <Item>(length: number, make: (index: number) => Item) => Array.from({ length }, (_, at) => make(at))
  const readOf = (source: SchemaSource, hex: string) => () => codecOf(source).read({ bytes: Buffer.from(hex, 'hex') })

  test('too many levels of records and arrays', () => {
    const source = avro(record([{ name: 'next', type: { type: 'array', items: 'Order' } }]))
    expect(readOf(source, '02'.repeat(240) + '00'.repeat(241))).not.toThrow()
    expect(readOf(source, '02'.repeat(260) + '00'.repeat(261))).toThrow('nested deeper than 500 levels')
  })

  test('many values of a wide union', () => {
    const items = many(1000, (at) => record([], { name: `R${at}` }))
    // 8,192 items.
    expect(readOf(avro({ type: 'array', items }), `808001${'00'.repeat(8193)}`)).toThrow('larger than 16 MiB')
  })

  test('many empty messages of a wide Protobuf type', () => {
    const fields = many(1000, (at) => `optional int32 f${at} = ${at + 1};`).join('')
    const source = proto3(`message M { repeated N n = 1; } message N { ${fields} }`)
    expect(readOf(source, '0a00'.repeat(8192))).toThrow('larger than 16 MiB')
  })
})

describe('the description of a schema', () => {
  function resolved(writer: SchemaSource, reader: SchemaSource, text: string): string {
    const codec = codecOf(writer)
    const { schema, value } = codec.read(valueOf(codec.encode(text)))
    const to = schemaOf(reader)
    return jsonOf(to, resolver(schema!, to, { onMismatch: (mismatch) => expect(mismatch).toBeUndefined() })(value))
  }

  test('resolves Avro with aliases, defaults and the default symbol of an enum, also in a recursive type', () => {
    const next = { name: 'next', type: ['null', 'Order'], default: null }
    const state = (symbols: string[]) => ({ name: 'state', type: { type: 'enum', name: 'S', symbols, default: 'A' } })
    const old = avro(record([{ name: 'title', type: 'string' }, state(['A', 'B']), next]))
    const added = [
      { name: 'name', aliases: ['title'], type: 'string' },
      { name: 'day', type: { type: 'int', logicalType: 'date' }, default: 1 }
    ]
    expect(
      resolved(
        old,
        avro(record([...added, state(['A']), next])),
        '{"title":"a","state":"B","next":{"title":"b","state":"A"}}'
      )
    ).toBe('{"name":"a","day":"1970-01-02","state":"A","next":{"name":"b","day":"1970-01-02","state":"A","next":null}}')
  })

  test('resolves Protobuf by field number', () => {
    const [old, renamed] = ['int32 a = 1; int32 b = 2;', 'int64 b = 1; int32 total = 2; int32 a = 3;'].map(message)
    expect(resolved(old!, renamed!, '{"a":1,"b":2}')).toBe('{"b":1,"total":2,"a":null}')
  })

  test('of a JSON Schema tells which members may be null, absent or undeclared', () => {
    const properties = {
      day: { type: 'string', format: 'date' },
      n: { type: ['integer', 'null'] },
      either: { type: ['number', 'string'] },
      child: { $ref: '#' }
    }
    const { fields, isOpen } = schemaOf(json({ type: 'object', properties, required: ['day', 'n'] }))
    const kindOf = (schema: Schema) => logicalOf(schema)?.kind ?? ('isUnion' in schema ? 'union' : schema.type)
    expect(fields.map((field) => [kindOf(field.schema), field.schema.optional, field.default])).toEqual([
      ['date', false, undefined],
      ['int64', true, undefined],
      ['union', false, null],
      ['json', false, null]
    ])
    expect([isOpen, schemaOf(json({ type: 'object', additionalProperties: false })).isOpen]).toEqual([true, false])
  })
})
