import { entryOf, groupBy } from '@gregor/base'
import { RecordError } from '@gregor/data'
import type { Settings } from './config/settings.ts'
import { type Database, type Table, type TableName, tableText } from './database.ts'
import { encoderOf } from './rows/cells.ts'
import type { Change } from './rows/changes.ts'
import { Mapping } from './rows/mapping.ts'
import { type Step, TableChanges } from './rows/merge.ts'
import { type NewColumn, newColumns } from './rows/new-columns.ts'
import type { Shape } from './rows/shapes.ts'

interface Target {
  readonly table: Table
  readonly mappings: WeakMap<Shape, Mapping>
}

/**
 * Debezium uses these placeholder values in a schema when a column has a computed default, such as `gen_random_uuid()`
 * or `now()`.
 */
const COMPUTED_DEFAULT = /^(?:0{8}-[0-]{27}|1970-01-01[0:.TZ]*)$/

export function missingTableMessage(name: TableName, { flavor }: Settings): string {
  const setting = flavor === 'debezium' ? 'schema.evolution=basic' : 'auto.create=true'
  return `The table ${tableText(name)} does not exist, or the user has no permission on it. Create it, or set ${setting}.`
}

/**
 * Describes, creates and extends tables. This is done outside of transactions, because MySQL implicitly commits before
 * any DDL statement.
 */
export class Tables {
  readonly #database: Database
  readonly #settings: Settings
  readonly #targets = new Map<string, Target>()
  readonly #seenShapes = new WeakSet<Shape>()
  readonly #ids = new WeakMap<TableName, string>()

  constructor(database: Database, settings: Settings) {
    this.#database = database
    this.#settings = settings
  }

  /** Returns the statements for these changes, table by table. */
  async plan(changes: readonly Change[]): Promise<Step[]> {
    const steps: Step[] = []
    const idOf = ({ table }: Change): string => entryOf(this.#ids, table, () => JSON.stringify(table))
    for (const [id, ofTable] of groupBy(changes, idOf)) {
      // If the records have a new shape, a column's type may have changed too, and the old type could round its values.
      if (ofTable.some(({ shape }) => !this.#seenShapes.has(shape))) {
        this.#targets.delete(id)
        for (const { shape } of ofTable) this.#seenShapes.add(shape)
      }
      const wasCached = this.#targets.has(id)
      const planned = await this.#planTable(id, ofTable).catch((error: unknown) => {
        // The user may have altered the table since it was described.
        if (!(error instanceof RecordError && wasCached)) throw error
        this.#targets.delete(id)
        return this.#planTable(id, ofTable)
      })
      for (const step of planned) steps.push(step)
    }
    return steps
  }

  forget(): void {
    this.#targets.clear()
  }

  async #planTable(id: string, changes: readonly Change[]): Promise<Step[]> {
    const name = changes[0]!.table
    let target = this.#targets.get(id) ?? (await this.#describe(id, name))
    if (target === undefined) {
      if (!this.#settings.canCreate) throw new Error(missingTableMessage(name, this.#settings))
      // A table that does not exist has no rows to delete.
      const writes = changes.filter(({ action }) => action === 'create' || action === 'write')
      if (writes.length === 0) return []
      target = await this.#define(id, name, undefined, writes)
    }
    if (this.#newColumns(target, changes).length > 0) {
      target = await this.#define(id, name, (await this.#describe(id, name)) ?? target, changes)
    }
    const merged = new TableChanges(target.table, this.#settings.insertMode)
    for (const change of changes) merged.add(change, this.#mappingOf(target, change.shape))
    return merged.steps()
  }

  async #describe(id: string, name: TableName): Promise<Target | undefined> {
    const table = await this.#database.describe(name)
    if (table === undefined) return undefined
    const target = { table, mappings: new WeakMap() }
    this.#targets.set(id, target)
    return target
  }

  #mappingOf({ table, mappings }: Target, shape: Shape): Mapping {
    return entryOf(mappings, shape, () => {
      const mapping = new Mapping(this.#settings, table, shape)
      if (table.columns.length === 0 || shape.keyCount === 0) return mapping
      const absent = shape.fields[mapping.key.indexOf(-1)]
      if (absent !== undefined) {
        throw new RecordError(`The table ${tableText(table.name)} has no column for the key field ${absent.name}.`)
      }
      const key = mapping.key.map((column) => table.columns[column]!.name)
      const isKey = (names: readonly string[]): boolean =>
        names.length === key.length && names.every((name) => key.includes(name))
      // Without a unique index on the key, MySQL would insert a second row instead of updating the existing one.
      if (this.#settings.insertMode === 'upsert' && !table.uniqueKeys.some(isKey)) {
        throw new Error(`Upserts need a primary key or unique index on ${tableText(table.name)} (${key.join(', ')}).`)
      }
      return mapping
    })
  }

  #newColumns(target: Target, changes: readonly Change[]): NewColumn[] {
    return newColumns(this.#settings, target.table, changes, (shape) => this.#mappingOf(target, shape).missing)
  }

  /** Creates the table, or adds the columns that `existing` lacks. */
  async #define(
    id: string,
    name: TableName,
    existing: Target | undefined,
    changes: readonly Change[]
  ): Promise<Target> {
    const database = this.#database
    const before = existing ?? { table: { name, columns: [], uniqueKeys: [] }, mappings: new WeakMap() }
    const columns = this.#newColumns(before, changes)
    if (columns.length === 0) {
      if (existing !== undefined) return existing
      throw new RecordError(`The table ${tableText(name)} cannot be created from a record whose fields are all null.`)
    }
    const table = database.quote(name.schema, name.table)
    const keyCount = changes[0]!.shape.keyCount
    const key = columns.slice(0, keyCount).map((column) => database.quote(column.name))
    const firstAdded = existing === undefined ? changes[0]!.shape.fields.length : 0
    const definitions = columns.map(
      (column, at) => `${database.quote(column.name)} ${column.type}${at < firstAdded ? '' : this.#defaultOf(column)}`
    )
    const sql =
      existing === undefined
        ? `CREATE TABLE ${table} (${definitions.join(', ')}${keyCount === 0 ? '' : `, PRIMARY KEY (${key.join(', ')})`})${database.tableOptions}`
        : `ALTER TABLE ${table} ${definitions.map((text) => `ADD COLUMN ${text}`).join(', ')}`
    const failure = await database.query(sql).then(
      () => undefined,
      (error: unknown) => error
    )
    const after = await this.#describe(id, name)
    if (after === undefined) throw failure ?? new Error(missingTableMessage(name, this.#settings))
    if (failure === undefined) return after
    // Another task may have changed the table at the same time.
    if (after.table.columns.length <= before.table.columns.length) throw failure
    return this.#define(id, name, after, changes)
  }

  /**
   * Returns the DEFAULT clause for an added column. Existing rows need the default, because the source sends no events
   * for them.
   */
  #defaultOf({ schema, type }: NewColumn): string {
    if (schema?.default === undefined || schema.default === null) return ''
    const column = this.#database.columnOfType(type)
    const cell = encoderOf({ engine: this.#settings.url.engine, schema, column, isEnvelope: true })(schema.default)
    if (COMPUTED_DEFAULT.test(cell)) return ''
    return ` DEFAULT (${this.#database.literal(cell, column)})`
  }
}
