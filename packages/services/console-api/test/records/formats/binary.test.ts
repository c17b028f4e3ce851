import { err, ok } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { encode as encodeMessagePack } from '@msgpack/msgpack'
import { encode as encodeCbor } from 'cborg'
import fc from 'fast-check'
import { readBinary } from '../../../src/records/formats/binary.ts'
import { encodeJava } from '../../../src/records/formats/java.ts'
import { decodeAs } from '../../../src/records/work/decode.ts'

const hex = (digits: string): Buffer => Buffer.from(digits, 'hex')

/** The numbers are as Kafka's Java serializers write them. */
test.each([
  ['Long', '42', '000000000000002a'],
  ['Long', '-1', 'ffffffffffffffff'],
  ['Long', '9007199254740993', '0020000000000001'],
  ['Long', '-9223372036854775808', '8000000000000000'],
  ['Integer', '16843009', '01010101'],
  ['Integer', '1000000000', '3b9aca00'],
  ['Integer', '1767225600', '6955b900'],
  ['Short', '300', '012c'],
  ['Double', '-1.0', 'bff0000000000000'],
  ['Double', '3.14', '40091eb851eb851f'],
  ['Double', '1e+300', '7e37e43c8800759c'],
  ['Double', 'NaN', '7ff8000000000000'],
  ['Float', '19.99', '419feb85'],
  ['UUID', '123e4567-e89b-42d3-a456-426614174000', '123e4567e89b42d3a456426614174000']
] as const)('guesses and encodes the %s %s', (format, text, digits) => {
  expect(decodeAs(hex(digits))).toMatchObject({ format, text, isGuess: true })
  expect(encodeJava(format, text)).toEqual(hex(digits))
})

test('an explicit format is not marked as a guess, and a note explains why data does not fit it', () => {
  expect(decodeAs(Buffer.from('abcd'))).toMatchObject({ format: 'text' })
  expect(decodeAs(Buffer.from('abcd'), 'Integer')).toEqual({
    format: 'Integer',
    text: '1633837924',
    data: hex('61626364')
  })
  expect(decodeAs(hex('00000007'), 'Long')).toMatchObject({
    format: 'hex',
    note: 'not Long: expected 8 bytes, but found 4'
  })
})

describe('MessagePack and CBOR', () => {
  /** The first two documents are as Python's msgpack and cbor2 write them. */
  test.each([
    [
      'MessagePack',
      '85a174d7ff1d6f280069a42a4002c402ff0001cfffffffffffffffffa165d5056162a16ecb7ff8000000000000',
      '{"t":"2026-03-01T12:00:00.123456Z","2":"0xff00","1":18446744073709551615,"e":{"extension":5,"data":"ab"},"n":"NaN"}'
    ],
    [
      'CBOR',
      'a56174c1fb41da690a9007e6b46164c48221193aca6175d82550000000000000000000000000000000056162c3493fffffffffffffffff01d901028103',
      '{"t":"2026-03-01T12:00:00.123456Z","d":150.50,"u":"00000000-0000-0000-0000-000000000005","b":-1180591620717411303424,"1":[3]}'
    ],
    ['CBOR', 'bf61617f61626163ff61629ffa419feb85ffff', '{"a":"bc","b":[19.99]}'],
    ['CBOR', '8261616162', '["a","b"]'],
    ['MessagePack', '81a16101', '{"a":1}']
  ])('guesses %s for %s', (format, digits, text) => {
    expect(decodeAs(hex(digits))).toMatchObject({ format, text, isGuess: true })
  })

  const encoders = [
    ['MessagePack', encodeMessagePack],
    ['CBOR', encodeCbor]
  ] as const

  test.each(encoders)('reads any %s document, and rejects it if it is truncated', (format, encode) => {
    const scalar = fc.oneof(fc.string({ size: 'medium' }), fc.maxSafeInteger(), fc.integer(), fc.boolean())
    const document = fc.dictionary(
      fc.stringMatching(/^[a-z]{1,4}$/),
      fc.oneof(scalar, fc.array(scalar, { size: 'medium' }))
    )
    fc.assert(
      fc.property(document, fc.nat(), (value, cut) => {
        const data = Buffer.from(encode(value))
        const text = readBinary(format, data)
        expect(text.ok && JSON.parse(text.value)).toEqual(value)
        expect(readBinary(format, data.subarray(0, cut % data.length)).ok).toBe(false)
      }),
      { numRuns: 30 }
    )
  })

  test.each([
    ['MessagePack', 'dcffff'.repeat(30_000), 'incomplete'],
    ['MessagePack', 'ddffffffff', 'incomplete'],
    ['MessagePack', `${'91'.repeat(5000)}01`, 'nested deeper'],
    ['MessagePack', `${'81'.repeat(60)}${'01'.repeat(61)}`, 'keys are nested'],
    ['MessagePack', `dd000927c0${'90'.repeat(600_000)}`, 'more than 500000 items'],
    ['CBOR', '9affffffff01', 'incomplete'],
    ['CBOR', 'c6'.repeat(5000), 'nested deeper'],
    ['CBOR', `${'a1'.repeat(60)}${'01'.repeat(61)}`, 'keys are nested']
  ] as const)('rejects hostile %s (%#)', (format, digits, cause) => {
    expect(readBinary(format, hex(digits))).toEqual(err(expect.stringContaining(cause)))
  })

  test("accepts the text that Kafka's UUIDSerializer writes", () => {
    const text = '123e4567-e89b-42d3-a456-426614174000'
    expect(readBinary('UUID', Buffer.from(text))).toEqual(ok(text))
  })
})
