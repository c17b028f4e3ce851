import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import {
  anySchema,
  countedTime,
  decimalBytes,
  jsonOf,
  logicalTypes,
  PRECISION,
  type PrimitiveType,
  resolver,
  type Schema,
  textDecimalSchema,
  unscaledBytes,
  type Value
} from '../../src/index.ts'

const of = (type: PrimitiveType, name?: string): Schema => ({ type, optional: true, ...(name && { name }) })
const time = (name: string, type: PrimitiveType = 'int64') => of(type, `io.debezium.time.${name}`)
const decimal = (precision: number, scale: number): Schema => ({
  ...of('bytes', logicalTypes.decimal),
  parameters: { scale: `${scale}`, [PRECISION]: `${precision}` }
})
const struct = (fields: Record<string, Schema>, isUnion = false): Schema => ({
  type: 'struct',
  optional: true,
  isUnion,
  fields: Object.entries(fields).map(([name, schema]) => ({ name, schema }))
})
const either = struct({ int: of('int32'), string: of('string') }, true)

function resolved(writer: Schema, value: Value, reader: Schema, truncatesTimes = false) {
  const mismatches: string[] = []
  const resolve = resolver(writer, reader, {
    truncatesTimes: () => truncatesTimes,
    onMismatch: ({ path, json }) => void mismatches.push(`${path.join('.')} ${json}`)
  })
  return { json: jsonOf(reader, resolve(value)), mismatches }
}

test.each<[string, Schema, Value, Schema, string]>([
  ['an int as a long', of('int32'), 5, of('int64'), '5'],
  ['a float as a double', of('float32'), Math.fround(0.1), of('float64'), '0.1'],
  ['NaN as a float', of('float64'), NaN, of('float32'), '"NaN"'],
  ['an int as a decimal', of('int32'), 5, decimal(4, 2), '5.00'],
  ['a decimal with more places', decimal(5, 2), decimalBytes('199.90', 2)!, decimal(9, 4), '199.9000'],
  ['a decimal with fewer places', decimal(9, 4), decimalBytes('199.9', 4)!, decimal(5, 2), '199.90'],
  ['a decimal string', textDecimalSchema(undefined, true), '1.5', decimal(5, 2), '1.50'],
  ['milliseconds as microseconds', time('Timestamp'), 1500, time('MicroTimestamp'), '"1970-01-01T00:00:01.5Z"'],
  ['a date as a timestamp', time('Date', 'int32'), 1, time('Timestamp'), '"1970-01-02T00:00:00Z"'],
  ['infinity in another unit', time('Timestamp'), 2n ** 63n - 1n, time('MicroTimestamp'), '"infinity"'],
  ['a zoned infinity', time('ZonedTimestamp', 'string'), '-infinity', time('Timestamp'), '"-infinity"'],
  ['a long as a timestamp', of('int64'), 1000, time('Timestamp'), '"1970-01-01T00:00:01Z"'],
  ['a timestamp as a long', time('Timestamp'), 1000, of('int64'), '1000'],
  ['bytes as a string', of('bytes'), Buffer.from('é'), of('string'), '"é"'],
  ['a string as bytes', of('string'), 'a', of('bytes'), '"YQ=="'],
  ['a branch as its type', either, [7, null], of('int64'), '7'],
  ['a value as a branch', of('string'), 'a', either, '"a"'],
  ['a struct as JSON', struct({ day: time('Date', 'int32') }), [0], anySchema, '{"day":"1970-01-01"}']
])('reads %s', (_, writer, value, reader, json) => {
  expect(resolved(writer, value, reader)).toEqual({ json, mismatches: [] })
})

