import type { ChildContext } from '@gregor/runtime/child'
import type { Column, Database } from '../../engine/database.ts'
import { declaredColumns } from '../../tables/columns.ts'
import { askBroker } from '../calls.ts'
import { planIfValid } from '../rebuild/change.ts'
import { changedColumns } from '../run/upstream-columns.ts'

/** Returns the continuous queries that read a topic, each with its definition of that table. */
export async function readersOf(context: ChildContext, topic: string) {
  return (await askBroker(context, 'sql.queries', null)).flatMap(({ name, config }) =>
    config.tables.filter((table) => table.topic === topic).map((table) => ({ name, config, table }))
  )
}

/** Returns a warning for each downstream query that reads a column that goes or changes its type. */
export async function outdatedReaders(
  context: ChildContext,
  database: Database,
  topic: string,
  written: readonly Column[]
): Promise<string[]> {
  const warnings: string[] = []
  for (const { name, config, table } of await readersOf(context, topic)) {
    const plan = await planIfValid(database, config)
    if (plan === undefined) continue
    const { gone, retyped } = changedColumns(plan, table, declaredColumns(written))
    const subject = `The query ${name} reads columns of ${topic} that`
    if (gone.length > 0) warnings.push(`${subject} are removed: ${gone.join(', ')}. It stops until you replace it too.`)
    else if (retyped.length > 0)
      warnings.push(
        `${subject} get another type: ${retyped.join(', ')}. It adopts the new types, or stops if it cannot.`
      )
  }
  return warnings
}
