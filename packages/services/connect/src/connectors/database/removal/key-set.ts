import { entryOf } from '@gregor/base'
import { RecordError } from '@gregor/data'
import type { Table } from '../database.ts'
import { encodingsOf, type Evolving } from '../evolution/follow-columns.ts'
import { cascadeError, type Reference, withChildren } from '../references.ts'
import type { Change } from '../rows/changes.ts'
import { Mapping } from '../rows/mapping.ts'
import { TableChanges } from '../rows/merge.ts'
import type { Shape } from '../rows/shapes.ts'

const NAME = 'gregor_connect_keys'
const CHILDREN = 'gregor_connect_children'
const NUMBER = 'gregor_connect_number'

/** A set of a table's keys in a temporary table, so that its size does not matter and the database compares the keys. */
export class KeySet {
  readonly #evolving: Evolving
  readonly #table: Table
  readonly #target: string
  readonly #columns: readonly string[]
  readonly #mappings = new WeakMap<Shape, Mapping>()
  #takenUpTo = '0'

  private constructor(evolving: Evolving, key: readonly string[]) {
    const { database, table } = evolving
    const columns = key.map((name) => ({
      ...table.columns.find((column) => column.name === name)!,
      isGenerated: false
    }))
    this.#evolving = evolving
    this.#table = { name: { schema: undefined, table: NAME }, columns, uniqueKeys: [key] }
    this.#target = database.quote(table.name.schema, table.name.table)
    this.#columns = key.map((name) => database.quote(name))
  }

  /** A connection has one set at a time. */
  static async create(evolving: Evolving, key: readonly string[]): Promise<KeySet> {
    const set = new KeySet(evolving, key)
    const columns = set.#columns.join(', ')
    const none = `SELECT ${columns} FROM ${set.#target} WHERE false`
    const statements =
      evolving.database.engine === 'mysql'
        ? [
            `DROP TEMPORARY TABLE IF EXISTS ${NAME}`,
            `CREATE TEMPORARY TABLE ${NAME} (${NUMBER} bigint AUTO_INCREMENT PRIMARY KEY, UNIQUE (${columns})) ENGINE=InnoDB ${none}`
          ]
        : [
            `DROP TABLE IF EXISTS pg_temp.${NAME}`,
            `CREATE TEMPORARY TABLE ${NAME} AS ${none}`,
            `ALTER TABLE ${NAME} ADD ${NUMBER} bigserial PRIMARY KEY, ADD UNIQUE (${columns})`
          ]
    for (const sql of statements) await evolving.database.query(sql)
    return set
  }

  async addAll(): Promise<void> {
    const columns = this.#columns.join(', ')
    await this.#evolving.database.query(
      `INSERT INTO ${NAME} (${columns}) SELECT DISTINCT ${columns} FROM ${this.#target}`
    )
    await this.analyze()
  }

  /** Postgres has no statistics of a temporary table otherwise. */
  async analyze(): Promise<void> {
    const { database } = this.#evolving
    if (database.engine === 'postgres') await database.query(`ANALYZE ${NAME}`)
  }

  async size(): Promise<number> {
    return Number((await this.#evolving.database.query(`SELECT count(*) FROM ${NAME}`)).rows[0]![0])
  }

  /** Adds the keys of writes, and removes the keys of deletes. A key that the columns cannot store is in no row. */
  async apply(changes: readonly Change[]): Promise<void> {
    try {
      const merged = new TableChanges(this.#table, 'upsert')
      for (const change of changes) {
        const values = change.values.slice(0, change.shape.keyCount)
        merged.add({ ...change, values }, this.#mappingOf(change.shape))
      }
      for (const step of merged.steps())
        if (step.action === 'delete' || step.action === 'upsert') await this.#evolving.database[step.action](step.set)
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      if (changes.length === 1) return
      await this.apply(changes.slice(0, changes.length >>> 1))
      await this.apply(changes.slice(changes.length >>> 1))
    }
  }

  /** Deletes the table's rows for the next keys of the set. Returns false if no key was left. */
  async deleteRows(count: number, guarded: readonly Reference[]): Promise<boolean> {
    const { database } = this.#evolving
    const after = `${NUMBER} > ${this.#takenUpTo}`
    const next = `SELECT ${NUMBER} FROM ${NAME} WHERE ${after} ORDER BY ${NUMBER} LIMIT ${count}`
    const last = (await database.query(`SELECT max(${NUMBER}) FROM (${next}) AS chunk`)).rows[0]![0] ?? null
    if (last === null) return false
    const chunk = `${after} AND ${NUMBER} <= ${last}`
    // A cascade within the table can reach the rows of later chunks, and go on from there.
    for (const reference of guarded)
      await this.#refuseCascade(reference, guarded.some(({ isOwn }) => isOwn) ? after : chunk)
    const match = `${this.#matchOf('t')} AND ${chunk}`
    await database.query(
      database.engine === 'mysql'
        ? `DELETE t FROM ${NAME} AS k STRAIGHT_JOIN ${this.#target} AS t WHERE ${match}`
        : `DELETE FROM ${this.#target} AS t USING ${NAME} AS k WHERE ${match}`
    )
    this.#takenUpTo = last
    return true
  }

  /** Fails if a row that is to stay refers to a row whose key is among `chosen`. */
  async #refuseCascade(reference: Reference, chosen: string): Promise<void> {
    const { database, table } = this.#evolving
    const rows = `${withChildren(database, table, reference)} JOIN ${NAME} AS k ON ${this.#matchOf('p')} WHERE ${chosen}`
    const exists = async (from: string) => (await database.query(`SELECT 1 FROM ${from} LIMIT 1`)).rows.length > 0
    if (!(await exists(rows))) return
    if (!reference.isOwn) throw cascadeError(table, reference)
    // MySQL cannot name a temporary table twice in one statement.
    const keys = this.#columns.map((column) => `c.${column}`).join(', ')
    await database.query(`CREATE TEMPORARY TABLE ${CHILDREN} AS SELECT ${keys} FROM ${rows}`)
    const stays = await exists(
      `${CHILDREN} AS c WHERE NOT EXISTS (SELECT 1 FROM ${NAME} AS k WHERE ${this.#matchOf('c')})`
    )
    await database.query(`DROP ${database.engine === 'mysql' ? 'TEMPORARY ' : ''}TABLE ${CHILDREN}`)
    if (stays) throw cascadeError(table, reference)
  }

  #matchOf(alias: string): string {
    return this.#columns.map((column) => `${alias}.${column} = k.${column}`).join(' AND ')
  }

  #mappingOf(shape: Shape): Mapping {
    return entryOf(this.#mappings, shape, () => {
      const key = { ...shape, fields: shape.fields.slice(0, shape.keyCount) }
      return new Mapping(this.#evolving.settings, this.#table, key, { encodings: encodingsOf(this.#evolving, shape) })
    })
  }
}
