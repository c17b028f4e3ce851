import type { Database } from '../../engine/database.ts'
import { quoteName } from '../../engine/quote.ts'
import type { StateTable } from '../plan/plan.ts'
import { PackedRows } from './packed-rows.ts'
import { keyText, valueText } from './state-format.ts'
import { changesOf, emptyChangedKeys } from './tables.ts'

const SAMPLE_ROWS = 1000
/**
 * Deleted rows use memory until their table is rewritten. A table is rewritten only after at least this many changes.
 */
const DEAD_ROWS_MIN = 20_000

/** The state tables of a plan, as seen between steps. */
export class StateTables {
  readonly #database: Database
  readonly #tables: readonly StateTable[]
  /** The number of keys that have changed in each table since it was last rewritten. */
  readonly #changes: number[]
  /** The size of each table when its average row size was last estimated, and that estimate. */
  readonly #samples: { rows: number; changes: number; rowBytes: number }[]
  rows: readonly number[]

  constructor(database: Database, tables: readonly StateTable[]) {
    this.#database = database
    this.#tables = tables
    this.rows = tables.map(() => 0)
    this.#changes = tables.map(() => 0)
    this.#samples = tables.map(() => ({ rows: 0, changes: 0, rowBytes: 0 }))
  }

  get totalRows(): number {
    return this.rows.reduce((sum, rows) => sum + rows, 0)
  }

  /** An estimate of the state's size in the state topic after compaction. */
  get bytes(): number {
    return Math.round(this.rows.reduce((sum, rows, index) => sum + rows * this.#samples[index]!.rowBytes, 0))
  }

  /** Returns a record for each row that has changed since the last call to `settle`. */
  async changedRows(): Promise<PackedRows> {
    if (this.#tables.length === 0) return PackedRows.none
    const selects = this.#tables.map(
      (table) => `SELECT ${keyText(table, 'c')}, CASE WHEN s.__exists THEN ${valueText(table, 's')} END, NULL, NULL
        ${changesOf(table)}`
    )
    return PackedRows.read(this.#database, selects.join(' UNION ALL '))
  }

  /** Clears the changed keys, frees the memory used by deleted rows, and measures the size of the state. */
  async settle(): Promise<void> {
    if (this.#tables.length === 0) return
    const countOf = (name: string): string => `(SELECT count(*) FROM ${quoteName(name)})::DOUBLE`
    const pairs = this.#tables.map(({ name, changedKeys }) => `[${countOf(name)}, ${countOf(changedKeys)}]`)
    const counts = (await this.#database.rows<[number, number][]>(`SELECT ${pairs.join(', ')}`))[0]!
    this.rows = counts.map(([rows]) => rows)
    const statements: string[] = []
    for (const [index, table] of this.#tables.entries()) {
      const [rows, changed] = counts[index]!
      await this.#sample(index, changed)
      if (changed > 0) statements.push(emptyChangedKeys(table))
      if ((this.#changes[index]! += changed) < Math.max(rows, DEAD_ROWS_MIN)) continue
      statements.push(`CREATE OR REPLACE TEMP TABLE ${quoteName(table.name)} AS FROM ${quoteName(table.name)}`)
      this.#changes[index] = 0
    }
    if (statements.length > 0) await this.#database.run(statements.join(';\n'))
  }

  async #sample(index: number, changed: number): Promise<void> {
    const [table, rows, sample] = [this.#tables[index]!, this.rows[index]!, this.#samples[index]!]
    sample.changes += changed
    const isCurrent = sample.rows > 0 && sample.changes < sample.rows
    if (rows === 0 || isCurrent) return
    const [[rowBytes] = [null]] = await this.#database.rows<[number | null]>(
      `SELECT avg(strlen(${keyText(table, 's')}) + strlen(${valueText(table, 's')}))
       FROM ${quoteName(table.name)} s WHERE hash(rowid) % ${Math.ceil(rows / SAMPLE_ROWS)} = 0`
    )
    this.#samples[index] = { rows, changes: 0, rowBytes: rowBytes ?? sample.rowBytes }
  }
}
