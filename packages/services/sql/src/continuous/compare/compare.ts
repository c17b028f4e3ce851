import { partitionOfKey } from '@gregor/client'
import type { AppendableDatabase } from '../../engine/database.ts'
import { SqlError } from '../../sql-error.ts'
import { keyConflictText } from '../plan/key-option.ts'
import type { QueryConfig } from '../query-config.ts'
import { textOf } from '../run/packed-rows.ts'
import { decoderOf, encoderOf } from '../run/stored-form.ts'
import type { Correction, DifferenceKind, Differences, Example } from './differences.ts'
import { HELD, loadHeld, type PartitionPiece } from './held-records.ts'
import { type Purpose, rowMatcher } from './same-row.ts'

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
  /** Another table like `wanted`, from the same input in another order. */
  readonly alternative?: string | undefined
  /** The records of the view's topic, from `readView`. */
  readonly held: AsyncIterable<PartitionPiece> | Iterable<PartitionPiece>
  readonly purpose: Purpose
  /** Is called with a few MiB at a time. */
  readonly correct?: (corrections: readonly Correction[]) => Promise<void>
}

type Bytes = Uint8Array | null
/** `stray` is the partition of a record that does not belong there. Such a record also makes its row `isHidden`. */
type Suspect = [
  key: Uint8Array,
  wanted: Bytes,
  actual: Bytes,
  stray: number | null,
  isHidden: boolean,
  isForeign: boolean,
  other: Bytes
]

/**
 * Compares a view's topic with the rows that it should have. The rows stay in DuckDB, so the database needs a spill
 * directory if they may exceed its memory.
 */
export async function compareView(database: AppendableDatabase, options: CompareOptions): Promise<Differences> {
  const { view, wanted, alternative, held, purpose, correct } = options
  const { partitions, columns } = view.output
  const [encode, decode] = [encoderOf(view.output), await decoderOf(view.output)]
  const isSameRow = rowMatcher(view.select, columns, purpose)
  const rows = await countRows(database, wanted, view.output.key)
  await loadHeld(database, held, partitions)
  await database.run(`${findSuspects(wanted, alternative, encode === undefined)}; DROP TABLE ${HELD}`)
  const counts = { missing: 0, changed: 0, extra: 0, foreign: 0, undecided: 0 }
  const examples: Example[] = []
  /** Null stands for no row. */
  const matches = (value: Bytes, actual: Bytes, other = value): boolean => {
    if (value === null || other === null) return value !== other || actual === null
    if (actual === null) return false
    if (Buffer.compare(value, actual) === 0) return true
    const text = decode(actual)
    return text !== undefined && isSameRow(decode(value)!, text, other === value ? undefined : decode(other))
  }
  const correctionOf = ([key, json, actual, stray, isHidden, isForeign, otherJson]: Suspect): Correction[] => {
    const partition = stray ?? partitionOfKey(key, partitions)
    const [value, other] = [json && (encode?.(json) ?? json), otherJson && (encode?.(otherJson) ?? otherJson)]
    const correction = [{ partition, key, value }]
    // A wrong partition counts once, for the record that is in it.
    if (stray === null && matches(value, actual)) return isHidden && value !== null ? correction : []
    if (stray === null && alternative !== undefined && !isForeign && matches(value, actual, other)) {
      if (!matches(other, actual)) counts.undecided++
      return []
    }
    const kind: DifferenceKind = value === null ? 'extra' : actual === null ? 'missing' : 'changed'
    if (isForeign) counts.foreign++
    if (counts[kind]++ < EXAMPLES_PER_KIND)
      examples.push({
        kind,
        partition,
        key: shortened(textOf(key)),
        wanted: json && shortened(textOf(json)),
        actual: actual && shortened(decode(actual) ?? textOf(actual))
      })
    return correction
  }
  // Stray records are deleted first, so that the rows which they hid get later timestamps.
  const pages = `SELECT DISTINCT stray IS NULL, page FROM ${SUSPECTS} ORDER BY ALL`
  for (const [isHome, page] of await database.rows<[boolean, bigint]>(pages)) {
    const suspects = await database.rows<Suspect>(
      `SELECT * EXCLUDE (page) FROM ${SUSPECTS} WHERE page = ${page} AND (stray IS NULL) = ${isHome}`
    )
    const corrections = suspects.flatMap(correctionOf)
    if (corrections.length > 0) await correct?.(corrections)
  }
  await database.run(`DROP TABLE ${SUSPECTS}`)
  return { rows, ...counts, examples }
}

async function countRows(database: AppendableDatabase, wanted: string, key: readonly string[]): Promise<number> {
  const counts = `SELECT count(*), count(DISTINCT key) FROM ${wanted}`
  const [rows, keys] = (await database.rows<[bigint, bigint]>(counts))[0]!
  if (keys < rows) throw new SqlError('invalid', keyConflictText(key))
  return Number(rows)
}

const bytesOf = (table: string): string => `(SELECT encode(key) AS key, encode(value) AS value FROM ${table})`

/** Leaves out the rows whose bytes are known to be right. */
function findSuspects(wanted: string, alternative: string | undefined, isPlain: boolean): string {
  const size = ['key', 'wanted', 'actual', 'other'].map((name) => `coalesce(octet_length(${name}), 0)`).join(' + ')
  return `CREATE OR REPLACE TEMP TABLE ${SUSPECTS} AS
  WITH home AS NOT MATERIALIZED (FROM ${HELD} WHERE partition = home),
    strays AS MATERIALIZED (
      SELECT s.* FROM ${HELD} s LEFT JOIN home h USING (key)
      WHERE s.partition <> s.home AND (s.value IS NOT NULL OR (h.value IS NOT NULL AND s.time >= h.time))),
    suspects AS (
      SELECT key, NULL::BLOB AS wanted, value AS actual, partition AS stray, false AS is_hidden, true AS is_foreign
      FROM strays
      UNION ALL
      SELECT key, w.value, h.value, NULL, key IN (SELECT key FROM strays) AS is_hidden, coalesce(h.is_foreign = 1, false)
      FROM ${bytesOf(wanted)} w FULL JOIN home h USING (key)
      WHERE is_hidden OR ${isPlain ? 'w.value IS DISTINCT FROM h.value' : 'true'})
  SELECT s.*, a.value AS other, (sum(${ROW_BYTES} + ${size}) OVER (ROWS UNBOUNDED PRECEDING) // ${PAGE_BYTES})::BIGINT AS page
  FROM suspects s LEFT JOIN ${bytesOf(alternative ?? `(FROM ${wanted} LIMIT 0)`)} a USING (key)`
}

const shortened = (text: string): string =>
  text.length > EXAMPLE_LENGTH_MAX ? `${text.slice(0, EXAMPLE_LENGTH_MAX)}…` : text
