import type { Database } from '../../engine/database.ts'
import { quoteName } from '../../engine/quote.ts'
import { diskTableOf, isAging, staleKeysOf } from '../plan/aging.ts'
import type { StateTable } from '../plan/plan.ts'
import { movingOut } from './disk-tables.ts'
import { PackedRows } from './packed-rows.ts'
import { keyText, valueText } from './state-format.ts'
import { StateIndexes } from './state-indexes.ts'
import { changesOf, emptyChangedKeys, timestampOf } from './tables.ts'

const SAMPLE_ROWS = 1000
/**
 * Deleted rows use memory until their table is rewritten. A table is rewritten only after at least this many changes.
 */
const DEAD_ROWS_MIN = 20_000
/** Once this much is waiting to leave memory, it is moved without regard to time. */
const MOVE_BYTES_MIN = 8 << 20
/** A move copies the rows that stay, so it waits until this share of the rows can leave. */
const MOVE_SHARE_MIN = 1 / 4

/** The numbers of rows of one state table. */
interface Tally {
  readonly table: StateTable
  inMemory: number
  /** Those in memory that the next move takes. */
  behind: number
  /** Includes the stale rows. Undefined if it has to be counted again. */
  onDisk: number | undefined
  stale: number
  /** The number of keys that have changed since the table was last rewritten. */
  changes: number
  /** The size of the table when its average row size was last estimated, and that estimate. */
  sample: { rows: number; changes: number; rowBytes: number }
}

const current = ({ inMemory, behind }: Tally): number => inMemory - behind
const past = ({ behind, onDisk = 0, stale }: Tally): number => behind + onDisk - stale

/** The state tables of a plan, as seen between steps. */
export class StateTables {
  readonly #database: Database
  readonly #indexes: StateIndexes
  readonly #tallies: readonly Tally[]
  /** The watermark at the last call to `settle`. */
  #watermarkMs = -Infinity

  constructor(database: Database, tables: readonly StateTable[]) {
    this.#database = database
    this.#indexes = new StateIndexes(database)
    const sample = { rows: 0, changes: 0, rowBytes: 0 }
    const counts = { inMemory: 0, behind: 0, onDisk: undefined, stale: 0, changes: 0 }
    this.#tallies = tables.map((table) => ({ table, ...counts, sample: { ...sample } }))
  }

  /** The number of rows of each table, wherever they are. */
  get rows(): number[] {
    return this.#tallies.map((tally) => current(tally) + past(tally))
  }

  /** The rows that have to stay in memory. */
  get totalRows(): number {
    return this.#tallies.reduce((sum, tally) => sum + current(tally), 0)
  }

  /** An estimate of the size of these rows in the state topic after compaction. */
  get bytes(): number {
    return this.#bytesOf(current)
  }

  /** The rows that are on disk, or will be after the next move. */
  get diskRows(): number {
    return this.#tallies.reduce((sum, tally) => sum + past(tally), 0)
  }

  get diskBytes(): number {
    return this.#bytesOf(past)
  }

