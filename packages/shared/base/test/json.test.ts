import { expect, test } from '@jest/globals'
import { isObject, tryParseJson } from '../src/json.ts'

test('text that is not JSON can be told from null', () => {
  expect(['{"a":1}', 'null', '', '{'].map(tryParseJson)).toStrictEqual([{ a: 1 }, null, undefined, undefined])
})

test('arrays and null are not objects', () => {
  expect([{}, [], null, 'a'].map(isObject)).toEqual([true, false, false, false])
})
