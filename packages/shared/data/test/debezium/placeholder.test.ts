import { expect, test } from '@jest/globals'
import { JsonNumber, type Value } from '../../src/index.ts'
import { placeholderTest } from '../../src/debezium/placeholder.ts'

const text = '__debezium_unavailable_value'
const bytes = Buffer.from(text)
const isPlaceholder = placeholderTest(text)

test.each<[string, Value]>([
  ['text', text],
  ['bytes', bytes],
  ['bytes without a schema', bytes.toString('base64')],
  ['an array of text', [text]],
  ['an array of integers', [...bytes]],
  ['an array of integers without a schema', [...bytes].map((byte) => new JsonNumber(String(byte)))],
  ['an array of UUIDs', ['b68a35a7-17ad-35b3-af2a-ae46edb4545a']],
  ['a map', new Map([[text, text]])],
  ['a map as JSON', `{"${text}":"${text}"}`]
])('recognizes the placeholder for %s', (_, value) => {
  expect(isPlaceholder(value)).toBe(true)
})

test('does not mistake similar values for the placeholder', () => {
  expect([`${text} `, '', [], [text, text], bytes.subarray(1), null, 95].filter(isPlaceholder)).toEqual([])
})
