import {
  type DrawnSchema,
  floatBytes,
  listJson,
  objectJson,
  type Sample,
  type Samples,
  signedBytes,
  stored,
  varint,
  zigzag
} from './samples.ts'

interface ProtoType {
  readonly name: string
  readonly wireType: number
  /** The JSON of a field that is not set and does not track its presence. Undefined for a message. */
  readonly zero?: string
  readonly options?: string
  readonly draw: () => Sample<Buffer>
}

/** One field, or the fields of a `oneof`. */
interface Declaration {
  readonly text: string
  readonly draw: () => { readonly stored: Buffer; readonly members: [string, string][] }
}

const [VARINT, FIXED64, LENGTH, FIXED32] = [0, 1, 2, 5]
const imports = [
  'google/protobuf/timestamp.proto',
  'google/protobuf/wrappers.proto',
  'google/type/date.proto',
  'google/type/timeofday.proto',
  'confluent/meta.proto',
  'confluent/type/decimal.proto'
]

const tagged = (number: number, wireType: number, bytes: Buffer): Buffer =>
  Buffer.concat([
    varint(BigInt(8 * number + wireType)),
    ...(wireType === LENGTH ? [varint(BigInt(bytes.length))] : []),
    bytes
  ])
const int = (integer: bigint | number): Buffer => varint(BigInt.asUintN(64, BigInt(integer)))
const integerFields = (...integers: (bigint | number)[]): Buffer =>
  Buffer.concat(integers.map((integer, index) => tagged(index + 1, VARINT, int(integer))))

function secondsAndNanos(count: bigint): [bigint, bigint] {
  const nanos = ((count % 10n ** 9n) + 10n ** 9n) % 10n ** 9n
  return [(count - nanos) / 10n ** 9n, nanos]
}

