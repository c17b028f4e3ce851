import { expect, test } from '@jest/globals'
import { parseBytes, type Schema } from '@gregor/data'
import type { ConnectRecord } from '../../src/kit/index.ts'
import { openTransforms } from '../../src/transforms/open.ts'
import { unusedFields } from '../../src/transforms/unused-fields.ts'
import { plainJson } from '../../src/values/plain-json.ts'
import { configWith, type Given } from '../support/conversion.ts'

const text: Schema = { type: 'string', optional: true }
const struct = (fields: Record<string, Schema>): Schema => ({
  type: 'struct',
  optional: true,
  fields: Object.entries(fields).map(([name, schema]) => ({ name, schema }))
})
const row = struct({ id: text, email: text })
const typed: ConnectRecord = {
  topic: 'users',
  keySchema: struct({ id: text }),
  key: ['1'],
  valueSchema: struct({ before: row, after: row, source: struct({ table: text }), op: text }),
  value: [['1', 'old'], ['1', 'new'], ['users'], 'u']
}
const untyped = (json: string): ConnectRecord => ({ ...typed, valueSchema: null, value: parseBytes(Buffer.from(json)) })
const events = [typed, untyped(plainJson(typed.valueSchema, typed.value))]

const configOf = (transform: Given) =>
  configWith({
    transforms: 't',
    ...Object.fromEntries(Object.entries(transform).map(([name, value]) => [`transforms.t.${name}`, value]))
  })
function apply(transform: Given, record: ConnectRecord): unknown {
  const { valueSchema, value } = openTransforms(configOf(transform))(record)!
  return JSON.parse(plainJson(valueSchema, value))
}
const mask = (fields: string): Given => ({ type: 'MaskField$Value', fields })
const replace = (given: Given): Given => ({ type: 'ReplaceField$Value', ...given })

test.each<[Given, object, object]>([
  [mask('email'), { id: '1', email: '' }, { id: '1', email: '' }],
  [mask('after.email'), { id: '1', email: '' }, { id: '1', email: '' }],
  [replace({ exclude: 'email' }), { id: '1' }, { id: '1' }],
  [replace({ include: 'id' }), { id: '1' }, { id: '1' }],
  [replace({ renames: 'email:mail' }), { id: '1', mail: 'old' }, { id: '1', mail: 'new' }]
])('%j changes both rows of a change event', (transform, before, after) => {
  for (const event of events)
    expect(apply(transform, event)).toEqual({ before, after, source: { table: 'users' }, op: 'u' })
})

test.each(['email', 'users.email'])('the mask %s reaches nested fields', (name) => {
  const record = untyped('{"users":[{"email":"a","n":1},{"email":"b"}]}')
  expect(apply(mask(name), record)).toHaveProperty('users', [{ email: '', n: 1 }, { email: '' }])
})

test.each<[Given, ConnectRecord, string]>([
  [mask('id'), typed, "part of the record's key"],
  [mask('email.domain'), typed, 'is a string'],
  [replace({ exclude: 'email' }), untyped('{"user":{"email":"a"}}'), 'is nested'],
  [{ type: 'ExtractField$Value', field: 'email' }, events[1]!, 'no field named email'],
  [{ type: 'ValueToKey', fields: 'email' }, events[1]!, 'no field named email']
])('%j rejects a record on which it cannot have its effect', (transform, record, message) => {
  expect(() => apply(transform, record)).toThrow(message)
})

test('a masked key is not repeated in the headers of a key change', () => {
  const headers = [{ key: '__debezium.oldkey', value: Buffer.from('{"id":"2"}') }]
  const chain = openTransforms(configOf({ type: 'MaskField$Key', fields: 'id' }))
  expect(chain({ ...typed, headers })).toMatchObject({ key: [''], headers: [] })
})

test('finds the names that no table has', () => {
  expect(unusedFields(configOf(mask('email,Email,source.table')), [typed])).toEqual([
    { key: 'transforms.t.fields', message: expect.stringContaining('No table has Email in') }
  ])
})