test.each<[string, Schema, Value, Schema]>([
  ['2147483648', of('int64'), 2 ** 31, of('int32')],
  ['-1', of('int64'), -1, { ...of('int64'), logical: { kind: 'uint64' } }],
  ['9007199254740993', of('int64'), 9_007_199_254_740_993n, of('float64')],
  ['1.5', of('float64'), 1.5, of('int64')],
  ['1.234', decimal(5, 3), decimalBytes('1.234', 3)!, decimal(5, 2)],
  ['1000', of('int32'), 1000, decimal(5, 2)],
  ['"NaN"', textDecimalSchema(undefined, true), 'NaN', decimal(5, 2)],
  ['"1970-01-01T00:00:00.000001Z"', time('MicroTimestamp'), 1, time('Timestamp')],
  ['"00:00:01"', time('MicroTime'), 1e6, time('MicroTimestamp')],
  ['"12"', of('string'), '12', of('int64')],
  ['"/w=="', of('bytes'), Buffer.of(255), of('string')],
  ['"a"', either, [null, 'a'], of('int64')],
  ['null', of('int32'), null, { type: 'int32', optional: false }]
])('reports that %s does not fit, and keeps the other fields', (json, writer, value, reader) => {
  const row = (a: Schema) => struct({ inner: struct({ a }), b: of('int32') })
  expect(resolved(row(writer), [[value], 1], row(reader))).toEqual({
    json: '{"inner":{"a":null},"b":1}',
    mismatches: [`inner.a ${json}`]
  })
})

test('cuts a time towards the past if the reader asks for it', () => {
  expect(resolved(time('NanoTimestamp'), -1, time('MicroTimestamp'), true).json).toBe('"1969-12-31T23:59:59.999999Z"')
})

test('a decimal keeps its amount, unless its digits do not fit', () => {
  const scales = fc.nat(6)
  fc.assert(
    fc.property(fc.bigInt(0n, 99_999n), fc.nat(4), scales, scales, (digits, zeros, from, to) => {
      const text = String(digits * 10n ** BigInt(zeros)).padStart(from + 1, '0')
      const [whole, fraction] = [text.slice(0, text.length - from), text.slice(text.length - from).replace(/0+$/, '')]
      const fits = fraction.length <= to && whole.replace(/^0+/, '').length <= 8 - to
      const expected = to === 0 ? whole : `${whole}.${fraction.padEnd(to, '0')}`
      const { json } = resolved(decimal(20, from), unscaledBytes(BigInt(text)), decimal(8, to))
      expect(json).toBe(fits ? expected : 'null')
    }),
    { seed: 1, numRuns: 500 }
  )
})

test('with `roundsFloats`, a float takes the nearest value unless that is infinite', () => {
  const options = { roundsFloats: () => true, onMismatch() {} }
  const texts = ['0.33333333333333333333', 'NaN', '1e400', 'NAN']
  expect(texts.map(resolver(textDecimalSchema(undefined, true), of('float64'), options))).toEqual([
    1 / 3,
    NaN,
    null,
    null
  ])
  expect(resolver(of('int64'), of('float32'), options)(2 ** 24 + 1)).toBe(2 ** 24)
})

test("a reader's time can name the unit of plain integers, or refuse them", () => {
  const micros = countedTime({ kind: 'timestamp', nanos: 1000n }, true)
  const reader = (plainNanos: bigint | null): Schema => ({ ...of('int64'), logical: { ...micros, plainNanos } })
  expect(resolved(of('int64'), 1500, reader(1_000_000n)).json).toBe('"1970-01-01T00:00:01.5Z"')
  expect(resolved(of('int64'), 1500, reader(null))).toEqual({ json: 'null', mismatches: [' 1500'] })
})

test('a field that has moved to another number keeps its values, unless its old number is in use', () => {
  const message = (numbers: Record<string, number>): Schema => ({
    type: 'struct',
    optional: true,
    fields: Object.entries(numbers).map(([name, number]) => ({ name, number, schema: of('int32') }))
  })
  expect(resolved(message({ a: 1, b: 2 }), [10, 20], message({ a: 3, b: 4, c: 2 })).json).toBe(
    '{"a":10,"b":null,"c":20}'
  )
})