export function drawProtobuf(samples: Samples): DrawnSchema {
  const messages: string[] = []
  const scalar = <Value>(
    name: string,
    wireType: number,
    zero: string,
    draw: () => Sample<Value>,
    encode: (value: Value) => Buffer
  ): ProtoType => ({
    name,
    wireType,
    zero,
    draw: () => stored(draw(), encode)
  })
  const wellKnown = <Value>(name: string, draw: () => Sample<Value>, encode: (value: Value) => Buffer): ProtoType => ({
    name,
    wireType: LENGTH,
    draw: () => stored(draw(), encode)
  })
  const integers = [32, 64].flatMap((bits) => {
    const fixed = (value: bigint) => Buffer.from(signedBytes(value, bits / 8).toReversed())
    const wireType = bits === 32 ? FIXED32 : FIXED64
    return [
      scalar(`int${bits}`, VARINT, '0', () => samples.integer(bits), int),
      scalar(`uint${bits}`, VARINT, '0', () => samples.integer(bits, false), int),
      scalar(`sint${bits}`, VARINT, '0', () => samples.integer(bits), zigzag),
      scalar(`fixed${bits}`, wireType, '0', () => samples.integer(bits, false), fixed),
      scalar(`sfixed${bits}`, wireType, '0', () => samples.integer(bits), fixed)
    ]
  })
  const string = scalar(
    'string',
    LENGTH,
    '""',
    () => samples.text(),
    (text) => Buffer.from(text)
  )
  const types: ProtoType[] = [
    ...integers,
    string,
    scalar(
      'bool',
      VARINT,
      'false',
      () => samples.boolean(),
      (is) => int(Number(is))
    ),
    scalar(
      'float',
      FIXED32,
      '0',
      () => samples.float(32),
      (value) => floatBytes(value, 32)
    ),
    scalar(
      'double',
      FIXED64,
      '0',
      () => samples.float(64),
      (value) => floatBytes(value, 64)
    ),
    scalar(
      'bytes',
      LENGTH,
      '""',
      () => samples.bytes(),
      (bytes) => bytes
    ),
    scalar(
      'State',
      VARINT,
      '"NEW"',
      () =>
        samples.pick([
          { stored: 0, json: '"NEW"' },
          { stored: 5, json: '"PAID"' }
        ]),
      int
    ),
    wellKnown('google.protobuf.Int64Value', () => samples.integer(64), integerFields),
    wellKnown('google.protobuf.StringValue', string.draw, (bytes) => tagged(1, LENGTH, bytes)),
    wellKnown(
      'google.protobuf.Timestamp',
      () => samples.timestamp(9),
      (count) => integerFields(...secondsAndNanos(count))
    ),
    wellKnown(
      'google.type.Date',
      () => samples.date('0001-01-01'),
      (days) => {
        const date = new Date(Number(days) * 86_400_000)
        return integerFields(date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate())
      }
    ),
    wellKnown(
      'google.type.TimeOfDay',
      () => samples.time(9),
      (count) => {
        const [seconds, nanos] = secondsAndNanos(count)
        return integerFields(seconds / 3600n, (seconds / 60n) % 60n, seconds % 60n, nanos)
      }
    ),
    {
      ...wellKnown(
        'confluent.type.Decimal',
        () => samples.decimal(30, 4),
        (unscaled) => Buffer.concat([tagged(1, LENGTH, signedBytes(unscaled, 16)), tagged(3, VARINT, int(4))])
      ),
      options:
        '[(confluent.field_meta) = { params: [{ key: "precision", value: "30" }, { key: "scale", value: "4" }] }]'
    }
  ]
  // The entries of a Protobuf map have no order, so no key is an array index, which JavaScript would move to the front.
  const keys = [
    { name: 'string', wireType: LENGTH, values: ['b', 'a', 'a b'], encode: (key: string) => Buffer.from(key) },
    {
      name: 'int64',
      wireType: VARINT,
      values: ['-9007199254740993', '-1', '9007199254740993'],
      encode: (key: string) => int(BigInt(key))
    }
  ]

  const typeOf = (depth: number): ProtoType =>
    depth > 0 && samples.chance(6) ? message(depth, 3) : samples.pick(types)

  function single(label: string, type: ProtoType, number: number, isSet = () => !samples.chance(4)): Declaration {
    const name = `field_${number}`
    return {
      text: `${label} ${type.name} ${name} = ${number} ${type.options ?? ''};`,
      draw() {
        if (!isSet()) return { stored: Buffer.alloc(0), members: [[name, (label === '' && type.zero) || 'null']] }
        const value = type.draw()
        return { stored: tagged(number, type.wireType, value.stored), members: [[name, value.json]] }
      }
    }
  }

  function repeated(type: ProtoType, number: number): Declaration {
    return {
      text: single('repeated', type, number).text,
      draw() {
        const items = samples.some(0, 3, type.draw)
        const bytes = Buffer.concat(items.map((item) => tagged(number, type.wireType, item.stored)))
        return { stored: bytes, members: [[`field_${number}`, listJson(items)]] }
      }
    }
  }

  function map(type: ProtoType, number: number): Declaration {
    const key = samples.pick(keys)
    return {
      text: `map<${key.name}, ${type.name}> field_${number} = ${number} ${type.options ?? ''};`,
      draw() {
        const entries = samples.some(0, 3, (index) => [key.values[index]!, type.draw()] as const)
        const bytes = entries.map(([name, value]) =>
          tagged(
            number,
            LENGTH,
            Buffer.concat([tagged(1, key.wireType, key.encode(name)), tagged(2, type.wireType, value.stored)])
          )
        )
        const json = objectJson(entries.map(([name, value]) => [name, value.json]))
        return { stored: Buffer.concat(bytes), members: [[`field_${number}`, json]] }
      }
    }
  }

  function oneof(first: ProtoType, number: number): Declaration {
    let chosen = 0
    const branches = [first, typeOf(0)].map((type, index) =>
      single('', { ...type, zero: 'null' }, number + index, () => chosen === index)
    )
    return {
      text: `oneof choice_${number} { ${branches.map(({ text }) => text).join(' ')} }`,
      draw() {
        chosen = samples.pick([0, 1, 2])
        return drawAll(branches)
      }
    }
  }

  function message(depth: number, count: number): ProtoType {
    const name = samples.name('Message')
    const kinds = [single.bind(null, ''), single.bind(null, ''), single.bind(null, 'optional'), repeated, map, oneof]
    const fields = samples.some(count, count, (index) => samples.pick(kinds)(typeOf(depth - 1), 2 * index + 1))
    // The registry's canonical text has the oneofs after the other fields.
    fields.sort((a, b) => Number(a.text.startsWith('oneof')) - Number(b.text.startsWith('oneof')))
    // The outermost message is completed last, and must come first.
    messages.unshift(`message ${name} {\n${fields.map(({ text }) => text).join('\n')}\n}`)
    const draw = () => {
      const { stored: bytes, members } = drawAll(fields)
      return { stored: bytes, json: objectJson(members) }
    }
    return { name, wireType: LENGTH, draw }
  }

  const root = message(3, 16)
  const lines = ['syntax = "proto3";', ...imports.map((path) => `import "${path}";`), ...messages]
  return {
    schema: [...lines, 'enum State { NEW = 0; PAID = 5; }'].join('\n'),
    // The zero selects the first message.
    draw: () => stored(root.draw(), (bytes) => Buffer.concat([Buffer.of(0), bytes]))
  }
}

function drawAll(declarations: readonly Declaration[]): ReturnType<Declaration['draw']> {
  const values = declarations.map(({ draw }) => draw())
  return { stored: Buffer.concat(values.map((one) => one.stored)), members: values.flatMap(({ members }) => members) }
}
