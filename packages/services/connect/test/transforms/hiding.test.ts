import { describe, expect, test } from '@jest/globals'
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

describe('a masked field of a plain record', () => {
  const steps = {
    toKey: { type: 'ValueToKey', fields: 'pin' },
    extract: { type: 'ExtractField$Key', field: 'pin' },
    maskKey: { type: 'MaskField$Key', fields: 'pin' },
    mask: mask('pin,user.email')
  }
  const keys = Object.entries(steps).flatMap(([alias, step]) =>
    Object.entries(step).map(([name, value]) => [`transforms.${alias}.${name}`, value])
  )
  function keyAfter(transforms: string, key: string, more: Given = {}): string {
    const record = untyped('{"pin":12,"user":{"email":"ann@example.com"},"login":"ann-1990"}')
    const chain = openTransforms(configWith({ ...Object.fromEntries(keys), transforms, ...more }))
    return plainJson(null, chain({ ...record, keySchema: null, key: parseBytes(Buffer.from(key)) })!.key)
  }

  test.each<[string, string, Given]>([
    ['toKey,mask', 'null', {}],
    ['toKey,extract,mask', 'null', {}],
    ['mask', '12', { 'key.field': 'pin' }],
    ['mask', '{"email":"ann@example.com"}', { 'key.field': 'user' }],
    ['mask', '"ann@example.com"', {}],
    ['mask', '"toann@example.com"', {}],
    ['mask', '12', {}],
    ['mask', '{"id":12}', {}],
    ['mask', '"user:12"', {}],
    ['toKey,mask', 'null', { 'transforms.mask.similar.fields': 'pin' }]
  ])('is refused after %s with the key %s', (transforms, key, more) => {
    expect(() => keyAfter(transforms, key, more)).toThrow("part of the record's key")
  })

  test('passes if the key is masked first, or equals it by chance', () => {
    expect(keyAfter('toKey,maskKey,mask', 'null')).toBe('{"pin":0}')
    expect(keyAfter('mask', '{"id":12}', { 'transforms.mask.similar.fields': 'pin' })).toBe('{"id":12}')
    expect(keyAfter('mask', '"user:123"')).toBe('"user:123"')
  })

  type Step = [key: string | Buffer, value: string, passes: boolean, topic?: string]
  test.each<[string, ...Step[]]>([
    ['an unmasked field has the value too', ['1', '{"id":1,"pin":1}', true], ['"a-2"', '{"id":"a-2","pin":2}', true]],
    ['the two have differed', ['1', '{"pin":2}', true], ['3', '{"pin":3}', true]],
    ['they have differed in another topic', ['1', '{"pin":2}', true, 'other'], ['3', '{"pin":3}', false]],
    ['a long value has differed', ['1', '{"pin":2}', true], ['12345678', '{"pin":12345678}', false]],
    ['one was null', ['null', '{"pin":2}', true], ['1', '{"pin":null}', true], ['3', '{"pin":3}', false]],
    ['another part of the key differs', ['[1,2]', '{"pin":2}', false], ['[1,3]', '{"pin":3}', false]],
    ['another field of that name differs', ['2', '{"a":[{"pin":1},{"pin":2}]}', false]],
    ['an unmasked field matches after a refusal', ['1', '{"n":2,"pin":1}', false], ['2', '{"n":2,"pin":2}', false]],
    ['the key is bytes', [Buffer.from('ann'), '{"pin":"ann"}', false]],
    ['the field is a list', ['2', '{"pin":[1,2]}', false]]
  ])('is compared with a key of another name where %s', (_, ...records) => {
    const chain = openTransforms(configOf(mask('pin')))
    for (const [text, value, passes, topic = 'users'] of records) {
      const key = typeof text === 'string' ? parseBytes(Buffer.from(text)) : text
      const run = () => chain({ ...untyped(value), topic, keySchema: null, key })
      if (passes) expect(run()).toHaveProperty('key', key)
      else expect(run).toThrow("list pin in the transform's similar.fields")
    }
  })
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

describe('where the fields are not known in advance', () => {
  function open(transform: Given) {
    const status: Record<string, unknown> = {}
    const chain = openTransforms(configOf(transform), (details) => void Object.assign(status, details))
    const pass = (record: string | ConnectRecord): string => {
      const { valueSchema, value } = chain(typeof record === 'string' ? untyped(record) : record)!
      return plainJson(valueSchema, value)
    }
    return { status, pass }
  }

  test.each<[Given, string | ConnectRecord, string]>([
    [mask('Email'), typed, 'no field Email, but it has email'],
    [mask('after.emial'), events[1]!, 'no field after.emial, but it has email'],
    [mask('card_number'), '{"a":[{"cardNumber":"1"}]}', 'but it has cardNumber'],
    [mask('usr.email'), '{"user":{"email":"a"}}', 'but it has user'],
    [mask('user.email'), '{"user_email":"a"}', 'but it has user_email'],
    [replace({ exclude: 'pasword' }), '{"passwort":"a"}', 'but it has passwort'],
    [{ type: 'MaskField$Key', fields: 'ID' }, typed, 'but it has id']
  ])('%j refuses a record with the field that was meant', (transform, record, message) => {
    expect(() => open(transform).pass(record)).toThrow(message)
  })

  test.each<[Given, string]>([
    [replace({ exclude: 'ssn,ip,address2' }), '{"sku":1,"id":2,"address1":3}'],
    [replace({ exclude: 'user_ip', 'similar.fields': 'user_id' }), '{"user_id":1}'],
    [mask('user.email'), '{"user":null,"email":"a"}']
  ])('%j passes a record that only lacks the field', (transform, json) => {
    expect(open(transform).pass(json)).toBe(json)
  })

  test('the status shows a name until it matches, and then only another case of it is refused', () => {
    const { status, pass } = open(replace({ exclude: 'email,mail,phone' }))
    expect(status).toEqual({ unmatchedFields: 'email, mail, phone' })
    expect([pass('{"email":"a"}'), status]).toEqual(['{}', { unmatchedFields: 'mail, phone' }])
    expect([pass('{"mail":"a","phone":1}'), status]).toEqual(['{}', { unmatchedFields: null }])
    expect(pass('{"emails":2}')).toBe('{"emails":2}')
    expect(() => pass('{"E-Mail":"a"}')).toThrow('but it has E-Mail')
  })
})
