import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { avro, codecOf, faultOf, runs, standard, valueOf } from '../support.ts'

/** A schema and a matching binary value. This file has its own encoder, which is independent of the code under test. */
interface Sample {
  readonly schema: unknown
  readonly bytes: Buffer
}

function long(value: bigint | number): Buffer {
  const bytes: number[] = []
  let rest = BigInt(value) < 0n ? -2n * BigInt(value) - 1n : 2n * BigInt(value)
  for (; rest >= 128n; rest /= 128n) bytes.push(Number(rest % 128n) + 128)
  return Buffer.from([...bytes, Number(rest)])
}

function twosComplement(value: bigint, size?: number): Buffer {
  let length = size ?? 1
  while (BigInt.asIntN(8 * length, value) !== value) length++
  return Buffer.from(Array.from({ length }, (_, at) => Number((value >> BigInt(8 * (length - 1 - at))) & 255n)))
}

const sized = (bytes: Buffer): Buffer => Buffer.concat([long(bytes.length), bytes])
const ieee = (array: Float32Array | Float64Array): Buffer => Buffer.from(array.buffer)
const decimal = (precision: number, scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision, scale })
const event = (name: string, type: unknown = 'long') => ({ type: 'record', name, fields: [{ name: 'order', type }] })

/** Strings and keys that could be mistaken for another branch or for a union wrapper. */
const texts = fc.constantFrom(
  '',
  'A',
  'ab',
  'YWI=',
  '1970-01-01',
  'NaN',
  '12.34',
  '7',
  'é',
  '😀',
  'string',
  'map',
  'null',
  'a',
  '1'.repeat(20)
)
const integers = (bits: number) =>
  fc.oneof(fc.bigInt(-3n, 3n), fc.bigInt(-(2n ** BigInt(bits - 1)), 2n ** BigInt(bits - 1) - 1n))
const unscaled = (precision: number) =>
  fc.oneof(fc.bigInt(-9n, 9n), fc.bigInt(1n - 10n ** BigInt(precision), 10n ** BigInt(precision) - 1n))

function simple(name: string): fc.Arbitrary<Sample> {
  const of = <Value>(schema: unknown, values: fc.Arbitrary<Value>, write: (value: Value) => Buffer) =>
    values.map((value): Sample => ({ schema, bytes: write(value) }))
  const decimals = fc.tuple(fc.integer({ min: 1, max: 38 }), fc.nat(38)).chain(([precision, scale]) => {
    const type = decimal(precision, scale % (precision + 1))
    return fc.oneof(
      of(type, unscaled(precision), (value) => sized(twosComplement(value))),
      of({ ...type, type: 'fixed', name: `${name}D`, size: 16 }, unscaled(precision), (value) =>
        twosComplement(value, 16)
      )
    )
  })
  return fc.oneof(
    of('null', fc.constant(0), () => Buffer.alloc(0)),
    of('boolean', fc.nat(1), (value) => Buffer.of(value)),
    of('int', integers(32), long),
    of('long', integers(64), long),
    of({ type: 'int', logicalType: 'date' }, integers(32), long),
    of({ type: 'int', logicalType: 'time-millis' }, integers(32), long),
    of({ type: 'long', logicalType: 'time-micros' }, integers(64), long),
    of({ type: 'long', logicalType: 'timestamp-millis' }, integers(64), long),
    of({ type: 'long', 'connect.name': 'io.debezium.time.MicroTimestamp' }, integers(64), long),
    of({ type: 'long', logicalType: 'timestamp-nanos' }, integers(64), long),
    of('float', fc.oneof(fc.float(), fc.nat(3)), (value) => ieee(Float32Array.of(value))),
    of('double', fc.oneof(fc.double({ noNaN: true }), fc.nat(3)), (value) => ieee(Float64Array.of(value))),
    of('string', texts, (text) => sized(Buffer.from(text))),
    of('bytes', texts, (text) => sized(Buffer.from(text))),
    of({ type: 'fixed', name: `${name}F`, size: 2 }, fc.constantFrom('ab', 'é'), (text) => Buffer.from(text)),
    of({ type: 'enum', name: `${name}E`, symbols: ['A', 'ab'] }, fc.nat(1), long),
    of(
      { type: 'bytes', logicalType: 'big-decimal' },
      fc.tuple(unscaled(30), fc.integer({ min: -9, max: 40 })),
      ([value, scale]) => sized(Buffer.concat([sized(twosComplement(value)), long(scale)]))
    ),
    decimals
  )
}

