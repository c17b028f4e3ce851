import {
  type Field,
  fits,
  logicalTypes,
  mismatch,
  Mismatch,
  scaleOf,
  type Schema,
  unscaledOf,
  type Value,
  valueForNull,
  wrongType
} from '@gregor/data'
import { PROTOBUF_NULL_OFFSET } from '@gregor/schemas'
import { type FieldNumbers, protoWriter, type ProtoWriter, stableNumbers } from '@gregor/schemas/engine'
import type { FormatOptions, FormatWriter } from '../registry/format.ts'
import { entryFields, isMessage, messageSchemaOf, numberAt, ProtoPrinter } from './schema.ts'

type Write = (output: ProtoWriter, value: Value) => unknown

const [VARINT, FIXED64, LENGTH, FIXED32] = [0, 1, 2, 5]
const part = (type: 'int32' | 'int64' | 'bytes'): Field => ({ name: 'value', schema: { type, optional: false } })
const int32 = part('int32')

export function protobufWriter(schema: Schema, options: FormatOptions, numbers: FieldNumbers = []): FormatWriter {
  const message = messageSchemaOf(schema)
  const write = fieldsWriter(message.fields, numbers, options)
  const file = new ProtoPrinter(options).file(message, numbers)
  const following = (versions: readonly string[]) => protobufWriter(schema, options, stableNumbers(file.text, versions))
  return {
    ...file,
    // The number in a wrapper message is Google's.
    ...(message === schema && { following }),
    write(value) {
      const output = protoWriter()
      write(output, message === schema ? value : [value])
      return { bytes: output.finish(), indexes: [0] }
    }
  }
}

function fieldsWriter(fields: readonly Field[], numbers: FieldNumbers, options: FormatOptions): Write {
  const writers = fields.map(({ schema }, index) => fieldWriter(schema, numberAt(numbers, index), options))
  return (output, row) => {
    let index = 0
    try {
      for (; index < writers.length; index++) writers[index]!(output, (row as Value[])[index] ?? null)
    } catch (error) {
      throw Mismatch.inField(error, fields[index]!.name)
    }
  }
}

function fieldWriter(schema: Schema, { number, inner }: FieldNumbers[number], options: FormatOptions): Write {
  const write = presentWriter(schema, number, inner, options)
  const isValid = fits[schema.type]
  const hasPresence = isMessage(schema) || (schema.optional && options.marksOptional)
  const marksNull = options.marksOptional && (schema.type === 'array' || schema.type === 'map')
  return (output, value) => {
    const present = value ?? valueForNull(schema, options.replacesNull || !schema.optional)
    if (present === null && marksNull) output.uint32((PROTOBUF_NULL_OFFSET + number) * 8 + VARINT).bool(true)
    if (present === null) return
    if (!isValid(present)) wrongType(schema)
    if (hasPresence || !isZero(present)) write(output, present)
  }
}

const isZero = (value: Value): boolean =>
  Object.is(value, 0) ||
  value === 0n ||
  value === '' ||
  value === false ||
  (value instanceof Uint8Array && value.length === 0)

function presentWriter(schema: Schema, number: number, inner: FieldNumbers, options: FormatOptions): Write {
  const item = schema.type === 'array' ? schema.items : schema
  const [wireType, write] = valueWriter(item, inner, options)
  const tagged: Write = (output, value) => write(output.uint32(number * 8 + wireType), value)
  if (schema.type === 'map')
    return (output, map) => {
      for (const entry of map as Map<Value, Value>) tagged(output, entry)
    }
  if (schema.type !== 'array') return tagged
  const isPacked = wireType !== LENGTH
  const writeItem = isPacked ? write : tagged
  return (output, value) => {
    const items = value as Value[]
    if (items.length === 0) return
    if (isPacked) output.uint32(number * 8 + LENGTH).fork()
    for (const one of items) {
      if (one === null) mismatch('has a null element, which Protobuf cannot hold')
      writeItem(output, fits[item.type](one) ? one : wrongType(item))
    }
    if (isPacked) output.ldelim()
  }
}

function valueWriter(
  schema: Schema,
  inner: FieldNumbers,
  options: FormatOptions
): readonly [wireType: number, write: Write] {
  const message = (fields: readonly Field[], partsOf = (value: Value) => value) => {
    const write = fieldsWriter(fields, inner, options)
    const delimited: Write = (output, value) => {
      write(output.fork(), partsOf(value))
      output.ldelim()
    }
    return [LENGTH, delimited] as const
  }
  if (schema.name === logicalTypes.decimal)
    return message([part('bytes'), int32, int32], (value) => decimalParts(value as Uint8Array, scaleOf(schema)))
  if (schema.name === logicalTypes.date) return message([int32, int32, int32], (days) => dateParts(Number(days)))
  if (schema.name === logicalTypes.time)
    return message([int32, int32, int32, int32], (millis) => timeParts(Number(millis)))
  if (schema.name === logicalTypes.timestamp)
    return message([part('int64'), int32], (millis) => timestampParts(Number(millis)))
  switch (schema.type) {
    case 'struct':
      return message(schema.fields)
    case 'map':
      return message(entryFields(schema))
    case 'string':
      return [LENGTH, (output, value) => output.string(value as string)]
    case 'bytes':
      return [LENGTH, (output, value) => output.bytes(value as Uint8Array)]
    case 'boolean':
      return [VARINT, (output, value) => output.bool(value as boolean)]
    case 'float32':
      return [FIXED32, (output, value) => output.float(value as number)]
    case 'float64':
      return [FIXED64, (output, value) => output.double(value as number)]
    default:
      return [VARINT, (output, value) => output.int64(typeof value === 'bigint' ? halvesOf(value) : (value as number))]
  }
}

const halvesOf = (value: bigint) => ({
  low: Number(BigInt.asIntN(32, value)),
  high: Number(value >> 32n),
  unsigned: false
})

const decimalParts = (bytes: Uint8Array, scale: number): Value[] => [
  bytes,
  String(unscaledOf(bytes)).replace('-', '').length,
  scale
]

function dateParts(days: number): Value[] {
  const date = new Date(days * 86_400_000)
  if (Number.isNaN(date.getTime())) mismatch('is a date that is out of range')
  return [date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate()]
}

function timeParts(millis: number): Value[] {
  const seconds = Math.floor(millis / 1000)
  return [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60, (millis % 1000) * 1e6]
}

function timestampParts(millis: number): Value[] {
  const seconds = Math.floor(millis / 1000)
  return [seconds, (millis - seconds * 1000) * 1e6]
}
