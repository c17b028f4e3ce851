import type { Column } from '../engine/database.ts'
import { quoteName, quoteText } from '../engine/quote.ts'
import { keyColumnOf, type TableDefinition, typedKeyColumnsOf } from './table.ts'

/** What a change event says besides its row. Queries cannot name these columns, because their names have a tab. */
export const changeColumns = {
  /** True for a truncation, and otherwise NULL. */
  isTruncation: { name: '_change\tis truncation', type: 'BOOLEAN' },
  /**
   * Orders the events of all partitions. The upper 64 bits are the event's `ts_ms`. The lower bits are its position in
   * the database's log, because a truncation and the next insert often have the same millisecond.
   */
  order: { name: '_change\torder', type: 'HUGEINT' },
  /** The columns that have a placeholder instead of their value. Each name has a tab before and after it. */
  leftOut: { name: '_change\tleft out', type: 'VARCHAR' }
} as const

/** The decoded columns of a table that queries cannot name. */
export const hiddenColumnsOf = (table: TableDefinition): Column[] => [
  ...typedKeyColumnsOf(table),
  ...(table.envelope === undefined ? [] : Object.values(changeColumns))
]

/** Whether the values can be so large that PostgreSQL leaves them out of an update that does not change them. */
export const canBeLeftOut = ({ type }: Column): boolean => /^(?:VARCHAR|BLOB|JSON|STRUCT|MAP)|]$/.test(type)

export const isLeftOutSql = (column: string): string =>
  `coalesce(contains(${quoteName(changeColumns.leftOut.name)}, ${quoteText(`\t${column}\t`)}), false)`

/** The records that count for the last value of a key. */
export const hasKeySql = (table: TableDefinition): string =>
  `(${quoteName(keyColumnOf(table))} IS NOT NULL${table.envelope ? ` OR ${quoteName(changeColumns.isTruncation.name)}` : ''})`

export const leftOutAdvice = 'Set REPLICA IDENTITY FULL on the table, so that every update has all values.'
