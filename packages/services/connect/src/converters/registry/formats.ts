import { parseJson, type Payload, RecordError, type SchemaType, type TypedValue } from '@gregor/data'
import type { Outcome, SchemaSource } from '@gregor/schemas'
import { attempt, compileCodec, type PayloadCodec } from '@gregor/schemas/engine'
import { avroReader } from '../avro/reader.ts'
import { avroWriter } from '../avro/writer.ts'
import { jsonSchemaReader } from '../json-schema/reader.ts'
import { jsonSchemaWriter } from '../json-schema/writer.ts'
import { protobufReader } from '../protobuf/reader.ts'
import { protobufWriter } from '../protobuf/writer.ts'
import { type Format, type FormatOptions, type FormatReader, NoConnectSchema } from './format.ts'

export const formats: Record<SchemaType, Format> = {
  AVRO: { writer: avroWriter, reader: avroReader },
  JSON: { writer: jsonSchemaWriter, reader: jsonSchemaReader },
  PROTOBUF: { writer: protobufWriter, reader: protobufReader }
}

function required<Value>(outcome: Outcome<Value>): Value {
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

export function readerOf(source: SchemaSource, options: FormatOptions): FormatReader {
  const read = unlessInexpressible(() => formats[source.type].reader(source, options))
  let codec: PayloadCodec | undefined
  const withoutSchema = (payload: Payload): TypedValue => {
    codec ??= required(compileCodec(source))
    const json = parseJson(required(codec.decode(payload, { typed: true })))
    if (!json.ok) throw new RecordError(`Cannot read the data: ${json.error}.`)
    return { schema: null, value: json.value }
  }
  return read === undefined
    ? withoutSchema
    : (payload) => unlessInexpressible(() => read(payload)) ?? withoutSchema(payload)
}
