import type { Column } from '../../engine/database.ts'
import { quoteName } from '../../engine/quote.ts'
import type { StateTable } from '../plan/plan.ts'

/** Also the way to empty a table, because DELETE does not free the memory of a temporary table. */
export const emptyTable = (name: string, columns: readonly Column[]): string =>
  `CREATE OR REPLACE TEMP TABLE ${quoteName(name)} (${columns.map(({ name, type }) => `${quoteName(name)} ${type}`).join(', ')})`

export const keyColumnsOf = ({ columns, key }: Pick<StateTable, 'columns' | 'key'>): Column[] =>
  key.map((wanted) => columns.find(({ name }) => name === wanted)!)

/** Compares the keys of two relations. */
export const sameKey = ({ key }: StateTable, left: string, right: string): string =>
  key.map((name) => `${left}.${quoteName(name)} IS NOT DISTINCT FROM ${right}.${quoteName(name)}`).join(' AND ') ||
  'true'

/** Zero and negative zero are the same key, so they must have the same text. */
export const canonical = (value: string, type: string): string =>
  type === 'DOUBLE' || type === 'FLOAT' ? `CASE WHEN ${value} = 0 THEN 0::${type} ELSE ${value} END` : value

export const timestampOf = (timeMs: number): string =>
  timeMs === -Infinity ? "'-infinity'::TIMESTAMP" : `make_timestamp_ms(${Math.floor(timeMs)})`
