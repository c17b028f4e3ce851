import {
  inUtc,
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  logicalTypes,
  parseJson,
  PRECISION,
  RecordError,
  type Schema,
  type Value
} from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'
import { attempt, AvroReader, type AvroType, decodeNextAvro, encodeAvro, parseAvro } from '@gregor/schemas/engine'
import { expansionLimit, type FormatOptions, type FormatReader, NoConnectSchema } from '../registry/format.ts'
import { NAMESPACE, PRECISION_DEFAULT } from './schema.ts'

type Read = (input: AvroReader) => Value
type Union = Extract<AvroType, { kind: 'union' }>

interface Mapped {
  readonly schema: Schema
  readonly read: Read
}

/** An array of empty records takes no space, so its length is not limited by the size of the data. */
const EMPTY_ITEMS_MAX = 1000

const connectNames: Partial<Record<string, string>> = {
  'int date': logicalTypes.date,
  'int time-millis': logicalTypes.time,
  'long timestamp-millis': logicalTypes.timestamp
}
const nativeNames: typeof connectNames = {
  ...connectNames,
  'long time-micros': 'io.debezium.time.MicroTime',
  'long timestamp-micros': 'io.debezium.time.MicroTimestamp',
  'long timestamp-nanos': 'io.debezium.time.NanoTimestamp',
  'long local-timestamp-millis': 'io.debezium.time.Timestamp',
  'long local-timestamp-micros': 'io.debezium.time.MicroTimestamp',
  'long local-timestamp-nanos': 'io.debezium.time.NanoTimestamp'
}

function invalid(what: string): never {
  throw new RecordError(`The data does not match its Avro schema: ${what}.`)
}

const textOf = (json: Json | undefined): string | undefined =>
  typeof json === 'string' ? json : json instanceof JsonNumber ? json.text : undefined

export function avroReader(source: SchemaSource, options: FormatOptions): FormatReader {
  const { root } = parseAvro(source, false)
  const { schema, read } = new AvroMapper(options).map(root)
  return ({ bytes }) => {
    if (root.kind === 'bytes') return { schema, value: bytes }
    const input = new AvroReader(bytes)
    const value = read(input)
    return input.left === 0 ? { schema, value } : invalid('there are bytes after its end')
  }
}

/** Maps the schema of a container file, which stores values back to back, without length prefixes. */
export function avroFileValues(text: string): { readonly schema: Schema | null; readonly read: Read } {
  const { root } = parseAvro({ type: 'AVRO', text, references: [] }, false)
  try {
    return new AvroMapper({ isNative: true }).map(root)
  } catch (error) {
    if (!(error instanceof NoConnectSchema)) throw error
    return {
      schema: null,
      read(input) {
        const json = parseJson(decodeNextAvro(root, input, { unions: 'plain', typed: true }))
        return json.ok ? json.value : invalid(json.error)
      }
    }
  }
}

function readBlocks(input: AvroReader, readItem: () => unknown): void {
  let itemsLeft = input.left + EMPTY_ITEMS_MAX
  for (let count = input.count(); count !== 0; count = input.count()) {
    // A negative count is followed by the size of the block.
    if (count < 0) input.integer()
    if ((itemsLeft -= Math.abs(count)) < 0) invalid('an array or a map is too long')
    for (let left = Math.abs(count); left > 0; left--) readItem()
  }
}

class AvroMapper {
  readonly #options: Pick<FormatOptions, 'isNative'>
  readonly #limited = expansionLimit()

  constructor(options: Pick<FormatOptions, 'isNative'>) {
    this.#options = options
  }

