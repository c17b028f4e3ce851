import { expect, test } from '@jest/globals'
import { codecOf, faultOf, json } from '../../support.ts'

const text = { type: 'string' }
const object = (properties: object, more: object = {}) => ({
  type: 'object',
  properties,
  required: Object.keys(properties),
  ...more
})
const nullable = (schema: object) => ({ oneOf: [{ type: 'null' }, schema] })
const address = object({ street: text, postcode: text })
const card = object({ kind: { const: 'card' }, number: text, state: { enum: ['new'] } })
const bank = object({ kind: { enum: ['bank', 'giro'] }, iban: text, number: { type: 'integer' } })
const payment = { oneOf: [{ $ref: '#/$defs/card' }, { $ref: '#/$defs/bank' }], $defs: { card, bank } }

test.each<[object, unknown, string]>([
  [
    object({ to: nullable(address) }),
    { to: { street: 'a' } },
    "The value at /to must have required property 'postcode'."
  ],
  [nullable(address), 1, 'The value must be null or object.'],
  [
    nullable({ items: nullable(address) }),
    [null, { street: 1, postcode: 'a' }],
    'The value at /1/street must be string.'
  ],
  [nullable({ enum: ['a', 'b'] }), 'c', 'The value must be one of "a", "b".'],
  [{ anyOf: [{ const: 1 }, { const: 2 }] }, 3, 'The value must be one of 1, 2.'],
  [payment, { kind: 'giro', number: 1, state: 'new' }, "The value must have required property 'iban'."],
  [payment, { kind: 'card', number: 'a', state: 'old' }, 'The value at /state must be "new".'],
  [payment, { kind: 'cash' }, 'The value at /kind must be one of "card", "bank", "giro".'],
  [{ anyOf: [bank, address] }, { street: 'a' }, "The value must have required property 'postcode'."],
  [
    object({ a: { anyOf: [{ required: ['email'] }, { required: ['phone'] }] } }),
    { a: {} },
    "The value at /a matches none of the allowed alternatives: the value at /a must have required property 'email', " +
      "or the value at /a must have required property 'phone'."
  ],
  [
    { oneOf: [text, { type: 'integer' }, { minimum: 0 }] },
    1,
    'The value must match exactly one branch of "oneOf", but matches both #/oneOf/1 and #/oneOf/2.'
  ],
  [address, {}, "The value must have required property 'street'. The value must have required property 'postcode'."],
  [{ contains: text }, [1], 'The value must contain at least 1 of the items that "contains" describes.'],
  [
    { propertyNames: nullable({ maxLength: 1 }) },
    { ab: 1 },
    'The value has the property name "ab", which must not have more than 1 characters.'
  ],
  [{ if: text, else: { minimum: 2 } }, 1, 'The value must be >= 2.'],
  [
    { allOf: [address], unevaluatedProperties: false },
    { street: '', postcode: '', a: 1 },
    'The value must not have the property "a".'
  ],
  [nullable({ format: 'date' }), 'now', 'The value must have the format "date", as in "2026-02-03", but is "now".']
])('a validation error names its cause: %j, %j', (schema, value, message) => {
  expect(faultOf(codecOf(json(schema)).encode(JSON.stringify(value)))).toEqual({ kind: 'payload', message })
})
