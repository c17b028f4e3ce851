import { expect, test } from '@jest/globals'
import { debeziumTypes, type Schema } from '@gregor/data'
import { columnsOf } from '../../src/tables/columns.ts'
import { hasTextTimes, nanoFieldsOf } from '../../src/tables/nano-fields.ts'

const struct = (fields: Record<string, Schema>): Schema => ({
  type: 'struct',
  optional: true,
  fields: Object.entries(fields).map(([name, schema]) => ({ name, schema }))
})
const text: Schema = { type: 'string', optional: true }
const zoned: Schema = { ...text, name: debeziumTypes.zonedTimestamp }

test('only the field that has nanoseconds gets them, whatever its name and its UTC offset', () => {
  const list: Schema = { type: 'array', optional: true, items: zoned }
  const schema = struct({ at: zoned, inner: struct({ at: zoned }), 'more times': list, zeros: zoned })
  const value = [
    '9999-12-31T00:00:00Z',
    ['2026-01-01T00:00:00.123456789+02:00'],
    ['2026-01-01T00:00:00Z', '2026-01-01T00:00:00.0000001Z'],
    '2026-01-01T00:00:00.123456000Z'
  ]
  expect(columnsOf([schema], 'registry', nanoFieldsOf([{ schema, value }])).columns.map(({ type }) => type)).toEqual([
    'TIMESTAMP',
    'STRUCT("at" TIMESTAMP_NS)',
    'TIMESTAMP_NS[]',
    'TIMESTAMP'
  ])
})

test('a schema that only mentions the type has no text times', () => {
  expect(hasTextTimes(struct({ note: { ...text, doc: debeziumTypes.zonedTimestamp } }))).toBe(false)
  expect(hasTextTimes(struct({ inner: struct({ at: zoned }) }))).toBe(true)
})