/** Generated on demand, because building the whole tree of arbitraries takes seconds. */
const lazily = <Value>(make: () => fc.Arbitrary<Value>) => fc.constant(0).chain(make)

function single(name: string, depth: number): fc.Arbitrary<Sample> {
  if (depth === 0) return simple(name)
  const inner = lazily(() => samples(`${name}i`, depth - 1))
  return fc.oneof(
    { weight: 3, arbitrary: lazily(() => simple(name)) },
    inner.map(({ schema, bytes }) => ({
      schema: { type: 'array', items: schema },
      bytes: Buffer.concat([long(2), bytes, bytes, long(0)])
    })),
    fc.tuple(inner, texts).map(([{ schema, bytes }, key]) => ({
      schema: { type: 'map', values: schema },
      bytes: Buffer.concat([long(1), sized(Buffer.from(key)), bytes, long(0)])
    })),
    {
      weight: 2,
      arbitrary: fc.tuple(inner, fc.constantFrom('a', 'string', name)).map(([{ schema, bytes }, field]) => ({
        schema: { type: 'record', name, fields: [{ name: field, type: schema }] },
        bytes
      }))
    }
  )
}

function branchName({ schema }: Sample): string {
  const { name, type } = schema as { name?: string; type?: string }
  return name ?? type ?? (schema as string)
}

function samples(name: string, depth: number): fc.Arbitrary<Sample> {
  const branches = fc.tuple(...['a', 'b', 'c', 'd'].map((letter) => lazily(() => single(name + letter, depth))))
  const union = fc.tuple(branches, fc.nat()).map(([all, pick]) => {
    const unique = [...new Map(all.map((one) => [branchName(one), one])).values()]
    const index = pick % unique.length
    return { schema: unique.map(({ schema }) => schema), bytes: Buffer.concat([long(index), unique[index]!.bytes]) }
  })
  return fc.oneof(
    lazily(() => single(name, depth)),
    { weight: 2, arbitrary: union }
  )
}

const codecFor = (schema: unknown) => codecOf(avro(JSON.stringify(schema)))

/** Encodes the text, decodes it again and returns the result. */
function stored(schema: unknown, text: string, isStandardJson = false): string {
  const codec = codecFor(schema)
  return valueOf(codec.decode(valueOf(codec.encode(text, { isStandardJson }))))
}

test('random values of random schemas encode to the same bytes after a round trip through JSON', () => {
  fc.assert(
    fc.property(samples('T', 2), ({ schema, bytes }) => {
      const codec = codecFor(schema)
      expect(Buffer.from(valueOf(codec.encode(valueOf(codec.decode({ bytes })))).bytes)).toEqual(bytes)
      const again = codec.encode(valueOf(codec.decode({ bytes }, standard)), standard)
      if (again.ok) expect(Buffer.from(again.value.bytes)).toEqual(bytes)
      else expect(again.error.message).toContain('Send the amount as a JSON number')
    }),
    runs(Number(process.env['VALUE_RUNS'] ?? 400))
  )
})

describe('a decimal', () => {
  test.each([
    [decimal(10, 2), '12.34', '12.34'],
    [decimal(10, 2), '-1.28', '-1.28'],
    [decimal(10, 2), '5e-1', '0.50'],
    [decimal(10, 2), '12.3400', '12.34'],
    [decimal(10, 2), '"\\u0004Ò"', '12.34'],
    [decimal(10, 2), '"09"', '123.45'],
    [decimal(38, 2), '12345678901234567.89', '12345678901234567.89'],
    [decimal(38, 2), '"12345678901234567.89"', '12345678901234567.89'],
    [{ ...decimal(4, 0), type: 'fixed', name: 'D', size: 8 }, '-7', '-7'],
    [['null', decimal(10, 2)], '12.34', '12.34'],
    [['null', decimal(10, 2)], '{"bytes":12.34}', '12.34']
  ])('with type %j, %s is stored as %s', (schema, text, amount) => {
    expect(stored(schema, text)).toBe(amount)
    expect(stored(schema, text, true)).toBe(amount)
  })

  test.each(['12.34', '1.5', '100', '-50', '1,50', '1e3', '12.34 EUR', 'BNI=', ''])(
    'rejects the string "%s" at every precision',
    (text) => {
      for (const schema of [decimal(4, 2), decimal(10, 2), ['null', decimal(38, 0)]])
        for (const isStandardJson of [false, true])
          expect(faultOf(codecFor(schema).encode(`"${text}"`, { isStandardJson })).message).toContain('without quotes')
    }
  )

  test("a string of one or two digits is treated as bytes only in Avro's JSON encoding", () => {
    expect(stored(decimal(10, 2), '"2"', true)).toBe('0.50')
    expect(faultOf(codecFor(decimal(10, 2)).encode('"2"')).message).toContain('the decimal 0.50')
  })

  test.each(['12.345', '100000000', '1e999999999', '1e-999999999'])(
    'rejects %s, which exceeds the precision or scale',
    (text) => {
      expect(faultOf(codecFor(decimal(10, 2)).encode(text)).message).toContain('8 digits before the point and 2 after')
    }
  )

  test("is printed as a byte string in Avro's JSON encoding", () => {
    expect(valueOf(codecFor(decimal(10, 2)).decode({ bytes: Buffer.from('043039', 'hex') }, standard))).toBe('"09"')
  })
})

