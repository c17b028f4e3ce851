import { describe, expect, test } from '@jest/globals'
import { formatSchema } from '../../src/engine.ts'
import { avro, codecOf, factsOf, faultOf, record, refusalOf, valueOf } from '../support.ts'

const field = (type: unknown, more = {}) => record([{ name: 'a', type, ...more }])

describe('Avro schemas', () => {
  test("are stored in the format of Avro's Java library, and their numbers are not reformatted", () => {
    const text = `{ "z": 1.10, "1": 0, "name": "shop.Order", "type": "record", "fields": [
      { "default": 9007199254740993, "type": { "type": "long" }, "name": "id" }, { "name": "next", "type": ["shop.Order"] }] }`
    expect(factsOf(avro(text))).toMatchObject({
      recordName: 'shop.Order',
      text:
        '{"type":"record","name":"Order","namespace":"shop","fields":[' +
        '{"name":"id","type":"long","default":9007199254740993},{"name":"next","type":["Order"]}],"z":1.10,"1":0}'
    })
    const normal = factsOf(avro(text), { normalize: true })
    expect(normal.text).toMatch(/"1":0,"z":1.10}$/)
    expect(normal.fingerprint).toBe(factsOf(avro(text)).fingerprint)
  })

  test('are distinct if they differ in a `doc` attribute or a default value', () => {
    const schemas = [field('int'), field('int', { doc: 'd' }), field('int', { default: 0 })]
    expect(new Set(schemas.map((schema) => factsOf(avro(schema)).fingerprint)).size).toBe(3)
  })

  test('contain only the name of a referenced type, unless the references are resolved', () => {
    const item = record([], { name: 'Item' })
    const [referring, whole] = [avro(field('Item'), { item }), avro(field(item))]
    expect(factsOf(referring)).toMatchObject({ text: referring.text, resolvedFingerprint: factsOf(whole).fingerprint })
    expect(valueOf(formatSchema(referring, 'resolved'))).toBe(whole.text)
  })

  const state = { type: 'enum', name: 'State', symbols: ['A'] }
  const pair = (a: unknown, b: unknown) =>
    record([
      { name: 'a', type: a },
      { name: 'b', type: b }
    ])

  test.each<[string, unknown, unknown]>([
    ['comments', '/* a */ {"type": // b\n"int", "doc": "c // d"}', { type: 'int', doc: 'c // d' }],
    ['a byte order mark', '\ufeff"int"', 'int'],
    ['a type that is used before its definition', pair(['null', 'State'], state), pair(['null', state], 'State')],
    ['a repeated definition', pair(state, { ...state, doc: 'd' }), pair(state, 'State')],
    ['a quoted default of a double', field('double', { default: '1.5' }), field('double', { default: 1.5 })]
  ])('may have %s', (_, schema, stored) => {
    expect(JSON.parse(factsOf(avro(schema)).text)).toEqual(stored)
  })

  test.each<[unknown, unknown, number[]]>([
    [['string', 'null'], null, [2]],
    [['null', 'string'], 'a', [2, 2, 97]],
    [{ type: 'fixed', name: 'F', size: 3 }, 'a', [97, 0, 0]],
    [{ type: 'fixed', name: 'F', size: 1 }, 'ab', [97]],
    ['bytes', '€', [2, 63]]
  ])('a field of type %j may have the default %j, which is encoded as in Java', (type, value, bytes) => {
    const source = avro(field(type, { default: value }))
    expect(factsOf(source).text).toBe(source.text)
    expect([...valueOf(codecOf(source).encode('{}')).bytes]).toEqual(bytes)
  })

  test('an enum field may have an unknown symbol as its default, but the field then cannot be omitted from a record', () => {
    const source = avro(field(state, { default: 'B' }))
    expect(factsOf(source).text).toBe(source.text)
    expect(faultOf(codecOf(source).encode('{}')).message).toBe(
      'The value at /a is missing, and its default must be one of A, but is "B".'
    )
  })

  test.each<[string, unknown]>([
    ['is not JSON', '{'],
    ['7 is not a type', '7'],
    ['"Item" is not defined', field('Item')],
    ['defined twice', field(record([]))],
    ['is not JSON', '"int" /* unterminated'],
    ['two fields named a', record([...field('int').fields, ...field('int').fields])],
    ['the type int twice', ['int', 'int']],
    ['another union', [['int']]],
    ['is missing "items"', { type: 'array' }],
    ['needs a "size"', { type: 'fixed', name: 'F', size: -1 }],
    ['nested deeper', '{"type":"array","items":'.repeat(20_000)]
  ])('are rejected with the error "%s"', (reason, schema) => {
    expect(refusalOf(avro(schema))).toContain(reason)
  })

  test.each<[string, object]>([
    ['"a-b" is not a valid name', record([], { namespace: 'a-b' })],
    ['does not match its type int', field('int', { default: 2 ** 31 })],
    ['does not match any type of its union (string, null)', field(['string', 'null'], { default: 5 })],
    ['does not match any type of its union (null, double)', field(['null', 'double'], { default: 'NaN' })],
    ['does not match its type Order', field('Order', { default: {} })],
    ['not one of its symbols', { type: 'enum', name: 'E', symbols: ['A'], default: 'B' }]
  ])('a new schema is rejected with the error "%s", but a stored one is accepted', (reason, schema) => {
    expect(refusalOf(avro(schema))).toContain(reason)
    expect(JSON.parse(factsOf(avro(schema), { stored: true }).text)).toEqual(schema)
  })
})
