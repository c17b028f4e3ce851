import type { Database } from '../engine/database.ts'
import { quoteName, quoteText } from '../engine/quote.ts'
import { canBeLeftOut, changeColumns, hasKeySql, isLeftOutSql, leftOutAdvice } from '../tables/change-events.ts'
import { isUnknown, type KeyedRecords, lastOfPartitions, newestOfKeys } from '../tables/last-values.ts'
import { keyColumnOf, type TableDefinition } from '../tables/table.ts'

/** Each unknown value that a query reads advances this sequence. SQL has no other way to report besides its result. */
const counterOf = (records: string): string => `${records}_unknown_values`

export const createCounter = (records: string): string => `CREATE OR REPLACE SEQUENCE ${counterOf(records)}`

/** Selects the last value of each key, with the columns `names`. Call `createCounter` first. */
export function lastRowsOf(records: string, table: TableDefinition, names: readonly string[]): string {
  const large = (table.envelope ? table.columns.filter(canBeLeftOut) : []).map(({ name }, index) => ({
    name,
    value: quoteName(name),
    isLeftOut: `__is_left_out_${index}`
  }))
  const keyed: KeyedRecords = {
    key: quoteName(keyColumnOf(table)),
    partition: '_partition',
    offset: '_offset',
    timestamp: '_timestamp',
    isDeleted: '__is_tombstone',
    changes: table.envelope && { order: quoteName(changeColumns.order.name), large }
  }
  const items = [
    ...new Set([...names.map(quoteName), keyed.key, keyed.partition, keyed.offset, keyed.timestamp]),
    ...(keyed.changes ? [keyed.changes.order] : []),
    `_value IS NULL AS ${keyed.isDeleted}`,
    ...large.map(({ name, isLeftOut }) => `${isLeftOutSql(name)} AS ${isLeftOut}`)
  ]
  const lasts = lastOfPartitions(`(SELECT ${items.join(', ')} FROM ${records} WHERE ${hasKeySql(table)})`, keyed)
  const counted = names.map((name) => {
    const column = large.find((one) => one.name === name)
    if (column === undefined) return quoteName(name)
    const isKnown = `CASE WHEN ${isUnknown(column)} THEN nextval(${quoteText(counterOf(records))}) < 0 ELSE true END`
    return `CASE WHEN ${isKnown} THEN ${column.value} END AS ${column.value}`
  })
  return `(SELECT ${counted.join(', ')} FROM (${newestOfKeys(`(${lasts})`, keyed)}) WHERE NOT ${keyed.isDeleted})`
}

/** Call this after the query has run. */
export async function unknownValuesWarning(db: Database, records: string, topic: string): Promise<string | undefined> {
  const [[uses] = []] = await db.rows<[bigint]>(`SELECT nextval(${quoteText(counterOf(records))}) - 1`)
  if (uses === 0n) return undefined
  return `Updates in topic ${topic} leave out large values that they did not change, and the topic has no earlier record with some of these values. They are NULL in this result. ${leftOutAdvice}`
}
