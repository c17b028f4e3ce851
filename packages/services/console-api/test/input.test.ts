import * as s from '@gregor/admin/schema'
import { expect, test } from '@jest/globals'
import { inputOf, long } from '../src/input.ts'

const read = <Value>(field: s.Schema<Value>, value: unknown): Value =>
  inputOf(s.object({ field }), { field: value }).field

test.each([[undefined], [null], [[]], ['text']])('rejects %j as a body', (body) => {
  expect(() => inputOf(s.object({}), body)).toThrow('The input must be an object.')
})

test('accepts an offset as a string of digits without rounding it', () => {
  expect(read(long, '9007199254740991')).toBe(Number.MAX_SAFE_INTEGER)
  expect(() => read(long, '9007199254740993')).toThrow('"field" must be a whole number')
})

test.each(['', '1e3', '0x10', 1.5, -1, true, null])('rejects %j as an offset', (value) => {
  expect(() => read(long, value)).toThrow('"field" must be')
})

test('rejects a string that is too long for a Kafka request', () => {
  expect(() => read(s.name(), 'ä'.repeat(20_000))).toThrow('at most 32767 bytes')
})

test('treats null as absent, ignores unknown fields, and rejects values of the wrong type', () => {
  expect(inputOf(s.object({ field: s.optional(s.boolean()) }), { field: null, other: 1 })).toStrictEqual({})
  expect(() => read(s.boolean(), 'true')).toThrow('true or false')
  expect(() => read(s.array(s.object({})), [1])).toThrow('"field[0]" must be an object.')
  expect(() => read(s.oneOf(['a', 'b']), 'c')).toThrow('one of a, b')
})
