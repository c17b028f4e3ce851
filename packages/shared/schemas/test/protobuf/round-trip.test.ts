import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import protobufjs, { type Writer } from 'protobufjs'
import { codecOf, faultOf, proto, proto3, runs, standard, valueOf } from '../support.ts'

const imports = ['any', 'struct', 'timestamp', 'wrappers']
  .map((name) => `import "google/protobuf/${name}.proto";`)
  .join('')
const codecFor = (fields: string) =>
  codecOf(proto3(`${imports} message M { ${fields} } message N { float f = 1; } enum E { A = 0; B = 1; }`))
const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

interface Scalar {
  readonly type: string
  readonly write: (writer: Writer, number: number) => Writer
}

const scalar = <Value>(
  type: string,
  wireType: number,
  values: fc.Arbitrary<Value>,
  method = type
): fc.Arbitrary<Scalar> =>
  values.map((value) => ({
    type,
    write: (writer, number) => writer.uint32(number * 8 + wireType)[method as 'int32'](value as number)
  }))
const signed = fc.oneof(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), fc.bigInt(10_000_000n, 99_999_999n)).map(String)
const unsigned = fc.bigInt(0n, 2n ** 64n - 1n).map(String)
const keys = fc.oneof(
  scalar('int32', 0, fc.integer()),
  scalar('sint32', 0, fc.integer()),
  scalar('fixed32', 5, fc.nat(2 ** 32 - 1)),
  scalar('int64', 0, signed),
  scalar('sint64', 0, signed),
  scalar('sfixed64', 1, signed),
  scalar('uint64', 0, unsigned),
  scalar('bool', 0, fc.boolean()),
  scalar('string', 2, fc.constantFrom('', 'ö😀', '__proto__', '\ufeffa'))
)
const scalars = fc.oneof(
  keys,
  scalar('float', 5, fc.float()),
  scalar('double', 1, fc.double({ noNaN: true })),
  scalar('bytes', 2, fc.uint8Array()),
  scalar('E', 0, fc.integer({ min: -1, max: 3 }), 'int32')
)

/** Writes a field's bytes and returns its declaration. A field without a declaration is an unknown field. */
type Field = (writer: Writer, number: number) => string

const fields: fc.Arbitrary<Field> = fc.oneof(
  scalars.map(
    ({ type, write }): Field =>
      (writer, n) => (write(writer, n), `optional ${type} f_${n} = ${n};`)
  ),
  scalars.map(
    ({ type, write }): Field =>
      (writer, n) => (write(writer, n), `oneof o${n} { ${type} f_${n} = ${n}; }`)
  ),
  fc.tuple(keys, scalars).map(([key, value]): Field => (writer, n) => {
    value.write(key.write(writer.uint32(n * 8 + 2).fork(), 1), 2).ldelim()
    return `map<${key.type}, ${value.type}> f_${n} = ${n};`
  }),
  fc.tuple(scalars, scalars).map(([known, unknown]): Field => (writer, n) => {
    unknown.write(known.write(writer.uint32(n * 8 + 2).fork(), 1), 2).ldelim()
    return `message I${n} { optional ${known.type} a = 1; } repeated I${n} f_${n} = ${n};`
  })
)

test('random messages with random schemas encode to the same bytes after a round trip through JSON', () => {
  fc.assert(
    fc.property(fc.array(fields, { maxLength: 12 }), (all) => {
      const writer = protobufjs.Writer.create()
      const codec = codecFor(all.map((field, index) => field(writer, index + 1)).join(' '))
      const bytes = writer.finish()
      expect(hexOf(valueOf(codec.encode(valueOf(codec.decode({ bytes })))).bytes)).toBe(hexOf(bytes))
    }),
    runs(Number(process.env['VALUE_RUNS'] ?? 60))
  )
})

test.each([
  ['double', '-0.0'],
  ['float', '3.4028235e+38'],
  ['google.protobuf.DoubleValue', '-0.0'],
  ['google.protobuf.Int64Value', '"9007199254740993"'],
  ['google.protobuf.Struct', '{"a":[null,9007199254740992,"1"]}'],
  ['google.protobuf.Value', 'null'],
  ['google.protobuf.Any', '{"@type":"x/N","f":0.5}'],
  ['google.protobuf.Any', '{"typeUrl":"x/Other","value":"AA=="}'],
  ['google.protobuf.Timestamp', '{"seconds":"999999999999"}']
])('a field of type %s round-trips %s', (type, value) => {
  const codec = codecFor(`${type} a = 1;`)
  expect(valueOf(codec.decode(valueOf(codec.encode(`{"a":${value}}`)), standard))).toBe(`{"a":${value}}`)
})

test.each([
  ['int64', '9007199254740993.0', '"9007199254740993"'],
  ['int64', '"9.007199254740993e15"', '"9007199254740993"'],
  ['E', '1', '"B"']
])('a field of type %s stores %s as %s', (type, value, read) => {
  const codec = codecFor(`${type} a = 1;`)
  expect(valueOf(codec.decode(valueOf(codec.encode(`{"a":${value}}`)), standard))).toBe(`{"a":${read}}`)
})

test.each([
  ['double', '9007199254740993', 'would be rounded to 9007199254740992'],
  ['float', '16777217', 'would be rounded to 16777216'],
  ['float', '1e-60', 'would be rounded to 0'],
  ['float', '"1e300"', 'too large for a float'],
  ['int32', '1.0000000000000000001', 'an integer'],
  ['uint64', '-1', 'an integer from 0'],
  ['string', '9007199254740993', 'a string'],
  ['string', '"\\ud83d"', 'valid Unicode'],
  ['bytes', '"12.34"', 'base64'],
  ['google.protobuf.Struct', '{"id":9007199254740993}', 'would be rounded'],
  ['google.protobuf.Any', '{"@type":"x/N","f":1e300}', 'too large'],
  ['N', '{"@unknown":"DQAAgD8="}', 'fields that are not in the schema']
])('a field of type %s rejects %s', (type, value, reason) => {
  expect(faultOf(codecFor(`${type} a = 1;`).encode(`{"a":${value}}`)).message).toContain(reason)
})

test('encoding fails if two fields of a oneof are set', () => {
  expect(faultOf(codecFor('oneof o { int32 a = 1; int32 b = 2; }').encode('{"a":1,"b":2}')).message).toContain(
    'M.o has more than one value'
  )
})

test('proto2 preserves extensions as well as the unknown values of a closed enum', () => {
  const codec = codecOf(
    proto(`package p; message M { required int32 id = 1; optional E e = 2; extensions 100 to 200; }
    enum E { A = 0; } extend M { optional int32 my_mark = 100; }`)
  )
  const payload = { bytes: Buffer.from('0801a006021009', 'hex') }
  expect(valueOf(codec.decodeAndCheck(payload))).toEqual({
    text: '{"id":1,"e":null,"[p.my_mark]":2,"@unknown":"EAk="}',
    isReversible: true
  })
  expect(valueOf(codec.decode(payload, standard))).toBe('{"id":1,"[p.my_mark]":2}')
  expect(faultOf(codec.encode('{"id":1,"e":9}')).message).toContain('one of A')
})
