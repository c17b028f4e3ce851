import type { ChildContext } from '@gregor/runtime/child'
import { withDoubles } from '../../query/fit-tables.ts'
import { SqlError } from '../../sql-error.ts'
import { declaredColumns } from '../../tables/columns.ts'
import { describeTable } from '../../tables/describe.ts'
import type { TableDefinition } from '../../tables/table.ts'
import { askBroker } from '../calls.ts'
import type { Plan } from '../plan/plan.ts'
import { RebuildNeeded } from './input-errors.ts'

/**
 * Returns the columns of a table that a plan reads, and that are gone from the table or have another type now,
 * and the new columns that its `*` would read.
 */
export function changedColumns(plan: Plan, before: TableDefinition, now: Pick<TableDefinition, 'columns'>) {
  const inputs = plan.inputs.filter(({ table }) => table.topic === before.topic)
  const used = inputs.flatMap(({ table, columns }) => table.envelope?.[0] ?? columns.map(({ name }) => name))
  const types = new Map(now.columns.map((column) => [column.name, [column.type, withDoubles(column).type]]))
  const changed = before.columns.filter(
    ({ name, type, isTrimmed }) =>
      used.includes(name) && types.get(name)?.[0] !== type && !(isTrimmed && types.get(name)?.[1] === type)
  )
  const added = plan.wanted.isAll
    ? [...types.keys()].filter((name) => before.columns.every((old) => old.name !== name))
    : []
  const names = changed.map(({ name }) => name)
  return { added, gone: names.filter((name) => !types.has(name)), retyped: names.filter((name) => types.has(name)) }
}

/** Notices when a query that writes one of the inputs widens its columns, or is replaced by one with other columns. */
export class UpstreamColumns {
  readonly #context: ChildContext
  readonly #plan: Plan
  /** The inputs that a query may write, and the columns that were last found to fit. */
  readonly #watched: Map<TableDefinition, string | undefined>

  constructor(context: ChildContext, plan: Plan, tables: readonly TableDefinition[]) {
    this.#context = context
    this.#plan = plan
    this.#watched = new Map(tables.map((table) => [table, undefined]))
  }

  /** If this returns, no record that has been fetched so far was written with other columns. */
  async check(): Promise<void> {
    for (const [table, known] of this.#watched) {
      const { topic } = table
      const written = await askBroker(this.#context, 'sql.writtenColumns', { topic })
      if (written === null) this.#watched.delete(table)
      if (written === null || JSON.stringify(written) === known) continue
      const { added, gone, retyped } = changedColumns(this.#plan, table, declaredColumns(written))
      if (added.length + gone.length + retyped.length > 0) await this.#react(table)
      this.#watched.set(table, JSON.stringify(written))
    }
  }

  async #react(table: TableDefinition): Promise<void> {
    const now = await describeTable(this.#context, table.topic)
    const { added, gone, retyped } = changedColumns(this.#plan, table, now)
    const writer = `The query ${table.topic}`
    if (gone.length > 0)
      throw new SqlError(
        'invalid',
        `${writer} no longer writes ${gone.join(', ')}, which this query reads. Change one of the two with CREATE OR REPLACE.`
      )
    if (retyped.length > 0)
      throw new RebuildNeeded(`${writer} now writes ${retyped.join(', ')} with another type.`, { tables: [now] })
    if (added.length > 0) throw new RebuildNeeded(`${writer} now also writes ${added.join(', ')}.`, { tables: [now] })
  }
}
