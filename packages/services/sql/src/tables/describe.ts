import type { ChildContext } from '@gregor/runtime/child'
import { ask, type TopicFacts } from './calls.ts'
import { declaredColumns } from './columns.ts'
import { storedDeclaration } from './declared/declaration.ts'
import { declaredTable } from './declared/declared-table.ts'
import { type PartitionRange, rangesOf } from './sample.ts'
import { sampledColumns } from './sampled-columns.ts'
import { schemaColumns } from './schema-columns.ts'
import type { TableDefinition } from './table.ts'

export interface TopicSnapshot {
  readonly table: TableDefinition
  readonly facts: TopicFacts
  /** The offsets at the time of the snapshot, by partition. */
  readonly ranges: readonly PartitionRange[]
}

export async function describeTable(context: ChildContext, topic: string): Promise<TableDefinition> {
  return (await snapshotTopic(context, topic)).table
}

/** The columns come from the query that writes the topic, its declaration, its newest schema, or its last records. */
export async function snapshotTopic(
  context: ChildContext,
  topic: string,
  { ignoresDeclaration = false } = {}
): Promise<TopicSnapshot> {
  const facts = await ask(context, 'sql.topic', { topic })
  const { ranges, value, key, declared } = await rangesAndSchemas(context, topic, facts)
  const text = declared || ignoresDeclaration ? null : await ask(context, 'sql.declaration', { topic })
  const declaration = text === null ? undefined : storedDeclaration(topic, text)
  const known = declared ? declaredColumns(declared) : value ? await schemaColumns(context, value, ranges) : undefined
  const columns = declaration
    ? declaredTable(declaration, known)
    : (known ?? (await sampledColumns(context, topic, ranges)))
  const decodesKeys = key !== null && declaration?.keyType === undefined
  const isFromSchemas = !declaration && !declared && columns.inferred === undefined
  return {
    facts,
    ranges,
    table: {
      topic,
      isCompacted: facts.isCompacted,
      ...columns,
      ...(isFromSchemas && { schemasFrom: known ? 'subject' : 'sample' }),
      ...(decodesKeys && { hasKeySchema: true })
    }
  }
}

async function rangesAndSchemas(context: ChildContext, topic: string, { partitions }: TopicFacts) {
  for (let build: string | undefined; ;) {
    const ranges = await rangesOf(context, topic, partitions)
    // A query stores wider columns before it writes rows that need them, so the columns are looked up after the offsets.
    const schemas = await ask(context, 'sql.schemas', { topic })
    // If it has switched to a new result in between, the offsets are those of the old rows.
    if (schemas.build === build) return { ranges, ...schemas }
    build = schemas.build
  }
}