  /** Returns a record for each row that has changed since the last call to `settle`. */
  async changedRows(): Promise<PackedRows> {
    if (this.#tallies.length === 0) return PackedRows.none
    const selects = this.#tallies.map(
      ({ table }) => `SELECT ${keyText(table, 'c')}, CASE WHEN s.__exists THEN ${valueText(table, 's')} END, NULL, NULL
        ${changesOf(table)}`
    )
    return PackedRows.read(this.#database, selects.join(' UNION ALL '))
  }

  /** Clears the changed keys, frees the memory used by deleted rows, and measures the size of the state. */
  async settle(watermarkMs: number): Promise<void> {
    if (this.#tallies.length === 0) return
    this.#watermarkMs = watermarkMs
    const lists = this.#tallies.map((tally) => `[${this.#countsOf(tally).join(', ')}]::DOUBLE[]`)
    const counts = (await this.#database.rows<number[][]>(`SELECT ${lists.join(', ')}`))[0]!
    const statements: string[] = []
    for (const [index, tally] of this.#tallies.entries()) {
      const { table } = tally
      const [inMemory = 0, changed = 0, behind = 0, stale = 0, onDisk = 0] = counts[index]!
      Object.assign(tally, { inMemory, behind, stale, onDisk })
      await this.#sample(tally, changed)
      if (changed > 0) statements.push(emptyChangedKeys(table))
      if ((tally.changes += changed) < Math.max(inMemory, DEAD_ROWS_MIN)) continue
      statements.push(`CREATE OR REPLACE TEMP TABLE ${quoteName(table.name)} AS FROM ${quoteName(table.name)}`)
      tally.changes = 0
      this.#indexes.noteReplaced(table)
    }
    if (statements.length > 0) await this.#database.run(statements.join(';\n'))
    await this.#indexes.adjust(
      this.#tallies.map(({ table, inMemory }, index) => ({ table, rows: inMemory, changed: counts[index]![1]! }))
    )
  }

  /** Must be called only while all changes are committed. `isTime` is true if the last move was a while ago. */
  async isMoveDue(watermarkMs: number, isTime: boolean): Promise<boolean> {
    const canAge = this.#tallies.some((tally) => tally.table.aging && current(tally) > 0)
    if (canAge && watermarkMs !== this.#watermarkMs) await this.settle(watermarkMs)
    const bytes = this.#bytesOf(({ behind, stale }) => Math.max(behind, stale))
    return bytes >= Math.max(isTime ? 1 : MOVE_BYTES_MIN, this.bytes * MOVE_SHARE_MIN)
  }

  /** Moves the rows that are behind the watermark to disk, and runs `others` in the same transaction. */
  async move(others: readonly string[] = []): Promise<void> {
    const aging = this.#tallies.map(({ table }) => table).filter(isAging)
    const moves = aging.flatMap((table) => movingOut(table, timestampOf(this.#watermarkMs)))
    await this.#database.run(['BEGIN', ...moves, ...others, 'COMMIT', 'CHECKPOINT'].join(';\n'))
    for (const table of aging) this.#indexes.noteReplaced(table)
    for (const tally of this.#tallies) tally.onDisk = undefined
    await this.settle(this.#watermarkMs)
  }

  #countsOf({ table: { name, changedKeys, aging }, onDisk }: Tally): string[] {
    const countOf = (from: string): string => `(SELECT count(*) FROM ${from})`
    const counts = [countOf(name), countOf(changedKeys)]
    if (!aging) return counts
    const behind = countOf(`${name} WHERE ${aging.isBehind(timestampOf(this.#watermarkMs))}`)
    return [...counts, behind, countOf(staleKeysOf(name)), onDisk?.toString() ?? countOf(diskTableOf(name))]
  }

  #bytesOf(rowsOf: (tally: Tally) => number): number {
    return Math.round(this.#tallies.reduce((sum, tally) => sum + rowsOf(tally) * tally.sample.rowBytes, 0))
  }

  async #sample(tally: Tally, changed: number): Promise<void> {
    const { table, inMemory, onDisk = 0, sample } = tally
    sample.changes += changed
    const isCurrent = sample.rows > 0 && (sample.changes < sample.rows || inMemory === 0)
    if (inMemory + onDisk === 0 || isCurrent) return
    const rows =
      inMemory > 0
        ? `${table.name} WHERE hash(rowid) % ${Math.ceil(inMemory / SAMPLE_ROWS)} = 0`
        : `${diskTableOf(table.name)} LIMIT ${SAMPLE_ROWS}`
    const [[rowBytes] = [null]] = await this.#database.rows<[number | null]>(
      `SELECT avg(strlen(${keyText(table, 's')}) + strlen(${valueText(table, 's')})) FROM (FROM ${rows}) s`
    )
    tally.sample = { rows: Math.max(inMemory, 1), changes: 0, rowBytes: rowBytes ?? sample.rowBytes }
  }
}
