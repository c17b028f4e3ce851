import type { ChildContext } from '@gregor/runtime/child'
import type { Column } from '../../engine/database.ts'
import { declaredColumns } from '../../tables/columns.ts'
import { askBroker } from '../calls.ts'

/** Returns the continuous queries that read a topic, each with the columns that it was created with. */
export async function readersOf(context: ChildContext, topic: string) {
  return (await askBroker(context, 'sql.queries', null)).flatMap(({ name, config }) =>
    config.tables.filter((table) => table.topic === topic).map(({ columns }) => ({ name, columns }))
  )
}

/** Returns a warning for each downstream query that expects a column that was removed or has changed type. */
export async function outdatedReaders(
  context: ChildContext,
  topic: string,
  written: readonly Column[]
): Promise<string[]> {
  const types = new Map(declaredColumns(written).columns.map(({ name, type }) => [name, type]))
  return (await readersOf(context, topic)).flatMap((reader) => {
    const changed = reader.columns.filter(({ name, type }) => types.get(name) !== type).map(({ name }) => name)
    if (changed.length === 0) return []
    return `The query ${reader.name} reads ${topic}, in which these columns were removed or changed: ${changed.join(', ')}. If that query uses these columns, replace the query too.`
  })
}
