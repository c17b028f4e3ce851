import {
  type DrawnSchema,
  floatBytes,
  listJson,
  objectJson,
  type Sample,
  type Samples,
  signedBytes,
  stored,
  zigzag
} from './samples.ts'

interface AvroType {
  readonly type: unknown
  readonly draw: () => Sample<Buffer>
}

const sized = (bytes: Buffer): Buffer => Buffer.concat([zigzag(bytes.length), bytes])
const block = (items: readonly Buffer[]): Buffer =>
  Buffer.concat([...(items.length > 0 ? [zigzag(items.length), ...items] : []), zigzag(0)])
const nothing: AvroType = { type: 'null', draw: () => ({ stored: Buffer.alloc(0), json: 'null' }) }

export function drawAvro(samples: Samples): DrawnSchema {
  const integer = (type: unknown, draw: () => Sample<bigint>): AvroType => ({
    type,
    draw: () => stored(draw(), zigzag)
  })
  const long = integer('long', () => samples.integer(64))
  const string: AvroType = { type: 'string', draw: () => stored(samples.text(), (text) => sized(Buffer.from(text))) }
  const boolean: AvroType = { type: 'boolean', draw: () => stored(samples.boolean(), (is) => Buffer.of(Number(is))) }

  function decimal(): AvroType {
    const [precision, scale] = samples.pick([
      [4, 2],
      [18, 0],
      [9, 9],
      [38, 10]
    ])
    const isFixed = samples.chance(2)
    const physical = isFixed ? { type: 'fixed', name: samples.name('Fixed'), size: 16 } : { type: 'bytes' }
    const encode = (unscaled: bigint) => (isFixed ? signedBytes(unscaled, 16) : sized(signedBytes(unscaled, 16)))
    return {
      type: { ...physical, logicalType: 'decimal', precision, scale },
      draw: () => stored(samples.decimal(precision, scale), encode)
    }
  }

  function timestamp(): AvroType {
    const [unit, digits] = samples.pick([
      ['millis', 3],
      ['micros', 6],
      ['nanos', 9]
    ])
    const logicalType = `${samples.pick(['', 'local-'])}timestamp-${unit}`
    return integer({ type: 'long', logicalType }, () => samples.timestamp(digits))
  }

  function symbols(): AvroType {
    const names = ['NEW', 'PAID', 'SENT']
    const draw = () => {
      const name = samples.pick(names)
      return { stored: zigzag(names.indexOf(name)), json: `"${name}"` }
    }
    return { type: { type: 'enum', name: samples.name('Enum'), symbols: names }, draw }
  }

  const scalars: (() => AvroType)[] = [
    () => boolean,
    () => integer('int', () => samples.integer(32)),
    () => long,
    () => ({ type: 'float', draw: () => stored(samples.float(32), (value) => floatBytes(value, 32)) }),
    () => ({ type: 'double', draw: () => stored(samples.float(64), (value) => floatBytes(value, 64)) }),
    () => string,
    () => ({ type: 'bytes', draw: () => stored(samples.bytes(), sized) }),
    () => ({ type: { type: 'fixed', name: samples.name('Fixed'), size: 3 }, draw: () => samples.bytes(3) }),
    () => integer({ type: 'int', logicalType: 'date' }, () => samples.date()),
    () => integer({ type: 'int', logicalType: 'time-millis' }, () => samples.time(3)),
    () => integer({ type: 'long', logicalType: 'time-micros' }, () => samples.time(6)),
    timestamp,
    timestamp,
    decimal,
    symbols
  ]

  function array(item: AvroType): AvroType {
    const draw = () => {
      const items = samples.some(0, 3, item.draw)
      return { stored: block(items.map((one) => one.stored)), json: listJson(items) }
    }
    return { type: { type: 'array', items: item.type }, draw }
  }

  function map(item: AvroType): AvroType {
    const draw = () => {
      const entries = samples.some(0, 3, (index) => [['b', '2', '__proto__'][index]!, item.draw()] as const)
      return {
        stored: block(entries.map(([key, one]) => Buffer.concat([sized(Buffer.from(key)), one.stored]))),
        json: objectJson(entries.map(([key, { json }]) => [key, json]))
      }
    }
    return { type: { type: 'map', values: item.type }, draw }
  }

  function union(branches: readonly AvroType[]): AvroType {
    const draw = () => {
      const branch = samples.pick(branches)
      return stored(branch.draw(), (bytes) => Buffer.concat([zigzag(branches.indexOf(branch)), bytes]))
    }
    return { type: branches.map(({ type }) => type), draw }
  }

  function record(depth: number, count = 3): AvroType {
    const fields = samples.some(count, count, (index) => ({ name: `field_${index}`, ...any(depth - 1) }))
    const draw = () => {
      const values = fields.map((field) => field.draw())
      return {
        stored: Buffer.concat(values.map((one) => one.stored)),
        json: objectJson(values.map(({ json }, index) => [fields[index]!.name, json]))
      }
    }
    return { type: { type: 'record', name: samples.name('Record'), fields }, draw }
  }

  function required(depth: number): AvroType {
    if (depth === 0 || !samples.chance(3)) return samples.pick(scalars)()
    return samples.pick([() => array(any(depth - 1)), () => map(any(depth - 1)), () => record(depth)])()
  }

  function any(depth: number): AvroType {
    // The branches have different JSON types, so a value does not need the name of its branch.
    if (depth > 0 && samples.chance(8))
      return union([nothing, boolean, ...samples.pick([[long, string], [decimal()], [timestamp()]]), record(1)])
    return samples.chance(3) ? union([nothing, required(depth)]) : required(depth)
  }

  const { type, draw } = record(3, 16)
  return { schema: JSON.stringify(type), draw }
}
