import type { Database } from '../catalog.ts'

export const BEGIN_SNAPSHOT = 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY'

/** A snapshot that many transactions can use. It is kept by a transaction of its own, which locks no table. */
export class SharedSnapshot {
  readonly #database: Database
  #name: string | undefined

  constructor(database: Database) {
    this.#database = database
  }

  /** Returns the statements that begin a transaction with the snapshot. */
  async beginning(): Promise<string> {
    if (this.#name === undefined) {
      await this.#database.rows(BEGIN_SNAPSHOT)
      this.#name = (await this.#database.rows('SELECT pg_export_snapshot()'))[0]![0]!
    }
    return `${BEGIN_SNAPSHOT}; SET TRANSACTION SNAPSHOT '${this.#name}'`
  }

  /** The next transaction gets a new snapshot. */
  async release(): Promise<void> {
    if (this.#name !== undefined) await this.#database.rows('COMMIT')
    this.#name = undefined
  }
}
