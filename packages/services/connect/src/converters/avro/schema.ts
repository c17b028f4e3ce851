import {
  avroTimeName,
  bufferOf,
  isConnectTime,
  isTime,
  logicalOf,
  logicalTypes,
  PRECISION,
  RecordError,
  scaleOf,
  type Schema,
  type Value
} from '@gregor/data'
import { AVRO_NAMESPACE, AVRO_PRECISION } from '@gregor/schemas'
import type { FormatOptions } from '../registry/format.ts'
import { validFieldNames, validName } from '../registry/names.ts'

const primitives = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes'
} as const

/**
 * Confluent's converter assigns Avro logical types only to Kafka Connect's own types, so other readers see Debezium's
 * time types as plain integers.
 */
function timeNameOf(schema: Schema, { isNative }: FormatOptions): string | undefined {
  const logical = schema.type !== 'string' && (isNative || isConnectTime(schema.name)) ? logicalOf(schema) : undefined
  // Avro has no time-of-day type with nanosecond precision.
  return isTime(logical) && !(logical.kind === 'time' && logical.nanos === 1n) ? avroTimeName(logical) : undefined
}

/** An Avro map needs string keys, so a map with other keys becomes an array of entries. */
export const hasStringKeys = ({ keys }: { readonly keys: Schema }): boolean => keys.type === 'string' && !keys.optional

const hasDefault = (schema: Schema): boolean => (schema.default ?? null) !== null

/** A default value must belong to the first branch of a union. */
export const isNullFirst = (schema: Schema): boolean => schema.type === 'struct' || !hasDefault(schema)

const object = (members: Readonly<Record<string, string | undefined>>): string =>
  `{${Object.entries(members)
    .flatMap(([name, json]) => (json === undefined ? [] : `${JSON.stringify(name)}:${json}`))
    .join(',')}}`

/** `JSON.stringify` returns undefined if the value is undefined. */
const json = (value: unknown): string | undefined => JSON.stringify(value)

/** Prints the Avro schema that Confluent's AvroConverter registers for a schema. */
export class AvroSchemaPrinter {
  readonly #options: FormatOptions
  /** The schema that first defined each record name. */
  readonly #records = new Map<string, string>()
  #unnamedCount = 0

  constructor(options: FormatOptions) {
    this.#options = options
  }

  print(schema: Schema): string {
    const type = this.#required(schema)
    if (!schema.optional) return type
    return isNullFirst(schema) ? `["null",${type}]` : `[${type},"null"]`
  }

  fullName(name: string | undefined): string {
    if (name === undefined)
      return `${AVRO_NAMESPACE}.ConnectDefault${++this.#unnamedCount > 1 ? this.#unnamedCount : ''}`
    return name.replaceAll(/[^.]+/g, (part) => validName(part, this.#options))
  }

  #required(schema: Schema): string {
    const metadata = {
      'connect.doc': json(schema.doc),
      'connect.version': json(schema.version),
      'connect.parameters': json(schema.parameters),
      'connect.default': hasDefault(schema) ? this.#value(schema, schema.default!) : undefined,
      'connect.name': json(schema.name),
      'connect.type': schema.type === 'int8' || schema.type === 'int16' ? json(schema.type) : undefined,
      logicalType: json(timeNameOf(schema, this.#options))
    }
    if (schema.type === 'struct') return this.#record(this.fullName(schema.name), schema.fields, metadata)
    if (schema.type === 'array') return object({ type: '"array"', items: this.print(schema.items), ...metadata })
    if (schema.type === 'map') {
      if (hasStringKeys(schema)) return object({ type: '"map"', values: this.print(schema.values), ...metadata })
      const fields = [
        { name: 'key', schema: schema.keys },
        { name: 'value', schema: schema.values }
      ]
      // Confluent gives all unnamed entries the same name, which fails if a record has two different maps.
      const taken = [...this.#records.keys()].filter((name) => name.startsWith(`${AVRO_NAMESPACE}.MapEntry`)).length
      const name = this.fullName(schema.name ?? `${AVRO_NAMESPACE}.MapEntry${taken === 0 ? '' : taken + 1}`)
      const marker = name === `${AVRO_NAMESPACE}.MapEntry` ? {} : { 'connect.internal.type': '"MapEntry"' }
      return object({ type: '"array"', items: this.#record(name, fields, marker), ...metadata })
    }
    const type = json(primitives[schema.type])!
    if (schema.name === logicalTypes.decimal) {
      const precision = json(Number(schema.parameters?.[PRECISION] ?? AVRO_PRECISION))
      return object({ type, scale: json(scaleOf(schema)), precision, ...metadata, logicalType: '"decimal"' })
    }
    return Object.values(metadata).every((value) => value === undefined) ? type : object({ type, ...metadata })
  }

  #record(
    fullName: string,
    fields: readonly { name: string; schema: Schema }[],
    metadata: Record<string, string | undefined>
  ): string {
    const layout = JSON.stringify(fields, (_, value: unknown) => (typeof value === 'bigint' ? `${value}` : value))
    const earlier = this.#records.get(fullName)
    if (earlier === layout) return json(fullName)!
    if (earlier !== undefined)
      throw new RecordError(`An Avro schema cannot contain two different structs named ${fullName}.`)
    this.#records.set(fullName, layout)
    const dot = fullName.lastIndexOf('.')
    const fieldNames = validFieldNames(fields, this.#options)
    const printed = fields.map(({ schema }, index) =>
      object({
        name: json(fieldNames[index]),
        type: this.print(schema),
        default: this.#fieldDefault(schema)
      })
    )
    const names = { name: json(fullName.slice(dot + 1)), namespace: json(fullName.slice(0, Math.max(dot, 0))) }
    return object({ type: '"record"', ...names, fields: `[${printed.join(',')}]`, ...metadata })
  }

  #fieldDefault(schema: Schema): string | undefined {
    if (schema.optional && isNullFirst(schema)) return 'null'
    const fallback = hasDefault(schema) ? this.#value(schema, schema.default!) : undefined
    // JSON has no notation for NaN and the infinities.
    return fallback === 'null' ? undefined : fallback
  }

  #value(schema: Schema, value: Value): string {
    if (value === null) return 'null'
    if (value instanceof Uint8Array) return json(bufferOf(value).toString('latin1'))!
    if (schema.type === 'array')
      return `[${(value as Value[]).map((item) => this.#value(schema.items, item)).join(',')}]`
    if (schema.type === 'struct') {
      const members = schema.fields.map(({ name, schema: inner }, index) => [
        validName(name, this.#options),
        this.#value(inner, (value as Value[])[index] ?? null)
      ])
      return object(Object.fromEntries(members) as Record<string, string>)
    }
    if (schema.type !== 'map') return typeof value === 'bigint' ? String(value) : json(value)!
    const entries = Array.from(value as Map<Value, Value>, ([key, item]) => ({
      key: this.#value(schema.keys, key),
      value: this.#value(schema.values, item)
    }))
    if (!hasStringKeys(schema)) return `[${entries.map(object).join(',')}]`
    return `{${entries.map((entry) => `${entry.key}:${entry.value}`).join(',')}}`
  }
}
