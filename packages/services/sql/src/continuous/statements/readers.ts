import type { ChildContext } from '@gregor/jobs'
import type { Column } from '../../engine/database.ts'
import { declaredColumns } from '../../tables/declared.ts'
import { metadataColumns } from '../../tables/table.ts'
import { askBroker } from '../calls.ts'
import type { PlanOutput } from '../plan/plan.ts'

/** Returns the continuous queries that read a topic, each with the columns that it was created with. */
export async function readersOf(context: ChildContext, topic: string) {
  return (await askBroker(context, 'sql.queries', null)).flatMap(({ name, config }) =>
    config.tables.filter((table) => table.topic === topic).map(({ columns }) => ({ name, columns }))
  )
}

/** Returns a warning for each column that downstream queries will see under a different name, such as `_offset_1`. */
export function renamedColumns(topic: string, { columns, key }: Pick<PlanOutput, 'columns' | 'key'>): string[] {
  const read = declaredColumns(columns).columns
  return columns.flatMap(({ name }, index) => {
    // No warning is needed if `_key` is a view's only key column, because the metadata column then has the same values.
    if (
      metadataColumns.every((column) => column.name !== name.toLowerCase()) ||
      (name === '_key' && key.length === 1 && key[0] === name)
    )
      return []
    return `Queries over ${topic} see the column ${name} as ${read[index]!.name}, because every table has a metadata column with that name. Choose another name with AS.`
  })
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
