import { describe, expect, test } from '@jest/globals'
import type { Schema, TypedValue } from '@gregor/data'
import { openConverter } from '../../src/converters/open.ts'
import { plainJson } from '../../src/values/plain-json.ts'
import { configWith, converterOf, FakeRegistry } from '../support/conversion.ts'

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const decimal =
  '{"type":"bytes","optional":false,"name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}}'
const envelope = (schema: string, payload: string): Buffer => Buffer.from(`{"schema":${schema},"payload":${payload}}`)
const structOf = (type: string): string =>
  `{"type":"struct","fields":[{"type":"${type}","optional":false,"field":"id"}],"optional":false}`
const printed = (read: unknown): string => plainJson((read as TypedValue).schema, (read as TypedValue).value)

describe('the JSON converter', () => {
  test.each([
    [structOf('int64'), '{"id":1}', '{"id":9007199254740993}'],
    [structOf('int64'), '{"id":1}', '{"id":-1700000000123456789}'],
    [structOf('string'), '{"id":""}', '{"id":"[1700000000123456789]"}'],
    [decimal, '"AQ=="', '12345678901234567890.10'],
    ['{"type":"double","optional":false}', '1', '"NaN"']
  ])('keeps all digits with the cached schema %s', (schema, first, payload) => {
    const converter = converterOf(JSON_CONVERTER)
    const earlier = converter.decode('a', envelope(schema, first), []) as TypedValue
    const read = converter.decode('b', envelope(schema, payload), []) as TypedValue
    expect(printed(read)).toBe(payload)
    expect(read.schema).toBe(earlier.schema)
  })

  test('preserves the exact digits and the key order of plain JSON', () => {
    const text = '{"b":1.10,"2":123456789012345678901234567890,"__proto__":[]}'
    const converter = converterOf('json')
    const { value } = converter.decode('a', Buffer.from(text), []) as TypedValue
    expect(converter.encode('a', null, value)).toEqual(Buffer.from(text))
  })

  test.each([
    ['{"id":128}', 'Field id must be an integer of at most 8 bits.'],
    ['{"id":1700000000123456789}', 'Field id must be an integer'],
    ['{"id":1.5}', 'Field id must be an integer'],
    ['{"id":"1"}', 'Field id must be an integer'],
    ['{}', 'Field id is null or missing'],
    ['{"id":1},"more":{}', 'exactly the members "schema" and "payload"'],
    ['{"id":1', 'The data is not JSON']
  ])('rejects the payload %s, whether or not its schema is cached', (payload, message) => {
    const converter = converterOf(JSON_CONVERTER)
    expect(() => converter.decode('a', envelope(structOf('int8'), payload), [])).toThrow(message)
    void converter.decode('a', envelope(structOf('int8'), '{"id":1}'), [])
    expect(() => converter.decode('a', envelope(structOf('int8'), payload), [])).toThrow(message)
  })

  test('mentions schemas.enable in the error if a record has no envelope', () => {
    expect(() => converterOf(JSON_CONVERTER).decode('a', Buffer.from('{"id":1}'), [])).toThrow(
      'set schemas.enable to false'
    )
  })

  test('applies schema.content to records without an envelope', () => {
    const converter = converterOf(JSON_CONVERTER, { 'schema.content': structOf('int32') })
    expect(converter.decode('a', Buffer.from('{"id":1}'), [])).toMatchObject({ schema: { type: 'struct' }, value: [1] })
  })

  test.each([
    [JSON_CONVERTER, '[null]', Buffer.from('null')],
    ['json', '[null]', null]
  ])('writes nulls according to the default settings of %s', (name, json, deletion) => {
    const schema: Schema = { type: 'array', optional: true, items: { type: 'string', optional: true, default: 'new' } }
    const converter = converterOf(name, { 'schemas.enable': 'false' })
    expect(converter.encode('a', schema, [null])).toEqual(Buffer.from(json))
    expect(converter.encode('a', schema, null)).toEqual(deletion)
  })
})

describe('a sink without a converter', () => {
  test.each([
    [envelope(structOf('int32'), '{"id":1}'), 'struct', '{"id":1}'],
    [envelope('{"type":"string","optional":true,"default":"new"}', 'null'), 'string', 'null'],
    [envelope('"v2"', '{"id":1}'), undefined, '{"schema":"v2","payload":{"id":1}}'],
    [Buffer.from('\uFEFF {"id":1.0}'), undefined, '{"id":1.0}'],
    [Buffer.from('007'), 'string', '"007"'],
    [Buffer.from('{"id":'), 'string', String.raw`"{\"id\":"`],
    [Buffer.from(''), 'string', '""'],
    [Buffer.from('ff', 'hex'), 'bytes', '"/w=="'],
    [Buffer.from('0000000000000007', 'hex'), 'bytes', '"AAAAAAAAAAc="'],
    [Buffer.from('0000018bcfe56800', 'hex'), 'bytes', '"AAABi8/laAA="']
  ])('detects the format of input %#', async (bytes, type, json) => {
    const read = await converterOf('auto').decode('a', bytes, [])
    expect([read.schema?.type, printed(read)]).toEqual([type, json])
  })

  test.each([
    ...['123', '-1.0', '1e3', 'true', 'null'].map((text) => [text, `"${text}"`]),
    ...['"a"', '{"id":1}', '[1,2]'].map((json) => [json, json])
  ])('reads the key %s as %s', async (text, json) => {
    const converter = openConverter(configWith({}), 'key', new FakeRegistry().call)
    expect(printed(await converter.decode('a', Buffer.from(text), []))).toBe(json)
  })
})
