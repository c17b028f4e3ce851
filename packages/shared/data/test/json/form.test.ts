import { expect, test } from '@jest/globals'
import { jsonPrinter, type Schema, type Value } from '../../src/index.ts'

test('the length limit covers the enclosing values too, so that printing stops early', () => {
  let printed = 0
  function word(): string {
    printed++
    return `"${'x'.repeat(30)}"`
  }
  const print = jsonPrinter({ lengthMax: 100, logical: ({ type }) => (type === 'string' ? word : undefined) })
  const fields: { name: string; schema: Schema }[] = [{ name: 'a', schema: { type: 'string', optional: false } }]
  const schema: Schema = { type: 'struct', optional: true, fields }
  fields.push({ name: 'b', schema: { type: 'array', optional: true, items: schema } })
  const nested = (depth: number): Value => ['', depth === 1 ? null : [nested(depth - 1)]]
  expect(() => print(schema, nested(50))).toThrow('The data is larger than')
  expect(printed).toBe(3)
  expect(print(schema, nested(2))).toHaveLength(92)
})
