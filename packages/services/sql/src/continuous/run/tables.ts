import type { Column } from '../../engine/database.ts'
import { quoteName } from '../../engine/quote.ts'
import { hashColumnsOf, isFound } from '../plan/lookups.ts'
import type { StateTable } from '../plan/plan.ts'

/**
 * Returns SQL that creates an empty table. It is also used to clear a table, because DELETE does not free the memory of
 * a temporary table.
 */
export const emptyTable = (name: string, columns: readonly Column[]): string =>
  `CREATE OR REPLACE TEMP TABLE ${quoteName(name)} (${columns.map(({ name, type }) => `${quoteName(name)} ${type}`).join(', ')})`

export const emptyState = (table: StateTable): string =>
  emptyTable(table.name, [...table.columns, ...hashColumnsOf(table)])

export const keyColumnsOf = ({ columns, key }: Pick<StateTable, 'columns' | 'key'>): Column[] =>
  key.map((wanted) => columns.find(({ name }) => name === wanted)!)

export const emptyChangedKeys = (table: StateTable): string =>
  emptyTable(table.changedKeys, [...keyColumnsOf(table), { name: '__is_new', type: 'BOOLEAN' }])

/**
 * Returns a FROM clause that joins each changed key (`c`) with its current row (`s`), if there is one. The clause omits
 * rows that were both inserted and deleted since the last commit. While there is a backlog, most session and join rows
 * are omitted for that reason.
 */
export function changesOf(table: StateTable): string {
  const keys = table.key.map(quoteName)
  const selected = [...keys, 'arg_min(__is_new, rowid) AS __is_new'].join(', ')
  const groups = keys.length > 0 ? `GROUP BY ${keys.join(', ')}` : 'HAVING count(*) > 0'
  return `FROM (SELECT ${selected} FROM ${quoteName(table.changedKeys)} ${groups}) c
    LEFT JOIN (SELECT *, true AS __exists FROM ${quoteName(table.name)}) s ON ${isFound(table, 's', 'c')}
    WHERE s.__exists OR NOT c.__is_new`
}

/** Compares the keys of two relations. */
export const sameKey = ({ key }: StateTable, left: string, right: string): string =>
  key.map((name) => `${left}.${quoteName(name)} IS NOT DISTINCT FROM ${right}.${quoteName(name)}`).join(' AND ') ||
  'true'

export const timestampOf = (timeMs: number): string =>
  timeMs === -Infinity ? "'-infinity'::TIMESTAMP" : `make_timestamp_ms(${Math.floor(timeMs)})`
