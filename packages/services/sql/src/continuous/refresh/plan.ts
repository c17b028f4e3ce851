import { duration } from '@gregor/base/format'
import type { Database } from '../../engine/database.ts'
import { bindSelect, explained } from '../../query/bound-select.ts'
import { trimmedFor } from '../../query/fit-tables.ts'
import { SqlError } from '../../sql-error.ts'
import { functionKinds } from '../../syntax/analysis/functions.ts'
import { REFRESH_ADVICE } from '../../syntax/analysis/relation.ts'
import { sqlOf } from '../../syntax/parse.ts'
import { inspectionOf } from '../../syntax/topic-refs.ts'
import { wantedFieldsOf } from '../../syntax/wanted-fields.ts'
import type { TableDefinition } from '../../tables/table.ts'
import { chosenKey } from '../plan/key-option.ts'
import { checkColumnNames } from '../plan/output.ts'
import type { Plan, PlanInput, QueryText } from '../plan/plan.ts'
import { requireStorable } from '../plan/storable.ts'
import { derivedKey } from './row-key.ts'

/** Describes a view with the option `refresh`. It has no state and no steps, and its `output.select` is the whole query. */
export async function planRefresh(
  db: Database,
  query: QueryText,
  tables: ReadonlyMap<string, TableDefinition>
): Promise<Plan> {
  if (query.kind === 'stream')
    throw new SqlError(
      'invalid',
      'The option refresh replaces rows, and a stream can only append. Use CREATE MATERIALIZED VIEW.'
    )
  const kinds = await functionKinds(db)
  await db.run('BEGIN')
  try {
    const bound = await bindSelect(db, query.select, tables)
    const { select, views } = bound
    if (inspectionOf(bound.original) !== undefined)
      throw new SqlError('invalid', 'A view needs a SELECT, not SHOW or DESCRIBE.')
    if (views.length === 0) throw new SqlError('invalid', 'A view must read a topic. Add FROM.')
    const described = await explained(bound, `DESCRIBE ${select}`, () => db.columnsOf(select))
    checkColumnNames(described)
    // A column cannot have the type of a bare NULL.
    const typed = described.map(({ name, type }) => ({ name, type: type.replaceAll('"NULL"', 'INTEGER') }))
    const columns = trimmedFor(tables, typed)
    const { names, isNumbered } =
      query.key === undefined
        ? derivedKey(bound, columns, kinds)
        : { names: chosenKey(query.key, columns).map(({ name }) => name), isNumbered: false }
    if (!isNumbered) requireStorable(columns.filter(({ name }) => names.includes(name)))
    const inputs = views.map(({ table, isByKey }): [string, PlanInput] => {
      const role = isByKey ? 'table' : 'stream'
      return [`${role} ${table.topic}`, { table, role, stepTable: '', columns: table.columns }]
    })
    return {
      shape: `refreshed every ${duration(query.refreshMs!)}`,
      tables,
      wanted: wantedFieldsOf(bound.original),
      inputs: [...new Map(inputs).values()],
      state: [],
      step: [],
      upkeep: new Map(),
      output: { columns, key: names, isNumbered, addsRank: false, select: await sqlOf(db, bound.original) },
      canForget: false
    }
  } finally {
    await db.run('ROLLBACK')
  }
}

/** Adds the advice to use `refresh` to the error that refuses a view, if the view could then be created. */
export async function withRefreshAdvice(
  db: Database,
  error: unknown,
  query: QueryText,
  tables: ReadonlyMap<string, TableDefinition>
): Promise<unknown> {
  const isOpen = query.refreshMs === undefined && query.retentionMs === undefined
  if (!isOpen || !(error instanceof SqlError) || error.message.includes(REFRESH_ADVICE)) return error
  return planRefresh(db, { ...query, refreshMs: 1 }, tables).then(
    () => new SqlError(error.kind, `${error.message} ${REFRESH_ADVICE}`, error.position),
    () => error
  )
}
