import type { Database } from '../../engine/database.ts'
import { hashColumnsOf } from '../plan/lookups.ts'
import type { StateTable } from '../plan/plan.ts'

/** Finding a key in an index takes about as long as scanning this many rows. */
const ROWS_PER_KEY = 1000
const ROWS_MIN = 50_000
/** Building an index takes about as long as the scans of this many commits. */
const SMALL_COMMITS_MIN = 10
/** An index slows inserts, so it is dropped when a commit changes this share of the rows. */
const DROP_SHARE = 1 / 20
/** DuckDB cannot spill an index, so all indexes together get this share of its memory. */
const MEMORY_SHARE = 1 / 4
const ENTRY_BYTES = 40
/** The range of `dynamic_or_filter_threshold`: from its default, to the most rows that DuckDB reads through an index. */
const [KEYS_MIN, KEYS_MAX] = [50, 2048]

/** A table at a commit. */
export interface Usage {
  readonly table: StateTable
  readonly rows: number
  readonly changed: number
}

const indexedColumnsOf = (table: StateTable): string[] => [
  ...hashColumnsOf(table).map(({ name }) => name),
  ...(table.joinColumns ?? [])
]

const indexOf = ({ name }: StateTable, column: string): string => `${name}_by_${column}`

/** Keeps indexes on the state tables that are large and change little. A step gives the same results without them. */
export class StateIndexes {
  readonly #database: Database
  readonly #indexed = new Set<StateTable>()
  readonly #smallCommits = new Map<StateTable, number>()
  #entriesMax: number | undefined
  #keysMax = KEYS_MIN

  constructor(database: Database) {
    this.#database = database
  }

  /** A table loses its indexes when it is replaced. */
  noteReplaced(table: StateTable): void {
    this.#indexed.delete(table)
    this.#smallCommits.delete(table)
  }

  async adjust(usages: readonly Usage[]): Promise<void> {
    let [entries, rowsMax] = [0, 0]
    for (const usage of usages) {
      const { table, rows } = usage
      const own = rows * indexedColumnsOf(table).length
      const isWanted = this.#pays(usage) && entries + own <= (this.#entriesMax ??= await this.#readEntriesMax())
      if (isWanted && !this.#indexed.has(table)) await this.#create(table)
      else if (!isWanted && this.#indexed.has(table)) await this.#drop(table)
      if (this.#indexed.has(table)) [entries, rowsMax] = [entries + own, Math.max(rowsMax, rows)]
    }
    // A join uses an index if it has at most this many keys. Up to that number, it also pays for passing them to a scan.
    const keysMax = Math.min(Math.max(Math.round(rowsMax / ROWS_PER_KEY), KEYS_MIN), KEYS_MAX)
    if (keysMax !== this.#keysMax) await this.#database.run(`SET dynamic_or_filter_threshold = ${keysMax}`)
    this.#keysMax = keysMax
  }

  #pays({ table, rows, changed }: Usage): boolean {
    if (rows < ROWS_MIN) return false
    const isSmall = changed <= Math.min(rows / ROWS_PER_KEY, KEYS_MAX)
    const isLarge = changed > rows * DROP_SHARE
    const count = isLarge ? 0 : (this.#smallCommits.get(table) ?? 0) + Number(isSmall)
    this.#smallCommits.set(table, count)
    return count >= SMALL_COMMITS_MIN
  }

  async #readEntriesMax(): Promise<number> {
    const limit = "SELECT parse_formatted_bytes(current_setting('memory_limit'))::DOUBLE"
    return ((await this.#database.rows<[number]>(limit))[0]![0] * MEMORY_SHARE) / ENTRY_BYTES
  }

  async #create(table: StateTable): Promise<void> {
    try {
      for (const column of indexedColumnsOf(table))
        await this.#database.run(`CREATE INDEX IF NOT EXISTS ${indexOf(table, column)} ON ${table.name} (${column})`)
      this.#indexed.add(table)
    } catch (error) {
      if (!/out of memory/i.test(String(error))) throw error
      this.#entriesMax = 0
      await this.#drop(table)
    }
  }

  async #drop(table: StateTable): Promise<void> {
    for (const column of indexedColumnsOf(table))
      await this.#database.run(`DROP INDEX IF EXISTS ${indexOf(table, column)}`)
    this.#indexed.delete(table)
  }
}
