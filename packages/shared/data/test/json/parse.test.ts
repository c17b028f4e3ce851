import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { type Json, parseJson, printJson, toPlain } from '../../src/index.ts'

const parsed = (text: string) => (parseJson(text) as { value: Json }).value

function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

describe('lossless JSON', () => {
  test('preserves key order and number precision', () => {
    const text = '{"b":1.10,"2":9007199254740993,"1":-0,"__proto__":{"a":1E400}}'
    expect(printJson(parsed(text))).toBe(text)
    expect(Object.keys(toPlain(parsed(text)) as object)).toContain('__proto__')
  })

  test('produces the same output as JSON.stringify', () => {
    fc.assert(
      fc.property(
        fc.jsonValue({ stringUnit: fc.constantFrom('a', '1', '"', '\\', '\n', '😀', '\ud800') }),
        fc.nat(2),
        (value, indent) => {
          expect(printJson(parsed(JSON.stringify(value, null, '\t')), indent)).toBe(JSON.stringify(value, null, indent))
        }
      ),
      { numRuns: 100 }
    )
  })

  test('accepts the same inputs as JSON.parse', () => {
    const unit = fc.constantFrom(...'{ } [ ] , : " "a" \\ \n 0 1 - . e null tru'.split(' '))
    fc.assert(
      fc.property(fc.string({ unit, maxLength: 6 }), (text) => parseJson(text).ok === isJson(text)),
      { numRuns: 1000 }
    )
  })

  test('reports the position of a syntax error', () => {
    expect(parseJson('{\n  "a" 1}')).toEqual({ ok: false, error: "expected ':' at line 2, column 7" })
    expect(parseJson('['.repeat(100_000))).toEqual({
      ok: false,
      error: 'nested deeper than 256 levels at line 1, column 257'
    })
  })
})
