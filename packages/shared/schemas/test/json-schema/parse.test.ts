import { describe, expect, test } from '@jest/globals'
import { codecOf, factsOf, json, refusalOf } from '../support.ts'

const text = { type: 'string' }

describe('JSON Schemas', () => {
  test('keep their key order unless they are normalized, and the order does not affect the fingerprint', () => {
    const source = json('{ "title": "Order", "maximum": 1.10 }')
    const [plain, normal] = [factsOf(source), factsOf(source, { normalize: true })]
    expect(plain).toMatchObject({ text: '{"title":"Order","maximum":1.10}', recordName: 'Order' })
    expect(factsOf(json(normal.text))).toEqual({ ...plain, text: '{"maximum":1.10,"title":"Order"}' })
  })

  test.each<[string, object, Record<string, object>]>([
    ['a pointer', { $ref: '#/definitions/a~1b%20c', definitions: { 'a/b c': text } }, {}],
    ['an anchor', { $ref: '#name', $defs: { default: { ...text, $anchor: 'name' } } }, {}],
    ['an inner $id', { $ref: 'inner', $defs: { a: { ...text, $id: 'inner' } } }, {}],
    ['a subschema of a reference', { $ref: './a.json#/x' }, { 'a.json': { x: { $ref: '#/y' }, y: text } }],
    ['a URI', { $id: 'https://a.invalid/s/a', $ref: 'b' }, { 'https://a.invalid/s/b': text }],
    ['a transitive reference', { $ref: 'a' }, { b: text, a: { $ref: 'b' } }]
  ])('$ref resolves %s', (_, schema, references) => {
    const codec = codecOf(json(schema, references))
    expect(['"a"', '1'].map((value) => codec.encode(value).ok)).toEqual([true, false])
  })

  test.each<[string, object]>([
    ['#/type must be one or more of', { type: 'record' }],
    ['#/properties/a must be an object', { properties: { a: 'string' } }],
    ['#/required must be an array of strings', { required: true }],
    ['#/$defs/a/minLength must be a non-negative integer', { $defs: { a: { minLength: -1 } } }],
    ['cannot be resolved', { $ref: '#/definitions/a' }],
    ['Remote schemas are not fetched', { $ref: 'https://a.invalid/a.json' }]
  ])('a new schema is rejected with the error "%s", but a stored one is accepted', (reason, schema) => {
    expect(refusalOf(json(schema))).toContain(reason)
    expect(factsOf(json(schema), { stored: true }).text).toBe(JSON.stringify(schema))
  })
})
