import { partitionOfKey } from '@gregor/client'
import type { AppendableDatabase } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import type { QueryConfig } from '../query-config.ts'
import { textOf } from '../run/packed-rows.ts'
import type { Correction, DifferenceKind, Differences, Example } from './differences.ts'
import { HELD, loadHeld, type PartitionPiece } from './held-records.ts'
import { type Purpose, rowMatcher } from './same-row.ts'
import { storedFormOf } from './stored-form.ts'

const SUSPECTS = '__suspects'
const PAGE_BYTES = 4 << 20
const ROW_BYTES = 256
const EXAMPLES_PER_KIND = 5
const EXAMPLE_LENGTH_MAX = 2000

export interface CompareOptions {
  /** The definition that the wanted rows belong to. */
  readonly view: Pick<QueryConfig, 'select' | 'output'>
  /** The name of a table with the VARCHAR columns `key` and `value`. Each value is the JSON of a row. */
  readonly wanted: string
  /** The records of the view's topic, from `readView`. */
  readonly held: AsyncIterable<PartitionPiece> | Iterable<PartitionPiece>
  readonly purpose: Purpose
  /** Is called with a few MiB at a time. */
  readonly correct?: (corrections: readonly Correction[]) => Promise<void>
}

type Bytes = Uint8Array | null
/** `stray` is the partition of a record that does not belong there. Such a record also makes its row `isHidden`. */
type Suspect = [key: Uint8Array, wanted: Bytes, actual: Bytes, stray: number | null, isHidden: boolean]

/**
 * Compares a view's topic with the rows that it should have. The rows stay in DuckDB, so the database needs a spill
 * directory if they may exceed its memory.
 */
export async function compareView(database: AppendableDatabase, options: CompareOptions): Promise<Differences> {
  const { view, wanted, held, purpose, correct } = options
  const { partitions, columns } = view.output
  const form = storedFormOf(view.output)
  const isSameRow = rowMatcher(view.select, columns, purpose)
  const rows = await countRows(database, wanted)
  await loadHeld(database, held, partitions)
  await database.run(`${findSuspects(wanted, form.isPlain)}; DROP TABLE ${HELD}`)
  const counts = { missing: 0, changed: 0, extra: 0 }
  const examples: Example[] = []
  const correctionOf = ([key, json, actual, stray, isHidden]: Suspect): Correction[] => {
    const partition = stray ?? partitionOfKey(key, partitions)
    const value = json && form.encode(json)
    const isSame = value !== null && actual !== null && isSameValue(value, actual)
    if (isSame && !isHidden) return []
    const kind: DifferenceKind = value === null ? 'extra' : actual === null ? 'missing' : 'changed'
    // A wrong partition counts once, for the record that is in it.
    if (!isSame && counts[kind]++ < EXAMPLES_PER_KIND)
      examples.push({
        kind,
        partition,
        key: shortened(textOf(key)),
        wanted: json && shortened(textOf(json)),
        actual: actual && shortened(form.decode(actual) ?? textOf(actual))
      })
    return [{ partition, key, value }]
  }
  const isSameValue = (value: Uint8Array, actual: Uint8Array): boolean => {
    if (Buffer.compare(value, actual) === 0) return true
    const text = form.decode(actual)
    return text !== undefined && isSameRow(form.decode(value)!, text)
  }
  for (const [page] of await database.rows<[bigint]>(`SELECT DISTINCT page FROM ${SUSPECTS} ORDER BY page`)) {
    const suspects = await database.rows<Suspect>(`SELECT * EXCLUDE (page) FROM ${SUSPECTS} WHERE page = ${page}`)
    const corrections = suspects.flatMap(correctionOf)
    if (corrections.length > 0) await correct?.(corrections)
  }
  await database.run(`DROP TABLE ${SUSPECTS}`)
  return { rows, ...counts, examples }
}

async function countRows(database: AppendableDatabase, wanted: string): Promise<number> {
  const [twice] = await database.rows<[string]>(`SELECT key FROM ${wanted} GROUP BY key HAVING count(*) > 1 LIMIT 1`)
  if (twice !== undefined)
    throw new SqlError(
      'invalid',
      `Several rows of the result have the key ${shortened(twice[0])}, but a view keeps one row for each key. Choose a key that identifies a row.`
    )
  return Number((await database.rows<[bigint]>(`SELECT count(*) FROM ${wanted}`))[0]![0])
}

/** Leaves out the rows whose bytes are known to be right. Stray records come first, so that their rows are newer. */
const findSuspects = (wanted: string, isPlain: boolean): string => `CREATE OR REPLACE TEMP TABLE ${SUSPECTS} AS
  WITH home AS NOT MATERIALIZED (FROM ${HELD} WHERE partition = home),
    wanted AS NOT MATERIALIZED (SELECT encode(key) AS key, encode(value) AS value FROM ${wanted}),
    strays AS MATERIALIZED (
      SELECT s.* FROM ${HELD} s LEFT JOIN home h USING (key)
      WHERE s.partition <> s.home AND (s.value IS NOT NULL OR s.time >= h.time))
  SELECT *, (sum(${ROW_BYTES} + octet_length(key) + coalesce(octet_length(wanted), 0) + coalesce(octet_length(actual), 0))
    OVER (ROWS UNBOUNDED PRECEDING) // ${PAGE_BYTES})::BIGINT AS page
  FROM (
    SELECT key, NULL::BLOB AS wanted, value AS actual, partition AS stray, false AS is_hidden FROM strays
    UNION ALL
    SELECT key, w.value, h.value, NULL, key IN (SELECT key FROM strays) AS is_hidden
    FROM wanted w FULL JOIN home h USING (key) WHERE is_hidden OR ${isPlain ? 'w.value IS DISTINCT FROM h.value' : 'true'})`

const shortened = (text: string): string =>
  text.length > EXAMPLE_LENGTH_MAX ? `${text.slice(0, EXAMPLE_LENGTH_MAX)}…` : text
