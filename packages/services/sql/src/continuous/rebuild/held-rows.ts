import { CHUNK_ROWS_MAX, type Chunk } from '../../engine/chunk.ts'
import type { AppendableDatabase } from '../../engine/database.ts'
import { StringVector, Vector } from '../../tables/decode/vector.ts'
import { PackedRows } from '../run/packed-rows.ts'

const FOLD_ROWS_MIN = 200_000
const PAGE_ROWS = 10_000

/** Keeps the last value of each key in a table with the columns `key` and `value`, as a compacted topic would. */
export class HeldRows {
  readonly table: string
  readonly #database: AppendableDatabase
  #added = 0
  #foldedAt = 0
  #rows = 0

  private constructor(database: AppendableDatabase, table: string) {
    this.#database = database
    this.table = table
  }

  static async create(database: AppendableDatabase, table: string): Promise<HeldRows> {
    await database.run(`CREATE TEMP TABLE ${table} (key VARCHAR, value VARCHAR, position BIGINT)`)
    return new HeldRows(database, table)
  }

  async add(packed: PackedRows): Promise<void> {
    if (packed.count === 0) return
    const [keys, values, positions] = [new StringVector(), new StringVector(), new Vector(8)]
    const chunks: Chunk[] = []
    let rows = 0
    const endChunk = (): void => {
      chunks.push({ rows, columns: [keys, values, positions].map((vector) => vector.take(rows)) })
      rows = 0
    }
    packed.forEach(({ key, value }) => {
      keys.setBytes(rows, key!, 0, key!.length)
      if (value !== null) values.setBytes(rows, value, 0, value.length)
      positions.setInteger(rows, this.#added++)
      if (++rows === CHUNK_ROWS_MAX) endChunk()
    })
    if (rows > 0) endChunk()
    await this.#database.append(this.table, chunks)
    if (this.#added - this.#foldedAt >= Math.max(FOLD_ROWS_MIN, this.#rows)) await this.fold()
  }

  /** `select` has a key and a value, and no key twice. */
  async addAll(select: string): Promise<void> {
    await this.#database.run(`INSERT INTO ${this.table} SELECT *, ${this.#added++} FROM (${select})`)
  }

  /** Removes the older values and the deleted keys. */
  async fold(): Promise<void> {
    const { table } = this
    await this.#database.run(`CREATE OR REPLACE TEMP TABLE ${table} AS FROM ${table}
      WHERE value IS NOT NULL AND position IN (SELECT max(position) FROM ${table} GROUP BY key)`)
    this.#rows = Number((await this.#database.rows<[bigint]>(`SELECT count(*) FROM ${table}`))[0]![0])
    this.#foldedAt = this.#added
  }

  async *pages(): AsyncGenerator<PackedRows> {
    await this.fold()
    for (let first = 0; first < this.#rows; first += PAGE_ROWS) {
      const page = `rowid >= ${first} AND rowid < ${first + PAGE_ROWS}`
      yield await PackedRows.read(this.#database, `SELECT key, value, NULL, NULL FROM ${this.table} WHERE ${page}`)
    }
  }
}
