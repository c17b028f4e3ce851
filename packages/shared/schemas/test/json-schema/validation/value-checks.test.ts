import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { codecOf, directions, json, runs } from '../../support.ts'

describe('numbers are compared exactly', () => {
  test.each([
    ['{"multipleOf":0.01}', '150000.05', '150000.051'],
    ['{"multipleOf":0.01}', '-12345678901234567890.07', '0.010000000000000000001'],
    ['{"multipleOf":0.125}', '1e999999999', '1e-999999999'],
    ['{"multipleOf":3}', '9007199254740993', '1e308'],
    ['{"multipleOf":1e-400}', '-0.0', '1e-401'],
    ['{"maximum":9223372036854775807}', '9223372036854775807.0', '9223372036854775808'],
    ['{"minimum":-9223372036854775808}', '-9223372036854775808', '-9223372036854775809'],
    ['{"exclusiveMaximum":1}', '0.99999999999999999999', '10e-1'],
    ['{"exclusiveMinimum":0}', '1e-400', '-0'],
    ['{"type":"integer"}', '1.0e400', '1.00000000000000000001'],
    ['{"enum":[9007199254740993]}', '9007199254740993.0', '9007199254740992'],
    ['{"const":{"a":[1],"b":0}}', '{"b":-0,"a":[1.0]}', '{"a":[1.00000000000000000001],"b":0}'],
    ['{"const":1,"enum":[1,2]}', '1', '2'],
    ['{"uniqueItems":true}', '[9007199254740992,9007199254740993,"1e0",1]', '[{"a":1,"b":2},{"b":2.0,"a":1}]']
  ])('the schema %s accepts %s and rejects %s', (schema, good, bad) => {
    const codec = codecOf(json(schema))
    expect([codec.encode(good).ok, codec.encode(bad).ok]).toEqual([true, false])
  })

  test('multipleOf and maximum agree with integer arithmetic at any scale', () => {
    const [amounts, steps] = [fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n }), fc.bigInt({ min: 1n, max: 40n })]
    fc.assert(
      fc.property(amounts, steps, fc.integer({ min: -30, max: 30 }), (amount, step, power) => {
        const codec = codecOf(json(`{"multipleOf":${step}e${power},"maximum":${amount * step}e${power}}`))
        for (const value of [-step, -1n, 0n, 1n, step].map((offset) => amount * step + offset))
          expect(codec.encode(`${value * 100n}e${power - 2}`).ok).toBe(value % step === 0n && value <= amount * step)
      }),
      runs(30)
    )
  })

  test.each([
    ['{"multipleOf":150000.05}', '{"multipleOf":0.01}'],
    ['{"maximum":0.1}', '{"maximum":0.10000000000000000001}'],
    ['{"enum":[1e30]}', '{"enum":[1000000000000000000000000000000,1]}']
  ])('the change from %s to %s is only backward compatible', (old, candidate) => {
    expect(directions(json(old), json(candidate))).toBe('yes / no')
  })
})

describe('formats', () => {
  test.each<[string, string[], string[]]>([
    [
      'date-time',
      ['2026-02-03T04:05:06.7+01:00'],
      ['yesterday', '2026-02-03T04:05:06', '2026-02-03 04:05:06Z', '2026-02-03T04:05:06+0100']
    ],
    ['date', ['2024-02-29'], ['2026-02-29', '2026-2-3']],
    ['time', ['04:05:06Z'], ['04:05:06', '04:05:06+01']],
    [
      'email',
      ['ada@example.org', 'müller@münchen.de', '"a b"@example.org', 'a@[192.0.2.1]'],
      ['nobody', 'a@localhost', 'a@[1.2]']
    ],
    ['hostname', ['localhost', 'münchen.de'], ['a_b.org', 'example.org.']],
    ['ipv4', ['192.0.2.1'], ['192.0.2.256']],
    ['ipv6', ['fe80::1%eth0'], ['1::2::3']],
    ['uri', ['https://example.org/ä?ids[]=1'], ['/relative', 'https://example.org/a b']],
    ['uri-reference', ['../a'], ['a"b']],
    ['uri-template', ['/{a.b}'], ['/{a']],
    ['json-pointer', ['/a~0'], ['a']],
    ['relative-json-pointer', ['1/a'], ['/a']],
    ['regex', ['(?i)a'], ['(']],
    ['uuid', ['not checked by Confluent'], []],
    ['constructor', ['unknown'], []]
  ])('"%s" accepts %j and rejects %j', (format, good, bad) => {
    const codec = codecOf(json({ format }))
    expect([...good, ...bad, 1].filter((value) => codec.encode(JSON.stringify(value)).ok)).toEqual([...good, 1])
  })

  test.each([
    ['http://json-schema.org/draft-04/schema#', ['email']],
    ['http://json-schema.org/draft-07/schema#', ['email', 'date', 'uri']],
    ['https://json-schema.org/draft/2020-12/schema', []]
  ])('under the meta-schema %s, only the formats %j are checked', ($schema, checked) => {
    const rejects = (format: string) => !codecOf(json({ $schema, format })).encode('"x"').ok
    expect(['email', 'date', 'uri'].filter(rejects)).toEqual(checked)
  })
})
