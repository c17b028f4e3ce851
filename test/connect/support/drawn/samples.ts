// The files in this directory encode values and predict their JSON without any of Gregor's code.
import type { Random } from '@gregor/base'

/** A value in the form that its format stores, and the JSON that every interface must show for it. */
export interface Sample<Stored> {
  readonly stored: Stored
  readonly json: string
}

/** A schema for the values of one topic. `draw` returns a value without the registry's prefix. */
export interface DrawnSchema {
  readonly schema: string
  readonly draw: () => Sample<Buffer>
}

const texts = ['', 'a', 'Zoë', '"\\/', '\n\t\u0001', '😀', '12', '2024-01-01', ',"payload":']
const floats = ['0', '1', '-1.5', '0.1', '1234567.5', '1.5e-10', '3.4e+38', 'NaN', 'Infinity', '-Infinity']
const doubles = [...floats, '0.30000000000000004', '1.7976931348623157e+308', '5e-324']

export const objectJson = (members: readonly (readonly [name: string, json: string])[]): string =>
  `{${members.map(([name, json]) => `${JSON.stringify(name)}:${json}`).join()}}`

export const listJson = (items: readonly Sample<unknown>[]): string => `[${items.map(({ json }) => json).join()}]`

export const stored = <From, To>(sample: Sample<From>, encode: (value: From) => To): Sample<To> => ({
  stored: encode(sample.stored),
  json: sample.json
})

export function varint(unsigned: bigint): Buffer {
  const bytes: number[] = []
  for (; unsigned > 127n; unsigned >>= 7n) bytes.push(Number(unsigned & 127n) + 128)
  return Buffer.from([...bytes, Number(unsigned)])
}

export const zigzag = (integer: bigint | number): Buffer =>
  varint(integer < 0 ? -2n * BigInt(integer) - 1n : 2n * BigInt(integer))

export const floatBytes = (value: number, bits: 32 | 64): Buffer =>
  Buffer.from((bits === 32 ? Float32Array : Float64Array).of(value).buffer)

/** Returns a big-endian integer in two's complement. */
export const signedBytes = (integer: bigint, length: number): Buffer =>
  Buffer.from(
    BigInt.asUintN(8 * length, integer)
      .toString(16)
      .padStart(2 * length, '0'),
    'hex'
  )

export class Samples {
  readonly #random: Random
  #nameCount = 0

  constructor(random: Random) {
    this.#random = random
  }

  pick<const Item>(items: readonly Item[]): Item {
    return items[this.#random.int(items.length)]!
  }

  chance(oneIn: number): boolean {
    return this.#random.int(oneIn) === 0
  }

  some<Item>(min: number, max: number, make: (index: number) => Item): Item[] {
    return Array.from({ length: min + this.#random.int(max - min + 1) }, (_, index) => make(index))
  }

  name(prefix: string): string {
    return `${prefix}${++this.#nameCount}`
  }

  boolean(): Sample<boolean> {
    const value = this.chance(2)
    return { stored: value, json: String(value) }
  }

  integer(bits: number, isSigned = true): Sample<bigint> {
    const wanted = this.pick([0n, 7n, -1n, 2n ** 53n + 1n, 2n ** BigInt(bits - 1), 2n ** BigInt(bits - 1) - 1n])
    const value = isSigned ? BigInt.asIntN(bits, wanted) : BigInt.asUintN(bits, wanted)
    return { stored: value, json: String(value) }
  }

  float(bits: 32 | 64): Sample<number> {
    const text = this.pick(bits === 32 ? floats : doubles)
    return { stored: Number(text), json: Number.isFinite(Number(text)) ? text : `"${text}"` }
  }

  text(): Sample<string> {
    const text = this.pick(texts) + this.pick(texts)
    return { stored: text, json: JSON.stringify(text) }
  }

  bytes(length = this.#random.int(5)): Sample<Buffer> {
    const bytes = Buffer.from(this.#random.bytes(length))
    return { stored: bytes, json: `"${bytes.toString('base64')}"` }
  }

  /** Returns the unscaled integer. */
  decimal(precision: number, scale: number): Sample<bigint> {
    const whole = String(BigInt(this.#digits(this.pick([0, precision - scale]))))
    const fraction = this.#digits(scale)
    const sign = this.chance(2) && /[1-9]/.test(whole + fraction) ? '-' : ''
    return { stored: BigInt(sign + whole + fraction), json: `${sign}${whole}${scale > 0 ? '.' : ''}${fraction}` }
  }

  /** Returns the days since 1970. */
  date(first = '0000-12-31'): Sample<bigint> {
    const text = this.pick([first, '0001-01-01', '1582-10-10', '9999-12-31', this.#instant().slice(0, 10)])
    return { stored: BigInt(Date.parse(text) / 86_400_000), json: `"${text}"` }
  }

  /** Returns the units since midnight. `digits` is 3 for milliseconds, 6 for microseconds and 9 for nanoseconds. */
  time(digits: number): Sample<bigint> {
    const clock = this.pick(['00:00:00', '23:59:59', this.#instant().slice(11)])
    return this.#withFraction(clock, Date.parse(`1970-01-01T${clock}Z`), digits, '')
  }

  /** Returns the units since 1970. Nanoseconds fit in 64 bits only from 1678 to 2262. */
  timestamp(digits: number): Sample<bigint> {
    const extremes = digits < 9 ? ['0000-12-31T23:00:00', '0001-01-01T00:00:00', '9999-12-31T23:59:59'] : []
    const text = this.pick([...extremes, '1969-12-31T23:59:59', this.#instant(), this.#instant()])
    return this.#withFraction(text, Date.parse(`${text}Z`), digits, 'Z')
  }

  #digits(count: number): string {
    return this.some(count, count, () => this.pick([0, 0, 1, 5, 9])).join('')
  }

  #instant(): string {
    return new Date((this.#random.int(2 ** 31) - 2 ** 30) * 3001).toISOString().slice(0, 19)
  }

  #withFraction(text: string, wholeMs: number, digits: number, zone: string): Sample<bigint> {
    const fraction = this.#digits(this.pick([0, 1, digits]))
    return {
      stored: BigInt(wholeMs / 1000) * 10n ** BigInt(digits) + BigInt(fraction.padEnd(digits, '0')),
      json: `"${text}${`.${fraction}`.replace(/\.?0*$/, '')}${zone}"`
    }
  }
}
