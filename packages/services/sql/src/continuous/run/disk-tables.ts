/**
 * The SQL for the rows of a view's state that have left memory. A row on disk is never changed in place. A step copies
 * it back and notes its key as stale, and the next move replaces it.
 */
import { type Aging, diskTableOf, newestOnDisk, staleKeysOf } from '../plan/aging.ts'
import { inserting, rowsInMemory } from '../plan/lookups.ts'
import type { StateTable } from '../plan/plan.ts'
import { emptyTable, keyColumnsOf, sameKey } from './tables.ts'

export type AgingTable = StateTable & { readonly aging: Aging }

const emptyStaleKeys = (table: AgingTable): string => emptyTable(staleKeysOf(table.name), keyColumnsOf(table))

/** Keeps the rows that the file already has. The state table must exist. */
export const creatingDisk = (table: AgingTable): string[] => [
  `CREATE TABLE IF NOT EXISTS ${diskTableOf(table.name)} AS FROM ${rowsInMemory(table)} LIMIT 0`,
  emptyStaleKeys(table)
]

const notingNewest = ({ name, aging }: AgingTable): string[] =>
  aging.times.map(
    (time, index) => `SET VARIABLE ${newestOnDisk(name, index)} = (SELECT max(${time}) FROM ${diskTableOf(name)})`
  )

/** Selects the rows on disk that meet the condition and are not stale. */
export const rowsOnDisk = (table: AgingTable, condition: string): string =>
  `SELECT d.* FROM (FROM ${diskTableOf(table.name)} WHERE ${condition}) d
  ANTI JOIN ${staleKeysOf(table.name)} s ON ${sameKey(table, 'd', 's')}`

/** Brings the file up to date, and moves the rows that are behind the watermark into it. */
export function movingOut(table: AgingTable, watermark: string): string[] {
  const { name, aging } = table
  const isBehind = aging.isBehind(watermark)
  return [
    `DELETE FROM ${diskTableOf(name)} d USING ${staleKeysOf(name)} s WHERE ${sameKey(table, 'd', 's')}`,
    emptyStaleKeys(table),
    `INSERT INTO ${diskTableOf(name)} FROM ${rowsInMemory(table)} WHERE ${isBehind} ORDER BY ${aging.times[0]}`,
    `CREATE OR REPLACE TEMP TABLE ${name} AS FROM ${name} WHERE (${isBehind}) IS NOT TRUE`,
    ...notingNewest(table)
  ]
}

/** Takes a restored table into use, and copies the rows that are not behind the watermark to memory. */
export const bringingBack = (table: AgingTable, watermark: string): string[] => [
  ...notingNewest(table),
  `CREATE OR REPLACE TEMP TABLE chosen_rows AS ${rowsOnDisk(table, `(${table.aging.isBehind(watermark)}) IS NOT TRUE`)}`,
  inserting(table, 'chosen_rows'),
  `INSERT INTO ${staleKeysOf(table.name)} SELECT ${table.key.join(', ')} FROM chosen_rows`,
  'DROP TABLE chosen_rows'
]

/** Deletes the rows that are behind the horizon, but at most `rowsMax` of those on disk, and reports their keys. */
export function forgetting(table: AgingTable, horizon: string, rowsMax: number): string[] {
  const { name, changedKeys, aging } = table
  const [key, isBehind] = [table.key.join(', '), aging.isBehind(horizon)]
  return [
    `CREATE OR REPLACE TEMP TABLE chosen_rows AS SELECT ${key} FROM (${rowsOnDisk(table, isBehind)}) LIMIT ${rowsMax}`,
    `INSERT INTO ${staleKeysOf(name)} FROM chosen_rows`,
    `INSERT INTO ${changedKeys} SELECT *, false FROM (FROM chosen_rows UNION ALL SELECT ${key} FROM ${name} WHERE ${isBehind})`,
    `DELETE FROM ${name} WHERE ${isBehind}`,
    'DROP TABLE chosen_rows'
  ]
}