describe('an unwrapped value', () => {
  test.each([
    [['double', 'long'], '9007199254740993', '{"long":9007199254740993}'],
    [['null', 'bytes', 'string'], '"café"', '{"string":"café"}'],
    [[{ type: 'fixed', name: 'F', size: 2 }, 'string'], '"ab"', '{"string":"ab"}'],
    [['float', 'int'], '16777217', '{"int":16777217}'],
    [['float', 'long'], '123456790', '{"long":123456790}'],
    [['float', 'double'], '1e300', '{"double":1e+300}'],
    [['float', 'double'], '0.1', '{"double":0.1}'],
    [['int', 'double'], '1e-300', '{"double":1e-300}'],
    [[decimal(10, 2), 'string'], '"12.34"', '{"string":"12.34"}'],
    ['long', '9007199254740993.0', '9007199254740993'],
    ['float', '0.100000001', '0.1'],
    ['float', '2097152.2', '2097152.3'],
    ['double', '0.10000000000000001', '0.1']
  ])('with schema %j, %s is stored as %s', (schema, text, expected) => {
    const codec = codecFor(schema)
    expect(valueOf(codec.decode(valueOf(codec.encode(text)), standard))).toBe(expected)
  })

  test.each([
    ['double', '9007199254740993', 'would be rounded to 9007199254740992 as a double'],
    [['null', 'float'], '1e300', 'too large for a float'],
    [['float', 'double'], '{"float":16777217}', 'would be rounded to 16777216'],
    ['double', '1e999', 'too large for a double'],
    ['float', '1e-60', 'would be rounded to 0'],
    ['int', '1.0000000000000000001', 'must be of type int'],
    ['string', '"\\ud83d"', 'an unpaired surrogate'],
    [{ type: 'map', values: 'int' }, '{"\\ud83d":1}', 'an unpaired surrogate'],
    [
      [event('Paid'), event('Cancelled')],
      '{"order":7}',
      'matches both Paid and Cancelled. Specify its type, as in {"Paid":'
    ],
    [[event('a.Paid'), event('b.Paid')], '{"Paid":{"order":7}}', 'order']
  ])('with schema %j, %s is rejected', (schema, text, reason) => {
    expect(faultOf(codecFor(schema).encode(text)).message).toContain(reason)
  })

  test.each([
    [[event('Paid'), event('Cancelled')], '{"Paid":{"order":7}}', '{"Paid":{"order":7}}'],
    [[event('Paid'), event('Named', 'string')], '{"Named":{"order":"a"}}', '{"order":"a"}'],
    [['null', event('Paid')], '{"Paid":{"order":7}}', '{"order":7}'],
    [['int', 'long'], '{"int":5}', '5'],
    [['int', 'long'], '{"long":5}', '{"long":5}'],
    [['null', 'string', 'long'], '{"long":5}', '5']
  ])('with schema %j, the branch is named only if needed: %s is read as %s', (schema, text, read) => {
    const codec = codecFor(schema)
    expect(valueOf(codec.decode(valueOf(codec.encode(text))))).toBe(read)
  })
})

test.each([
  ['an array split into blocks', { type: 'array', items: 'int' }, '03040204020600', '[1,2,3]'],
  ['a padded decimal', decimal(10, 2), '04ff80', '-1.28'],
  ['a decimal that exceeds its precision', decimal(2, 0), '043039', '12345']
])('%s is decoded but reported as not reversible', (_, schema, hex, text) => {
  expect(valueOf(codecFor(schema).decodeAndCheck({ bytes: Buffer.from(hex, 'hex') }))).toEqual({
    text,
    isReversible: false
  })
})

test('invalid UTF-8 is not silently decoded as a different string', () => {
  expect(faultOf(codecFor('string').decode({ bytes: Buffer.from('02ff', 'hex') })).message).toContain('not valid UTF-8')
})
