import { describe, expect, test } from '@jest/globals'
import { Ajv } from 'ajv'
import fc from 'fast-check'
import { codecOf, factsOf, faultOf, json, runs, valueOf } from '../../support.ts'
import { schemas, values } from '../arbitrary.ts'

const order = codecOf(
  json({ properties: { id: { type: 'integer' }, state: { enum: ['new', 'paid'] } }, additionalProperties: false })
)

describe('JSON Schema payloads', () => {
  test('preserve number precision', () => {
    expect(valueOf(order.decode(valueOf(order.encode('{ "id": 9007199254740993 }'))))).toBe('{"id":9007199254740993}')
  })

  test.each([
    ['{"id":"1"}', 'The value at /id must be integer.'],
    ['{"state":1}', 'The value at /state must be one of "new", "paid".'],
    ['{"key":1}', 'The value must not have the property "key".']
  ])('the value %s is rejected with an explanation', (text, message) => {
    expect(faultOf(order.encode(text))).toEqual({ kind: 'payload', message })
  })

  test('keywords next to $ref are validated only in draft 2019-09 and later', () => {
    const fits = ($schema: string) => codecOf(json({ $schema, $ref: '#/a', a: {}, maximum: 0 })).encode('1').ok
    expect(fits('http://json-schema.org/draft-07/schema#')).toBe(true)
    expect(fits('https://json-schema.org/draft/2019-09/schema')).toBe(false)
  })

  test.each<[object, string, string]>([
    [{ anyOf: [{ prefixItems: [true], contains: { const: 2 } }], unevaluatedItems: false }, '[1,2]', '[1,2,3]'],
    [{ if: { properties: { a: { const: 1 } } }, unevaluatedProperties: false }, '{"a":1}', '{"a":2}'],
    [{ properties: { ['__proto__']: { type: 'string' } } }, '{"__proto__":""}', '{"__proto__":1}'],
    [
      {
        $schema: 'https://json-schema.org/draft/2020-12/schema',
        $dynamicAnchor: 'node',
        $ref: 'list',
        maxItems: 1,
        $defs: { list: { $id: 'list', $dynamicAnchor: 'node', items: { $dynamicRef: '#node' } } }
      },
      '[[1]]',
      '[[1,2]]'
    ]
  ])('the schema %j accepts %s and rejects %s', (schema, good, bad) => {
    const codec = codecOf(json(schema))
    expect([codec.encode(good).ok, codec.encode(bad).ok]).toEqual([true, false])
  })

  test('a recursive oneOf does not take exponential time', () => {
    const operation = (op: string) => ({ type: 'object', properties: { of: { $ref: '#' }, op: { const: op } } })
    const codec = codecOf(json({ oneOf: [{ type: 'integer' }, ...['a', 'b', 'c'].map(operation)] }))
    const nested = (leaf: string) => `${'{"op":"c","of":'.repeat(100)}${leaf}${'}'.repeat(100)}`
    expect(codec.encode(nested('1')).ok).toBe(true)
    expect(faultOf(codec.encode(nested('""'))).message).toBe(
      `The value at ${'/of'.repeat(100)} must be integer or object.`
    )
  })

  test('a schema and a value may start with a byte order mark, which is not stored', () => {
    expect(factsOf(json('\ufeff{}')).text).toBe('{}')
    expect(Buffer.from(valueOf(order.encode('\ufeff{}')).bytes).toString()).toBe('{}')
  })

  test('a schema accepts the same values after conversion to draft 2020-12', () => {
    const ajv = new Ajv({ strict: false, validateSchema: false })
    fc.assert(
      fc.property(schemas(), (schema) => {
        const [codec, fits] = [codecOf(json(schema)), ajv.compile(schema as object)]
        expect(values.filter((value) => codec.encode(JSON.stringify(value)).ok !== fits(value))).toEqual([])
      }),
      runs(15)
    )
  })
})
