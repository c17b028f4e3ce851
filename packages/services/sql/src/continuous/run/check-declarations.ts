import type { ChildContext } from '@gregor/runtime/child'
import { SqlError } from '../../sql-error.ts'
import { ask } from '../../tables/calls.ts'
import { conflictOf } from '../../tables/declared/conflicts.ts'
import { storedDeclaration } from '../../tables/declared/declaration.ts'
import type { QueryConfig } from '../query-config.ts'

/** A table can be declared while a query that it conflicts with is not running. */
export async function checkDeclarations(context: ChildContext, { tables, select }: QueryConfig): Promise<void> {
  for (const table of tables) {
    const { topic } = table
    const text = await ask(context, 'sql.declaration', { topic })
    const conflict = text && conflictOf(storedDeclaration(topic, text), table, select)
    if (!conflict) continue
    const message = `The declaration of ${topic} conflicts with the query: ${conflict}. Change the query with CREATE OR REPLACE.`
    throw new SqlError('invalid', message)
  }
}
