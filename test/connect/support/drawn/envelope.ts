import { type DrawnSchema, listJson, objectJson, type Sample, type Samples, signedBytes, stored } from './samples.ts'

interface ConnectType {
  readonly schema: Readonly<Record<string, unknown>>
  /** The stored form is the JSON in the payload. */
  readonly draw: () => Sample<string>
}

const KAFKA = 'org.apache.kafka.connect.data.'
const DEBEZIUM = 'io.debezium.time.'

const base64 = (unscaled: bigint): string => `"${signedBytes(unscaled, 16).toString('base64')}"`

/** Draws the JSON of Kafka Connect's converter, in which each record includes its schema. */
export function drawEnvelope(samples: Samples): DrawnSchema {
  const plain = (type: string, draw: () => Sample<unknown>): ConnectType => ({
    schema: { type },
    draw() {
      const { json } = draw()
      return { stored: json, json }
    }
  })
  const counted = (type: string, name: string, draw: () => Sample<bigint>): ConnectType => ({
    schema: { type, name, version: 1 },
    draw: () => stored(draw(), String)
  })
  const decimal = { type: 'bytes', name: `${KAFKA}Decimal`, parameters: { scale: '4' } }
  const column = '__debezium.source.column.'
  const scalars: ConnectType[] = [
    ...[8, 16, 32, 64].map((bits) => plain(`int${bits}`, () => samples.integer(bits))),
    plain('boolean', () => samples.boolean()),
    plain('float', () => samples.float(32)),
    plain('double', () => samples.float(64)),
    plain('string', () => samples.text()),
    plain('bytes', () => samples.bytes()),
    counted('int32', `${KAFKA}Date`, () => samples.date()),
    counted('int32', `${KAFKA}Time`, () => samples.time(3)),
    counted('int64', `${KAFKA}Timestamp`, () => samples.timestamp(3)),
    counted('int32', `${DEBEZIUM}Date`, () => samples.date()),
    ...['', 'Micro', 'Nano'].flatMap((unit, index) => [
      counted(index === 0 ? 'int32' : 'int64', `${DEBEZIUM}${unit}Time`, () => samples.time(3 + 3 * index)),
      counted('int64', `${DEBEZIUM}${unit}Timestamp`, () => samples.timestamp(3 + 3 * index))
    ]),
    { ...plain('string', () => samples.timestamp(6)), schema: { type: 'string', name: `${DEBEZIUM}ZonedTimestamp` } },
    { schema: decimal, draw: () => stored(samples.decimal(30, 4), base64) },
    { ...plain('bytes', () => samples.decimal(30, 4)), schema: decimal },
    {
      schema: {
        type: 'string',
        parameters: { [`${column}type`]: 'NUMERIC', [`${column}length`]: '20', [`${column}scale`]: '2' }
      },
      draw() {
        const { json } = samples.decimal(20, 2)
        return { stored: `"${json}"`, json }
      }
    },
    {
      schema: {
        type: 'struct',
        name: 'io.debezium.data.VariableScaleDecimal',
        fields: [
          { type: 'int32', optional: false, field: 'scale' },
          { type: 'bytes', optional: false, field: 'value' }
        ]
      },
      draw() {
        const scale = samples.pick([0, 3, 20])
        return stored(samples.decimal(30, scale), (unscaled) => `{"scale":${scale},"value":${base64(unscaled)}}`)
      }
    }
  ]

  const objectOf = (members: readonly (readonly [string, Sample<string>])[]): Sample<string> => ({
    stored: objectJson(members.map(([name, value]) => [name, value.stored])),
    json: objectJson(members.map(([name, value]) => [name, value.json]))
  })

  const array = (item: ConnectType): ConnectType => ({
    schema: { type: 'array', items: item.schema },
    draw() {
      const items = samples.some(0, 3, item.draw)
      return { stored: `[${items.map((one) => one.stored).join()}]`, json: listJson(items) }
    }
  })

  /** A map whose keys are not strings is stored as an array of pairs. */
  function map(item: ConnectType): ConnectType {
    const [type, keys] = samples.pick([
      ['string', ['b', 'a', '__proto__']],
      ['int32', ['10', '-1', '2']]
    ])
    const draw = () => {
      const entries = samples.some(0, 3, (index) => [keys[index]!, item.draw()] as const)
      const pairs = `[${entries.map(([key, value]) => `[${key},${value.stored}]`).join()}]`
      return stored(objectOf(entries), (object) => (type === 'string' ? object : pairs))
    }
    return { schema: { type: 'map', keys: { type, optional: false }, values: item.schema }, draw }
  }

  function struct(depth: number, count = 3): ConnectType {
    const fields = samples.some(count, count, (index) => ({ name: `field_${index}`, ...any(depth - 1) }))
    return {
      schema: { type: 'struct', fields: fields.map(({ name, schema }) => ({ ...schema, field: name })) },
      draw: () => objectOf(fields.map(({ name, draw }) => [name, draw()]))
    }
  }

  function any(depth: number): ConnectType {
    const nested = [() => array(any(depth - 1)), () => map(any(depth - 1)), () => struct(depth)]
    const { schema, draw } = depth > 0 && samples.chance(4) ? samples.pick(nested)() : samples.pick(scalars)
    const optional = samples.chance(2)
    return {
      schema: { ...schema, optional },
      draw: () => (optional && samples.chance(4) ? { stored: 'null', json: 'null' } : draw())
    }
  }

  const root = struct(3, 16)
  const schema = JSON.stringify({ ...root.schema, optional: false })
  return {
    schema,
    draw: () => stored(root.draw(), (payload) => Buffer.from(`{"schema":${schema},"payload":${payload}}`))
  }
}
