import { readPayload } from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { SchemaSource } from '@gregor/schemas'
import { SqlError } from '../sql-error.ts'
import { ask, type TopicFacts } from './calls.ts'
import { columnsOf, type ValueColumns } from './columns.ts'
import { declaredColumns } from './declared.ts'
import { SchemaDecoder } from './decode/schema-decoder.ts'
import { inferColumns } from './infer.ts'
import { type PartitionRange, rangesOf, sampleValues } from './sample.ts'
import type { TableDefinition } from './table.ts'

const SAMPLE_RECORDS = 1000

export interface TopicSnapshot {
  readonly table: TableDefinition
  readonly facts: TopicFacts
  /** The offsets at the time of the snapshot, by partition. */
  readonly ranges: readonly PartitionRange[]
}

/** Derives a topic's columns from its newest schema, or else from its last records. */
export async function describeTable(context: ChildContext, topic: string): Promise<TableDefinition> {
  return (await snapshotTopic(context, topic)).table
}

export async function snapshotTopic(context: ChildContext, topic: string): Promise<TopicSnapshot> {
  const facts = await ask(context, 'sql.topic', { topic })
  const [ranges, { value, hasKeySchema, declared }] = await Promise.all([
    rangesOf(context, topic, facts.partitions),
    ask(context, 'sql.schemas', { topic })
  ])
  const known = declared ? declaredColumns(declared) : value && (await schemaColumns(context, value, ranges))
  const columns = known ?? (await sampledColumns(context, topic, ranges))
  return {
    facts,
    ranges,
    table: { topic, isCompacted: facts.isCompacted, ...columns, ...(hasKeySchema && { hasKeySchema }) }
  }
}

/** Returns undefined if the schema says nothing about the fields, as in the JSON Schema `{"type": "object"}`. */
async function schemaColumns(
  context: ChildContext,
  schema: SchemaSource,
  ranges: readonly PartitionRange[]
): Promise<ValueColumns | undefined> {
  // A Protobuf schema can have several messages. Only the records show which one the topic uses.
  const last = schema.type === 'PROTOBUF' ? (await sampleValues(context, ranges, 1)).at(-1) : undefined
  const indexes = last && readPayload(schema.type, last.value, last.schemaHeader)?.indexes
  const type = (await import('@gregor/schemas/engine')).valueTypeOf(schema, indexes)
  if (!type.ok) throw new SqlError('invalid', `The schema of ${ranges[0]!.topic} cannot be used: ${type.error.message}`)
  return type.value.kind === 'any' ? undefined : columnsOf(type.value)
}

async function sampledColumns(
  context: ChildContext,
  topic: string,
  ranges: readonly PartitionRange[]
): Promise<ValueColumns> {
  // Records may use schemas of other subjects, for example with the record name strategy.
  const schemas = new SchemaDecoder(context, `${topic}-value`)
  const values: Buffer[] = []
  for (const { value, schemaHeader } of await sampleValues(context, ranges, SAMPLE_RECORDS)) {
    const decoded = await schemas.loadAndDecode(value, schemaHeader)
    values.push(decoded?.ok ? decoded.value : value)
  }
  return inferColumns(values)
}
