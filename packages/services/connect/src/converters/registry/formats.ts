import {
  fieldIndexes,
  jsonOf,
  parseJson,
  perSchema,
  RecordError,
  type Schema,
  type SchemaType,
  type TypedValue,
  type Value
} from '@gregor/data'
import type { Dialect, Outcome, SchemaSource } from '@gregor/schemas'
import {
  attempt,
  avroReader,
  type AvroReader,
  compileCodec,
  parseAvro,
  type PayloadCodec
} from '@gregor/schemas/engine'
import { avroWriter } from '../avro/writer.ts'
import { jsonSchemaReader } from '../json-schema/reader.ts'
import { jsonSchemaWriter } from '../json-schema/writer.ts'
import { protobufWriter } from '../protobuf/writer.ts'
import { expansionLimit, type FormatOptions, type FormatReader, type FormatWriter, NoConnectSchema } from './format.ts'

export const writers: Record<SchemaType, (schema: Schema, options: FormatOptions) => FormatWriter> = {
  AVRO: avroWriter,
  JSON: jsonSchemaWriter,
  PROTOBUF: protobufWriter
}

function required<Result>(outcome: Outcome<Result>): Result {
  if (outcome.ok) return outcome.value
  throw new RecordError(outcome.error.message)
}

function unlessInexpressible<Result>(work: () => Result): Result | undefined {
  try {
    return required(attempt(work))
  } catch (error) {
    if (error instanceof NoConnectSchema) return undefined
    throw error
  }
}

/** Kafka Connect has no recursive types, no structs with two fields of one name, and no logical types without a name. */
const isConnectSchema = perSchema((root): boolean => {
  const limited = expansionLimit()
  const check = (schema: Schema): boolean =>
    limited(() => {
      if (schema.type === 'array') return check(schema.items)
      if (schema.type === 'map') return check(schema.keys) && check(schema.values)
      if (schema.type !== 'struct') return schema.logical === undefined
      return fieldIndexes(schema).size === schema.fields.length && schema.fields.every((field) => check(field.schema))
    })
  return unlessInexpressible(() => check(root)) === true
})

function withoutSchema({ schema, value }: TypedValue): Value {
  const json = parseJson(jsonOf(schema, value))
  if (json.ok) return json.value
  throw new RecordError(`Cannot read the data: ${json.error}.`)
}

/** Data whose schema Kafka Connect cannot express is read as JSON without a schema. */
export function readerOf(source: SchemaSource, options: FormatOptions): FormatReader {
  const compile = (dialect: Dialect): PayloadCodec => required(compileCodec(source, { dialect }))
  const dialect = !options.isNative ? 'confluent' : options.readsFullModel ? 'full' : 'connect'
  if (source.type === 'JSON') {
    // JSON needs no conversion to be printed, unless a converter wrote it and encoded its times and decimals.
    const isMapped = dialect !== 'full' || source.text.includes('"connect.')
    return (isMapped && unlessInexpressible(() => jsonSchemaReader(source, options))) || compile('full').read
  }
  const codec = compile(dialect)
  // If an Avro schema is just "bytes", serializers write the value without a length prefix.
  if (source.type === 'AVRO' && parseAvro(source, false).root.kind === 'bytes') {
    const schema = required(codec.schemaOf())
    if (schema.logical === undefined) return ({ bytes }) => ({ schema, value: bytes })
  }
  if (dialect === 'full') return codec.read
  let bare: PayloadCodec | undefined
  return (payload) =>
    isConnectSchema(required(codec.schemaOf(payload.indexes)))
      ? codec.read(payload)
      : { schema: null, value: withoutSchema((bare ??= compile('bare')).read(payload)) }
}

/** Maps the schema of an Avro container file, which stores values back to back. */
export function avroFileValues(text: string): {
  readonly schema: Schema | null
  readonly read: (input: AvroReader) => Value
} {
  const { root } = parseAvro({ type: 'AVRO', text, references: [] }, false)
  const mapped = avroReader(root, 'connect')
  if (isConnectSchema(mapped.schema)) return mapped
  const { schema, read } = avroReader(root, 'full')
  return { schema: null, read: (input) => withoutSchema({ schema, value: read(input) }) }
}
