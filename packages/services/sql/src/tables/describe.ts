import { debeziumTypes, limitedJsonOf, readPayload, type Schema, type TypedValue, type Value } from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { SchemaSource } from '@gregor/schemas'
import { SqlError } from '../sql-error.ts'
import { ask, type TopicFacts } from './calls.ts'
import { columnsOf, declaredColumns, type ValueColumns } from './columns.ts'
import { codecCacheOf, decode } from './decode/schema-decoder.ts'
import { inferColumns } from './infer.ts'
import { type PartitionRange, rangesOf, sampleValues } from './sample.ts'
import type { TableDefinition } from './table.ts'

const SAMPLE_RECORDS = 1000
/** Matches the name of a field whose timestamp has more digits than microseconds. */
const NANO_FIELD = /(?<=")\w+(?=":\[?"[\d-]+T[\d:]+\.\d{7,9}Z")/g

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
  const codec = (await import('@gregor/schemas/engine')).compileCodec(schema)
  let type = codec.ok ? codec.value.schemaOf(indexes) : codec
  if (codec.ok && !type.ok) type = codec.value.schemaOf()
  if (!type.ok) throw new SqlError('invalid', `The schema of ${ranges[0]!.topic} cannot be used: ${type.error.message}`)
  // The schema does not say how many digits such text has.
  const hasTextTimes = schema.type !== 'JSON' && JSON.stringify(schema).includes(debeziumTypes.zonedTimestamp)
  const nanoFields = hasTextTimes ? (await decodedSample(context, ranges[0]!.topic, ranges)).nanoFields : undefined
  const columns = columnsOf([type.value], schema.type === 'JSON' ? undefined : 'registry', nanoFields)
  if (columns.wholeValue && columns.columns[0]!.type === 'JSON') return undefined
  return columns
}

async function decodedSample(context: ChildContext, topic: string, ranges: readonly PartitionRange[]) {
  // Records may use schemas of other subjects, for example with the record name strategy.
  const codecs = codecCacheOf(context)
  const values: Buffer[] = []
  const typedValues: TypedValue[] = []
  for (const { value, schemaHeader } of await sampleValues(context, ranges, SAMPLE_RECORDS)) {
    const opened = await codecs.loadAndOpen(value, schemaHeader, `${topic}-value`)
    const decoded = opened && decode(opened, limitedJsonOf)
    values.push(decoded?.ok ? decoded.value.json! : value)
    if (decoded?.ok && decoded.value.typed) typedValues.push(decoded.value.typed)
  }
  return { values, typedValues, nanoFields: new Set(values.flatMap((json) => json.toString().match(NANO_FIELD) ?? [])) }
}

async function sampledColumns(
  context: ChildContext,
  topic: string,
  ranges: readonly PartitionRange[]
): Promise<ValueColumns> {
  const { values, typedValues, nanoFields } = await decodedSample(context, topic, ranges)
  if (typedValues.length === 0) return inferColumns(values)
  const isMixed = typedValues.length < values.length
  return isMixed
    ? inferColumns(values, nanoFields)
    : columnsOf([...new Set(typedValues.map(branchOf))], 'registry', nanoFields)
}

/** A topic with several kinds of events often has their union as its schema. */
function branchOf({ schema, value }: TypedValue): Schema {
  if (schema?.type !== 'struct' || !schema.isUnion || value === null) return schema!
  return schema.fields[(value as Value[]).findIndex((item) => item !== null)]!.schema
}