  map(type: AvroType, fieldDefault?: Json): Mapped {
    if (type.kind === 'union') return this.#union(type)
    const { schema, read } = this.#limited(() => this.#plain(type))
    const { properties } = type
    const logicalType = `${type.kind} ${textOf(properties.get('logicalType'))}`
    const logicalName = (this.#options.isNative ? nativeNames : connectNames)[logicalType]
    const zone = logicalName !== undefined && /^long timestamp-(?:micros|nanos)$/.test(logicalType) ? inUtc : {}
    const ownName = 'name' in type && !type.name.startsWith(`${NAMESPACE}.ConnectDefault`) ? type.name : undefined
    const connectName = textOf(properties.get('connect.name'))
    const isDebezium = this.#options.isNative && connectName?.startsWith('io.debezium.time.') === true
    const name = schema.name ?? (isDebezium ? connectName : logicalName) ?? connectName ?? ownName
    const [version, doc] = ['connect.version', 'connect.doc'].map((key) => textOf(properties.get(key)))
    const parameters = { ...schema.parameters, ...zone, ...parametersOf(properties.get('connect.parameters')) }
    const fallback = fieldDefault ?? properties.get('connect.default')
    const encoded =
      fallback === undefined ? undefined : attempt(() => encodeAvro(type, fallback, { isStandardJson: true }))
    return {
      read,
      schema: {
        ...schema,
        ...(name !== undefined && { name }),
        ...(version !== undefined && { version: Number(version) }),
        ...(doc !== undefined && { doc }),
        ...(Object.keys(parameters).length > 0 && { parameters }),
        ...(encoded?.ok && { default: read(new AvroReader(encoded.value)) })
      }
    }
  }

  #plain(type: Exclude<AvroType, Union>): Mapped {
    const of = (schema: Omit<Schema, 'optional'> & object, read: Read): Mapped => ({
      schema: { ...schema, optional: false } as Schema,
      read
    })
    switch (type.kind) {
      case 'null':
        throw new NoConnectSchema()
      case 'boolean':
        return of({ type: 'boolean' }, (input) => input.count() !== 0)
      case 'int': {
        const narrow = type.properties.get('connect.type')
        return of({ type: narrow === 'int8' || narrow === 'int16' ? narrow : 'int32' }, (input) => {
          const value = input.integer()
          return value === (Number(value) | 0) ? value : invalid('an int is out of range')
        })
      }
      case 'long':
        return of({ type: 'int64' }, (input) => input.integer())
      case 'float':
        return of({ type: 'float32' }, (input) => input.bytes(4).readFloatLE())
      case 'double':
        return of({ type: 'float64' }, (input) => input.bytes(8).readDoubleLE())
      case 'string':
        return of({ type: 'string' }, (input) => input.bytes().toString())
      case 'enum':
        return of({ type: 'string' }, (input) => type.symbols[input.count()] ?? invalid('an enum has no such symbol'))
      case 'bytes':
      case 'fixed':
        return of({ type: 'bytes', ...decimalPartsOf(type.properties) }, (input) =>
          input.bytes(type.kind === 'fixed' ? type.size : undefined)
        )
      case 'record': {
        const mapped = type.fields.map((field) => this.map(field.type, field.default))
        const fields = mapped.map(({ schema }, index) => ({ name: type.fields[index]!.name, schema }))
        const readers = mapped.map(({ read }) => read)
        return {
          schema: { type: 'struct', optional: false, fields },
          read: (input) => readers.map((read) => read(input))
        }
      }
      case 'map':
        return mapOf(this.map({ kind: 'string', properties: new Map() }), this.map(type.element))
      case 'array':
        return this.#array(type.element)
    }
  }

  #array(element: AvroType): Mapped {
    const isEntry =
      element.kind === 'record' &&
      element.fields.length === 2 &&
      (element.name === `${NAMESPACE}.MapEntry` || element.properties.get('connect.internal.type') === 'MapEntry')
    if (isEntry) return mapOf(this.map(element.fields[0]!.type), this.map(element.fields[1]!.type))
    const { schema, read } = this.map(element)
    return {
      schema: { type: 'array', optional: false, items: schema },
      read(input) {
        const items: Value[] = []
        readBlocks(input, () => items.push(read(input)))
        return items
      }
    }
  }

  /** A union of several types becomes a struct with an optional field for each type. */
  #union({ branches }: Union): Mapped {
    const present = branches.filter(({ kind }) => kind !== 'null')
    const members = present.map((branch) => this.map(branch))
    const optional = present.length < branches.length
    const isSingle = members.length === 1
    const readers = branches.map((branch): Read => {
      const index = present.indexOf(branch)
      const read = members[index]?.read ?? (() => null)
      return isSingle || index < 0 ? read : (input) => members.map((_, at) => (at === index ? read(input) : null))
    })
    const read: Read = (input) => (readers[input.count()] ?? invalid('a union has no such branch'))(input)
    if (isSingle) return { schema: { ...members[0]!.schema, optional }, read }
    const fields = present.map((branch, index) => ({
      name: 'name' in branch ? branch.name.split('.').at(-1)! : branch.kind,
      schema: { ...members[index]!.schema, optional: true }
    }))
    if (fields.length === 0 || new Set(fields.map(({ name }) => name)).size < fields.length) throw new NoConnectSchema()
    return { schema: { type: 'struct', name: `${NAMESPACE}.Union`, optional, fields }, read }
  }
}

const mapOf = (key: Mapped, item: Mapped): Mapped => ({
  schema: { type: 'map', optional: false, keys: key.schema, values: item.schema },
  read(input) {
    const map = new Map<Value, Value>()
    readBlocks(input, () => map.set(key.read(input), item.read(input)))
    return map
  }
})

const parametersOf = (json: Json | undefined): Record<string, string> =>
  Object.fromEntries(isJsonObject(json) ? Array.from(json, ([name, value]) => [name, textOf(value) ?? '']) : [])

function decimalPartsOf(properties: JsonObject): Pick<Schema, 'name' | 'parameters' | 'version'> {
  if (properties.get('logicalType') === 'big-decimal') throw new NoConnectSchema()
  if (properties.get('logicalType') !== 'decimal') return {}
  const precision = textOf(properties.get('precision')) ?? `${PRECISION_DEFAULT}`
  const parameters = {
    scale: textOf(properties.get('scale')) ?? '0',
    ...(precision !== `${PRECISION_DEFAULT}` && { [PRECISION]: precision })
  }
  return { name: logicalTypes.decimal, version: 1, parameters }
}
