import { expect, test } from '@jest/globals'
import {
  anySchema,
  decimalSchema,
  logicalTypes,
  mergeSchemas,
  type PrimitiveType,
  type Schema,
  textDecimalSchema
} from '../../src/index.ts'

const plain = (type: PrimitiveType, name?: string): Schema => ({ type, optional: true, ...(name && { name }) })
const decimal = (precision: number, scale: number) => decimalSchema({ precision, scale }, true)
const text = (precision: number, scale: number) => textDecimalSchema({ precision, scale }, true)

test.each([
  ['integers', plain('int64'), plain('int8'), plain('int64')],
  ['a small integer and a float', plain('int32'), plain('float32'), plain('float64')],
  ['a long and a double, neither of which holds the other', plain('int64'), plain('float64'), anySchema],
  ['decimals', decimal(10, 0), decimal(5, 4), decimal(14, 4)],
  ['decimal strings', text(10, 0), text(5, 4), text(14, 4)],
  ['a decimal string and other text', text(10, 0), plain('string'), anySchema],
  ['a date and an integer', plain('int32', logicalTypes.date), plain('int32'), anySchema],
  ['strings with different names', plain('string', 'Uuid'), plain('string'), plain('string')]
])('merges %s in either order', (_, a, b, merged) => {
  expect([mergeSchemas(a, b, anySchema), mergeSchemas(b, a, anySchema)]).toEqual([merged, merged])
})

test('makes added and removed fields optional, and drops the default of a removed field', () => {
  const required: Schema = { type: 'int32', optional: false, default: 1 }
  const struct = (...names: string[]): Schema => ({
    type: 'struct',
    optional: false,
    fields: names.map((name) => ({ name, schema: required }))
  })
  expect(mergeSchemas(struct('removed', 'kept'), struct('kept', 'added'), anySchema)).toMatchObject({
    fields: [
      { name: 'kept', schema: required },
      { name: 'added', schema: { optional: true, default: 1 } },
      { name: 'removed', schema: { optional: true, default: null } }
    ]
  })
})
