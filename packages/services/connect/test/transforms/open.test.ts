import { expect, test } from '@jest/globals'
import { decimalBytes, logicalTypes, type Schema, type Value } from '@gregor/data'
import type { ConnectRecord } from '../../src/kit/index.ts'
import { openTransforms } from '../../src/transforms/open.ts'
import { plainJson } from '../../src/values/plain-json.ts'
import { configWith } from '../support/conversion.ts'

const recordOf = (valueSchema: Schema | null, value: Value): ConnectRecord => ({
  topic: 'a',
  keySchema: null,
  key: null,
  valueSchema,
  value
})

test('applies the transforms in order, and returns the same schema object for each record', () => {
  const chain = openTransforms(
    configWith({
      transforms: 'wrap, rename',
      'transforms.wrap.type': 'HoistField$Value',
      'transforms.wrap.field': 'line',
      'transforms.rename.type': 'ReplaceField$Value',
      'transforms.rename.renames': 'line:text'
    })
  )
  const schema: Schema = { type: 'string', optional: false }
  const [first, second] = ['x', 'y'].map((text) => chain(recordOf(schema, text))!)
  expect(plainJson(second!.valueSchema, second!.value)).toBe('{"text":"y"}')
  expect(second!.valueSchema).toBe(first!.valueSchema)
})

test('masks a decimal with a zero that has the same scale', () => {
  const chain = openTransforms(
    configWith({ transforms: 't', 'transforms.t.type': 'MaskField$Value', 'transforms.t.fields': 'pay' })
  )
  const pay: Schema = { type: 'bytes', optional: false, name: logicalTypes.decimal, parameters: { scale: '2' } }
  const masked = chain(
    recordOf({ type: 'struct', optional: false, fields: [{ name: 'pay', schema: pay }] }, [decimalBytes('9.5', 2)!])
  )!
  expect(plainJson(masked.valueSchema, masked.value)).toBe('{"pay":0.00}')
})

test('throws if a change event cannot be unwrapped because it has no schema', () => {
  const chain = openTransforms(configWith({ transforms: 'unwrap', 'transforms.unwrap.type': 'ExtractNewRecordState' }))
  const event = new Map<Value, Value>([
    ['op', 'c'],
    ['source', new Map()],
    ['after', new Map()]
  ])
  expect(() => chain(recordOf(null, event))).toThrow('Transform unwrap failed. The change event has no schema.')
})
