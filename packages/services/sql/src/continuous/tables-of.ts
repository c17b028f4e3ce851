import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../engine/database.ts'
import { describeTable } from '../tables/describe.ts'
import type { TableDefinition } from '../tables/table.ts'
import { referencedTopics } from './plan/plan-query.ts'

/** Describes the topics that a SELECT reads, as they are now. */
export async function tablesOf(
  context: ChildContext,
  database: Database,
  select: string
): Promise<Map<string, TableDefinition>> {
  const topics = await referencedTopics(database, select)
  const tables = await Promise.all([...topics].map((topic) => describeTable(context, topic)))
  return new Map(tables.map((table) => [table.topic, table]))
}
