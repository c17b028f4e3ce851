import { describe, expect, test } from '@jest/globals'
import { Ajv } from 'ajv'
import fc from 'fast-check'
import { canReadJson } from '../../src/json-schema/can-read.ts'
import { parseJsonSchema } from '../../src/json-schema/parse.ts'
import { Budget } from '../../src/refusal.ts'
import { directions, json, runs, verdictOf } from '../support.ts'
import { schemas, values } from './arbitrary.ts'

const a = { type: 'string' }
const b = { type: 'integer' }
const open = (properties: object, ...required: string[]) => ({ type: 'object', properties, required })
const closed = (properties: object, ...required: string[]) => ({
  ...open(properties, ...required),
  additionalProperties: false
})
const tree = (value: object) => closed({ value, children: { type: 'array', items: { $ref: '#' } } })
const composed = (...parts: object[]) => ({ allOf: parts.map((part) => open(part)), unevaluatedProperties: false })
const nullable = (schema: object) => ({ oneOf: [{ type: 'null' }, schema] })

describe('JSON Schema compatibility', () => {
  test.each<[string, string, object, object]>([
    ['open: add an optional property', 'no / yes', open({ a }), open({ a, b })],
    ['closed: add an optional property', 'yes / no', closed({ a }), closed({ a, b })],
    ['open: add a required property', 'no / yes', open({ a }), open({ a, b }, 'b')],
    ['closed: add a required property', 'no / no', closed({ a }), closed({ a, b }, 'b')],
    [
      'closed: add a required property with a default',
      'yes / no',
      closed({}),
      closed({ b: { ...b, default: 0 } }, 'b')
    ],
    ['open: remove a property', 'yes / no', open({ a, b }), open({ a })],
    ['closed: remove a property', 'no / yes', closed({ a, b }), closed({ a })],
    ['open: remove a required property', 'yes / no', open({ a, b }, 'b'), open({ a })],
    ['rename', 'no / no', open({ a }), open({ c: a })],
    ['close the content model', 'no / yes', open({ a }), closed({ a })],
    [
      'declare a property that a pattern covered',
      'yes / no',
      { patternProperties: { '^a': a } },
      { properties: { a } }
    ],
    ['add a subschema to a closed composition', 'yes / no', composed({ a }), composed({ a }, { b })],
    ['change integer to number', 'yes / no', b, { type: 'number' }],
    ['add a branch to oneOf', 'yes / no', { oneOf: [a] }, { oneOf: [b, a] }],
    ['add a branch to anyOf', 'yes / no', a, { anyOf: [b, a] }],
    ['convert a list of types to oneOf', 'yes / yes', { type: ['string', 'null'] }, nullable(a)],
    ['convert an enum to oneOf', 'yes / yes', { enum: [1, 2] }, { oneOf: [{ const: 2 }, { const: 1 }] }],
    [
      'convert anyOf to an overlapping oneOf',
      'no / yes',
      { anyOf: [a, { maxLength: 1 }] },
      { oneOf: [a, { maxLength: 1 }] }
    ],
    ['add an enum value', 'yes / no', { enum: ['x'] }, { enum: ['x', 'y'] }],
    ['remove an enum value', 'no / yes', { enum: ['x', 'y'] }, { const: 'x' }],
    ['raise maxLength', 'yes / no', { maxLength: 1 }, { maxLength: 2 }],
    ['lower minimum', 'yes / no', { minimum: 1 }, { minimum: 0 }],
    [
      'convert a draft 4 bound to a later draft',
      'yes / yes',
      { minimum: 1, exclusiveMinimum: true },
      { exclusiveMinimum: 1 }
    ],
    ['reduce multipleOf to a divisor', 'yes / no', { multipleOf: 0.3 }, { multipleOf: 0.1 }],
    ['change the pattern', 'no / no', { pattern: 'x' }, { pattern: 'y' }],
    [
      'extend a closed tuple',
      'yes / no',
      { items: [a], additionalItems: false },
      { prefixItems: [a, b], items: false }
    ],
    [
      'lower the number of matches that "contains" requires',
      'yes / no',
      { contains: a, minContains: 2 },
      { contains: a }
    ],
    [
      'extend a tuple with the type of its unevaluated items',
      'yes / yes',
      { prefixItems: [b], unevaluatedItems: a },
      { prefixItems: [b, a], unevaluatedItems: a }
    ],
    [
      'shorten a tuple whose unevaluated items have another type',
      'no / no',
      { prefixItems: [a, b], unevaluatedItems: a },
      { prefixItems: [a], unevaluatedItems: a }
    ],
    ['tighten additionalItems without a tuple', 'no / yes', { additionalItems: {} }, { additionalItems: b }],
    ['change the type of a dependent schema', 'no / no', { dependencies: { x: a } }, { dependencies: { x: b } }],
    ['require a property that is not declared', 'no / yes', open({ a }), open({ a }, 'x')],
    ['add a format', 'yes / yes', a, { ...a, format: 'date' }],
    ['title and $id', 'yes / yes', { ...a, title: 'A', $id: 'a' }, { ...a, title: 'B', $id: 'b' }],
    ['change description and default', 'yes / yes', a, { ...a, description: 'd', default: '' }],
    ['widen a recursive type', 'yes / no', tree(b), tree({ type: 'number' })]
  ])('for the change "%s", backward / forward compatibility is %s', (_, expected, old, candidate) => {
    expect(directions(json(old), json(candidate))).toBe(expected)
  })

  test.each([open, closed])('LENIENT allows a property to be added or removed only if it is optional: %p', (model) => {
    const lenient = (old: object, candidate: object) => directions(json(old), json(candidate), 'LENIENT')
    expect(lenient(model({ a }), model({ b }))).toBe('yes / yes')
    expect(lenient(nullable(model({ a })), nullable(model({ b })))).toBe('yes / yes')
    expect(lenient(model({ a }), model({ a, b }, 'b'))).toBe('no / yes')
    expect(lenient(model({ a }), model({ a: b }))).toBe('no / no')
  })

  test('detects a change in a referenced schema', () => {
    const using = (id: object) => json(open({ id: { $ref: 'id.json' } }), { 'id.json': id })
    expect(verdictOf(using(a), using(b)).messages).toEqual([
      expect.stringMatching(/^At id.json#, version 1 allows string/)
    ])
  })

  test('explains the open content model and suggests both fixes', () => {
    expect(verdictOf(json(open({ a })), json(open({ a, b }))).messages).toEqual([
      expect.stringMatching(
        /"b".* has an open content model.*"additionalProperties": false.*"compatibilityPolicy": "LENIENT"/
      )
    ])
  })

  test('gives up when there are exponentially many alternatives', () => {
    const choices = Array.from({ length: 40 }, () => ({ anyOf: [{ minLength: 1 }, { maxLength: 9 }] }))
    const [reader, writer] = [a, { allOf: [...choices, { anyOf: [a] }] }].map((one) => parseJsonSchema(json(one), true))
    const comparison = { readerName: '', writerName: '', readerIsNew: true, policy: 'STRICT' } as const
    expect(() => canReadJson(reader!, writer!, { ...comparison, budget: new Budget(10_000, 'too many') })).toThrow(
      'too many'
    )
  })

  test('every schema is compatible with itself, and ajv finds no value that disproves a compatibility result', () => {
    const ajv = new Ajv({ strict: false, validateSchema: false })
    const all = fc
      .sample(schemas(), runs(30))
      .map((schema) => ({ source: json(schema), fits: ajv.compile(schema as object) }))
    let compatible = 0
    for (const writer of all) {
      const readers = all.filter((reader) => verdictOf(writer.source, reader.source).compatible)
      const written = values.filter((value) => writer.fits(value))
      const wrong = readers.filter((reader) => !written.every((value) => reader.fits(value)))
      expect(wrong.map((reader) => [reader.source.text, writer.source.text])).toEqual([])
      expect(readers.map(({ source }) => source.text)).toContain(writer.source.text)
      compatible += readers.length
    }
    expect(compatible).toBeGreaterThan(2 * all.length)
  })
})
