import { groupBy } from '@gregor/base'
import { readPayload, type Schema } from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { SchemaSource } from '@gregor/schemas'
import type { PayloadCodec } from '@gregor/schemas/engine'
import { SqlError } from '../sql-error.ts'
import { columnsOf, type ValueColumns } from './columns.ts'
import { messagesOf, withMessage, withoutParts } from './messages.ts'
import { hasTextTimes } from './nano-fields.ts'
import { type PartitionRange, sampleValues } from './sample.ts'
import { decodedSample } from './sampled-columns.ts'

const SAMPLED_MESSAGES = 200

/** Returns undefined if the schema says nothing about the fields, as in the JSON Schema `{"type": "object"}`. */
export async function schemaColumns(
  context: ChildContext,
  schema: SchemaSource,
  ranges: readonly PartitionRange[]
): Promise<ValueColumns | undefined> {
  const { topic } = ranges[0]!
  const unusable = ({ message }: { message: string }) =>
    new SqlError('invalid', `The schema of ${topic} cannot be used: ${message}`)
  const codec = (await import('@gregor/schemas/engine')).compileCodec(schema)
  if (!codec.ok) throw unusable(codec.error)
  const first = codec.value.schemaOf()
  if (!first.ok) throw unusable(first.error)
  const messages = schema.type === 'PROTOBUF' ? await messagesInTopic(context, codec.value, ranges) : []
  const types = messages.length > 0 ? messages : [first.value]
  const needsSample = schema.type !== 'JSON' && types.some((type) => hasTextTimes(type))
  const nanoFields = needsSample ? (await decodedSample(context, topic, ranges)).nanoFields : undefined
  const columns = types
    .map((type) => columnsOf([type], schema.type === 'JSON' ? undefined : 'registry', nanoFields))
    .reduce((table, other) => withMessage(table, other))
  return columns.wholeValue && columns.columns[0]!.type === 'JSON' ? undefined : columns
}

/**
 * A topic can have records of every message of its schema. The most frequent messages come first. A message that is a
 * part of another counts only if a recent record has it.
 */
async function messagesInTopic(
  context: ChildContext,
  codec: PayloadCodec,
  ranges: readonly PartitionRange[]
): Promise<Schema[]> {
  const sample = await sampleValues(context, ranges, SAMPLED_MESSAGES)
  const indexes = sample.map(({ value, schemaHeader }) => readPayload('PROTOBUF', value, schemaHeader)?.indexes)
  const sampled = [...groupBy(indexes, (path) => path?.join()).values()]
    .sort((a, b) => b.length - a.length)
    .flatMap(([path]) => {
      const found = path && codec.schemaOf(path)
      return found?.ok ? [found.value] : []
    })
  return [...sampled, ...withoutParts(messagesOf(codec))]
}
