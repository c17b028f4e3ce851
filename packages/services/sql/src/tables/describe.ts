import type { ChildContext } from '@gregor/runtime/child'
import { ask, type TopicFacts } from './calls.ts'
import { declaredColumns } from './columns.ts'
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

/** Derives a topic's columns from its newest schema, or else from its last records. */
export async function describeTable(context: ChildContext, topic: string): Promise<TableDefinition> {
  return (await snapshotTopic(context, topic)).table
}

export async function snapshotTopic(context: ChildContext, topic: string): Promise<TopicSnapshot> {
  const facts = await ask(context, 'sql.topic', { topic })
  const { ranges, value, hasKeySchema, declared } = await rangesAndSchemas(context, topic, facts)
  const known = declared ? declaredColumns(declared) : value && (await schemaColumns(context, value, ranges))
  const columns = known ?? (await sampledColumns(context, topic, ranges))
  return {
    facts,
    ranges,
    table: { topic, isCompacted: facts.isCompacted, ...columns, ...(hasKeySchema && { hasKeySchema }) }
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
