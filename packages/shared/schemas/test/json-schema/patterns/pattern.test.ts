import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { nativePattern } from '../../../src/json-schema/patterns/classes.ts'
import { matcherOf } from '../../../src/json-schema/patterns/pattern.ts'
import { codecOf, faultOf, json, runs } from '../../support.ts'

const { raw } = String
const sequence = (parts: string[], maxLength: number) =>
  fc.array(fc.constantFrom(...parts), { maxLength }).map((chosen) => chosen.join(''))

describe('a pattern', () => {
  test("that is valid in ECMA-262 matches the same strings as in JavaScript's engine", () => {
    const tokens = raw`a . \s \S \w \d \b ^ $ | * + ? {2} {01,2} *? [^a\s] [\b-\r] [] [^] \u{1F600} \ud83d\ude00 \cJ \0 \P{L} (a|b) (?<n>.) \k<n> \1 (?=a) (?<!a)`
    const texts = fc.sample(sequence(Array.from('ab1 \n\r\v\u2028\xa0\ufeff😀é\0'), 3), runs(12))
    const patterns = fc.sample(sequence(tokens.split(' '), 4), runs(200)).filter((one) => nativePattern(one, 'u'))
    expect(patterns.length).toBeGreaterThan(100)
    const differs = (pattern: string) =>
      texts.some((text) => matcherOf(pattern)!(text) !== new RegExp(pattern, 'u').test(text))
    expect(patterns.filter(differs)).toEqual([])
  })

  test.each([
    [raw`^\p{L}+$`, 'Müller', 'p{L}'],
    [raw`^[\p{L}\'\-]+\ \pL$`, "O'Neil-Müller é", 'p{L} 1'],
    [raw`^[\w-.]+\@$`, 'a-b.c@', 'a,@'],
    [raw`^\p{Alnum}\p{Punct}\p{IsLatin}\p{InCyrillic}$`, '1!éж', 'é!éж'],
    [raw`\A\Qa.b\E\h\x{41}\z`, 'a.b A', 'axb A'],
    [raw`a\Z`, 'a\n', 'a\n\n'],
    ['^[a-z&&[^aeiou]]+$', 'xyz', 'xaz'],
    ['(?i)^é[^b](?-i)c$', 'éAc', 'éBc'],
    ['(?iu)^é$', 'É', 'e'],
    ['(?s)^a.b$', 'a\nb', 'ab'],
    ['(?m)^b$', 'a\nb\nc', 'ab\nc'],
    ['(?x) ^a + # repeated\n $', 'aa', 'a '],
    [raw`(?U)^\w$`, 'é', '-'],
    [raw`^(?>a|ab)(c)\1$`, 'acc', 'abcc'],
    ['^a*+[ab]$', 'aab', 'aa'],
    ['^[[]a{$', '[a{', 'a{'],
    [raw`^(?=.*\d)(?!.*\s).{4,}$`, 'abc1', 'abcd'],
    ['^a{2,2000}$', 'a'.repeat(2000), 'a']
  ])('supports the syntax in %j', (pattern, matching, other) => {
    expect([matching, other].map(matcherOf(pattern)!)).toEqual([true, false])
  })

  test('does not backtrack, whether it applies to a value or to a property name', () => {
    const [pattern, text] = [raw`^([a-zA-Z0-9]+\s?)*$`, `${'a'.repeat(10_000)}!`]
    expect(faultOf(codecOf(json({ pattern })).encode(`"${text}"`)).message).toContain('must match pattern')
    expect(codecOf(json({ patternProperties: { [pattern]: false } })).encode(`{"${text}":1}`).ok).toBe(true)
  })

  test('with lookaround is stopped if it backtracks for too long, and still works in the next task', async () => {
    const codec = codecOf(json({ pattern: '^(?=a)(a+)+$' }))
    expect(faultOf(codec.encode(`"${'a'.repeat(60)}b"`))).toEqual({
      kind: 'limit',
      message: expect.stringContaining('The pattern "^(?=a)(a+)+$" needs more than 1 s')
    })
    await Promise.resolve()
    expect(codec.encode('"aa"').ok).toBe(true)
  })

  test('that is invalid is reported as a schema error', () => {
    expect(faultOf(codecOf(json({ anyOf: [{ pattern: '(' }] })).encode('"a"'))).toEqual({
      kind: 'schema',
      message: expect.stringContaining('The pattern "(" is invalid')
    })
  })
})
