import { type Field, logicalTypes, PRECISION, RecordError, type Schema } from '@gregor/data'
import { PROTOBUF_PARAMETER } from '@gregor/schemas'
import type { FieldNumbers } from '@gregor/schemas/engine'
import type { FormatOptions } from '../registry/format.ts'
import { validFieldNames, validName } from '../registry/names.ts'

const scalars = {
  int8: 'int32',
  int16: 'int32',
  int32: 'int32',
  int64: 'int64',
  float32: 'float',
  float64: 'double',
  boolean: 'bool',
  string: 'string',
  bytes: 'bytes'
} as const

const logicalMessages = new Map<string | undefined, readonly [type: string, file: string]>([
  [logicalTypes.decimal, ['confluent.type.Decimal', 'confluent/type/decimal.proto']],
  [logicalTypes.date, ['google.type.Date', 'google/type/date.proto']],
  [logicalTypes.time, ['google.type.TimeOfDay', 'google/type/timeofday.proto']],
  [logicalTypes.timestamp, ['google.protobuf.Timestamp', 'google/protobuf/timestamp.proto']]
])

export const isMessage = (schema: Schema): boolean => schema.type === 'struct' || logicalMessages.has(schema.name)

export const numberAt = (numbers: FieldNumbers, index: number): FieldNumbers[number] =>
  numbers[index] ?? { number: index + 1, inner: [] }

export const entryFields = ({ keys, values }: { keys: Schema; values: Schema }): Field[] => [
  { name: 'key', schema: keys },
  { name: 'value', schema: values }
]

/** Returns the schema of the top-level message. A single value is written in one of Google's wrapper messages. */
export function messageSchemaOf(schema: Schema): Extract<Schema, { type: 'struct' }> {
  if (schema.type === 'struct') return schema
  if (schema.type === 'array' || schema.type === 'map' || isMessage(schema))
    throw new RecordError('Protobuf needs a struct or a primitive value. Wrap the data with the HoistField transform.')
  const name = `google.protobuf.${scalars[schema.type].replace(/^./, (first) => first.toUpperCase())}Value`
  const type = schema.type === 'int8' || schema.type === 'int16' ? 'int32' : schema.type
  return { type: 'struct', optional: false, name, fields: [{ name: 'value', schema: { type, optional: false } }] }
}

/** Prints the schema that Confluent's ProtobufConverter registers. A field without a number has its position. */
export class ProtoPrinter {
  readonly #options: FormatOptions
  readonly #imports = new Set<string>()
  #unnamedCount = 0

  constructor(options: FormatOptions) {
    this.#options = options
  }

  file(
    { name, fields }: Extract<Schema, { type: 'struct' }>,
    numbers: FieldNumbers = []
  ): { text: string; recordName: string } {
    const parts = this.#nameParts(name)
    const message = `message ${parts.at(-1)} ${this.#body(fields, numbers)}`
    const lines = [
      'syntax = "proto3";',
      ...(parts.length > 1 ? [`package ${parts.slice(0, -1).join('.')};`] : []),
      ...Array.from(this.#imports, (path) => `import "${path}";`)
    ]
    return { text: [...lines, message].join('\n'), recordName: parts.join('.') }
  }

  #nameParts(name: string | undefined): string[] {
    return (name || `ConnectDefault${++this.#unnamedCount}`).split('.').map((part) => validName(part, this.#options))
  }

  #body(fields: readonly Field[], numbers: FieldNumbers): string {
    const names = validFieldNames(fields, this.#options)
    const nested = new Map<string, string>()
    const define = (wanted: string, members: readonly Field[], inner: FieldNumbers): string => {
      const body = this.#body(members, inner)
      let name = wanted
      while (names.includes(name) || (nested.get(name) ?? body) !== body) name = name.replace(/(Entry)?$/, 'Message$1')
      nested.set(name, body)
      return name
    }
    const lines = fields.map(({ schema }, index) => {
      const item = schema.type === 'array' ? schema.items : schema
      if (item !== schema && (item.type === 'array' || item.type === 'map'))
        throw new RecordError(`Protobuf cannot represent field ${names[index]}, which is an array of arrays or maps.`)
      const isOptional = schema.optional && this.#options.marksOptional
      const label = schema.type === 'array' || schema.type === 'map' ? 'repeated ' : isOptional ? 'optional ' : ''
      const { number, inner } = numberAt(numbers, index)
      const type = this.#typeOf(item, (name, members) => define(name, members, inner))
      return `${label}${type} ${names[index]} = ${number}${this.#metaOf(item)};`
    })
    return ['{', ...lines, ...Array.from(nested, ([name, body]) => `message ${name} ${body}`), '}'].join('\n')
  }

  #typeOf(schema: Schema, define: (name: string, fields: readonly Field[]) => string): string {
    const logical = logicalMessages.get(schema.name)
    if (logical !== undefined) {
      this.#imports.add(logical[1])
      return `.${logical[0]}`
    }
    if (schema.type === 'struct') return define(this.#nameParts(schema.name).at(-1)!, schema.fields)
    if (schema.type === 'map') return define(`${this.#nameParts(schema.name).at(-1)}Entry`, entryFields(schema))
    return scalars[schema.type as keyof typeof scalars]
  }

  #metaOf({ type, name, parameters }: Schema): string {
    // Confluent's converter drops the names of Debezium's types, so a sink would mistake a date for an integer.
    // `params` is a map of strings, in which other readers look up only the keys that they know.
    const typeName = name?.startsWith('io.debezium.') ? name : undefined
    // Confluent's converter also drops schema parameters, such as the scale of a decimal string.
    const own = Object.entries(parameters ?? {}).map(([key, value]) => [PROTOBUF_PARAMETER + key, value] as const)
    const params: Record<string, string | undefined> =
      name === logicalTypes.decimal
        ? { precision: parameters?.[PRECISION], scale: parameters?.['scale'] ?? '0' }
        : {
            'connect.type': type === 'int8' || type === 'int16' ? type : undefined,
            'connect.name': typeName,
            ...Object.fromEntries(own)
          }
    const pairs = Object.entries(params).flatMap(([key, value]) =>
      value === undefined ? [] : `{ key: ${JSON.stringify(key)}, value: ${JSON.stringify(value)} }`
    )
    if (pairs.length === 0) return ''
    this.#imports.add('confluent/meta.proto')
    return ` [(confluent.field_meta) = { params: [${pairs.join(', ')}] }]`
  }
}
