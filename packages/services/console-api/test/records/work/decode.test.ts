import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { datumOf, decodePlain } from '../../../src/records/work/decode.ts'
import { indentJson } from '../../../src/records/work/indent-json.ts'

describe('datumOf', () => {
  test.each([
    [null, { format: 'null', text: '' }],
    ['', { format: 'text', text: '' }],
    ['null', { format: 'text', text: 'null' }],
    [' {"a":1}', { format: 'JSON', isCut: false }],
    ['{a:1}', { format: 'text' }],
    ['\0\0\0\x05', { format: 'hex', text: '00 00 00 05', note: 'has zero bytes', isCut: false }],
    [[255, 1, 2, 3, 4], { format: 'hex', text: 'ff 01 02 03', note: 'not UTF-8', isCut: true, bytes: 5 }],
    ['0123456789😀', { text: '0123456789', isCut: true }]
  ])('renders %j as %j', (data, datum) => {
    expect(datumOf(decodePlain(data === null ? null : Buffer.from(data)), 11)).toMatchObject(datum)
  })

  test('respects the length limit even if the value consists of deeply nested brackets', () => {
    const data = Buffer.from('['.repeat(600_000) + ']'.repeat(600_000))
    expect(datumOf(decodePlain(data), 5000, { indent: true })).toMatchObject({
      isCut: true,
      text: expect.stringMatching(/^[\s[]{5000}$/)
    })
  })
})

describe('indentJson', () => {
  test('preserves digits, duplicate keys and key order', () => {
    expect(indentJson('{"2":9007199254740993,"1":1.10,"1":"\\",{"}', 100)).toBe(
      '{\n  "2": 9007199254740993,\n  "1": 1.10,\n  "1": "\\",{"\n}'
    )
  })

  test('matches the output of JSON.stringify', () => {
    fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 5 }), (json) => {
        expect(indentJson(JSON.stringify(json), Infinity)).toBe(JSON.stringify(json, null, 2))
      })
    )
  })
})
