import { readPayload } from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { SchemaSource } from '@gregor/schemas'
import { SqlError } from '../sql-error.ts'
import { columnsOf, type ValueColumns } from './columns.ts'
import { hasTextTimes } from './nano-fields.ts'
import { type PartitionRange, sampleValues } from './sample.ts'
import { decodedSample } from './sampled-columns.ts'

/** Returns undefined if the schema says nothing about the fields, as in the JSON Schema `{"type": "object"}`. */
export async function schemaColumns(
  context: ChildContext,
  schema: SchemaSource,
  ranges: readonly PartitionRange[]
): Promise<ValueColumns | undefined> {
  // A Protobuf schema can have several messages. Only the records show which one the topic uses.
  const last = schema.type === 'PROTOBUF' ? (await sampleValues(context, ranges, 1)).at(-1) : undefined
  const indexes = last && readPayload(schema.type, last.value, last.schemaHeader)?.indexes
  const codec = (await import('@gregor/schemas/engine')).compileCodec(schema)
  let type = codec.ok ? codec.value.schemaOf(indexes) : codec
  if (codec.ok && !type.ok) type = codec.value.schemaOf()
  if (!type.ok) throw new SqlError('invalid', `The schema of ${ranges[0]!.topic} cannot be used: ${type.error.message}`)
  const needsSample = schema.type !== 'JSON' && hasTextTimes(type.value)
  const nanoFields = needsSample ? (await decodedSample(context, ranges[0]!.topic, ranges)).nanoFields : undefined
  const columns = columnsOf([type.value], schema.type === 'JSON' ? undefined : 'registry', nanoFields)
  if (columns.wholeValue && columns.columns[0]!.type === 'JSON') return undefined
  return columns
}
