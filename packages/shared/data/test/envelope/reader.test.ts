import { expect, test } from '@jest/globals'
import { EnvelopeReader, jsonOf } from '../../src/index.ts'

const envelope = (schema: unknown, payload: string): Buffer =>
  Buffer.from(`{"schema":${JSON.stringify(schema)},"payload":${payload}}`)
const named = (type: string, name: string, more = {}) => ({ type, optional: false, name, ...more })

test.each([
  [named('bytes', 'org.apache.kafka.connect.data.Decimal', { parameters: { scale: '2' } }), '"+x4="', '-12.50'],
  [named('bytes', 'org.apache.kafka.connect.data.Decimal', { parameters: { scale: '2' } }), '0.1', '0.10'],
  [named('int32', 'org.apache.kafka.connect.data.Date'), '-1', '"1969-12-31"'],
  [named('int64', 'io.debezium.time.MicroTime'), '3600000010', '"01:00:00.00001"'],
  [named('int64', 'io.debezium.time.NanoTimestamp'), '1700000000123456789', '"2023-11-14T22:13:20.123456789Z"'],
  [named('string', 'io.debezium.time.ZonedTimestamp'), '"2024-01-01T01:00:00+01:00"', '"2024-01-01T00:00:00Z"'],
  [{ type: 'string', optional: true, default: 'new' }, 'null', 'null'],
  [{ type: 'map', optional: false, keys: { type: 'int8' }, values: { type: 'double' } }, '[[1,"NaN"]]', '{"1":"NaN"}'],
  [null, '{"a":1.10}', '{"a":1.10}']
])('reads the same value whether or not it has seen the schema %j', (schema, payload, json) => {
  const reader = new EnvelopeReader()
  const reordered = Buffer.from(`{ "payload": ${payload}, "schema": ${JSON.stringify(schema)} }`)
  const reads = [envelope(schema, payload), envelope(schema, payload), reordered].map((bytes) => reader.read(bytes)!)
  expect(reads.map((read) => jsonOf(read.schema, read.value))).toEqual([json, json, json])
  expect(new Set(reads.map((read) => read.schema)).size).toBe(1)
})

test.each([
  '{"id":1}',
  '"payload"',
  '{"schema":"v2","payload":1}',
  '{"schema":{"type":"object"},"payload":{}}',
  '{"schema":null,"payload":1,"id":2}',
  '{"schema":null,"payload":'
])('does not take %s for an envelope', (text) => {
  expect(new EnvelopeReader().read(Buffer.from(text))).toBeUndefined()
})

test.each([
  [{ type: 'int8', optional: false }, 'The data must be an integer of at most 8 bits.'],
  [{ type: 'uuid', optional: false }, 'The schema in the JSON envelope is invalid: unknown type uuid.']
])('says why it cannot read an envelope with the schema %j', (schema, message) => {
  expect(() => new EnvelopeReader().read(envelope(schema, '128'))).toThrow(message)
})

test('with `onMismatch`, a value that does not fit costs only its own field', () => {
  const items = { type: 'struct', fields: [{ field: 'n', type: 'int32' }] }
  const schema = {
    type: 'struct',
    fields: [
      { field: 'id', type: 'int32' },
      { field: 'items', type: 'array', items }
    ]
  }
  const mismatches: unknown[] = []
  const reader = new EnvelopeReader({ onMismatch: (...mismatch) => void mismatches.push(mismatch) })
  // The second record takes the path for a known schema.
  for (const wrong of ['"x"', '1.5'])
    expect(reader.read(envelope(schema, `{"items":[{"n":${wrong}},{"n":2}]}`))).toMatchObject({
      value: [null, [[null], [2]]],
      schemaText: JSON.stringify(schema)
    })
  expect(mismatches).toEqual([
    [['items', 'n'], '"x"'],
    [['items', 'n'], '1.5']
  ])
})

test('limits what one record can expand to, however many records it reads', () => {
  const fields = Array.from({ length: 1000 }, (_, at) => ({ field: `f${at}`, type: 'int32', optional: true }))
  const schema = { type: 'array', optional: false, items: { type: 'struct', fields } }
  const empties = (length: number) => envelope(schema, `[${Array(length).fill('{}').join()}]`)
  const reader = new EnvelopeReader()
  for (const length of [2200, 2200]) expect(reader.read(empties(length))!.value).toHaveLength(length)
  expect(() => reader.read(empties(4400))).toThrow('too large once absent fields')
})
