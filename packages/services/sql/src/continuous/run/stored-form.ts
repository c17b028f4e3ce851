import { type JsonObject, parseJson, printJson } from '@gregor/data'
import { AvroWriter } from '@gregor/schemas'
import type { QueryConfig } from '../query-config.ts'
import { avroRowsOf } from './avro-rows.ts'
import { textOf } from './packed-rows.ts'

type Output = Pick<QueryConfig['output'], 'schemaId' | 'isAvro' | 'columns' | 'earlierSchemas'>

/** Turns the JSON of a row into the value of a record. Throws a RecordError if the format cannot hold the row. */
export type Encode = (json: Uint8Array) => Uint8Array

/** Returns a JSON object with the row's columns, or undefined if the value does not have the stored form. */
export type Decode = (value: Uint8Array) => string | undefined

const FRAME_BYTES = 5

function frameOf(schemaId: number): Buffer {
  const frame = Buffer.alloc(FRAME_BYTES)
  frame.writeInt32BE(schemaId, 1)
  return frame
}

/** Returns undefined if a value is the JSON itself. */
export function encoderOf({ schemaId, isAvro, columns }: Output): Encode | undefined {
  if (schemaId === undefined) return undefined
  const frame = frameOf(schemaId)
  if (!isAvro) return (json) => Buffer.concat([frame, json])
  const { write } = avroRowsOf(columns)
  const output = new AvroWriter()
  return (json) => {
    output.length = 0
    output.fixed(frame)
    write(output, textOf(json))
    return output.finish()
  }
}

export async function decoderOf({ schemaId, isAvro, columns, earlierSchemas = [] }: Output): Promise<Decode> {
  if (schemaId === undefined) return textOf
  const forms = await Promise.all(
    [{ schemaId, columns }, ...earlierSchemas].map(async (schema) => ({
      frame: frameOf(schema.schemaId),
      decode: isAvro ? await avroDecoderOf(schema.columns) : textOf
    }))
  )
  return (value) =>
    forms.find(({ frame }) => frame.equals(value.subarray(0, FRAME_BYTES)))?.decode(value.subarray(FRAME_BYTES))
}

async function avroDecoderOf(columns: Output['columns']): Promise<Decode> {
  const { compileCodec } = await import('@gregor/schemas/engine')
  const codec = compileCodec({ type: 'AVRO', text: avroRowsOf(columns).schema, references: [] })
  if (!codec.ok) throw new Error(`The Avro schema of the result is invalid: ${codec.error.message}`)
  return (bytes) => {
    const text = codec.value.decode({ bytes })
    const row = text.ok ? parseJson(text.value) : undefined
    if (!row?.ok) return undefined
    return printJson(
      new Map(Array.from((row.value as JsonObject).values(), (json, index) => [columns[index]!.name, json]))
    )
  }
}
