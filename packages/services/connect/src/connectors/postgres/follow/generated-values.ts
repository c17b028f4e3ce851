import { type Database, quoted, quotedTable, select } from '../catalog.ts'
import { type CompletedChange, withDoubts } from '../large-values/gaps.ts'
import type { Relation, RowChange, Tuple } from '../pgoutput.ts'
import type { PublishedTable } from '../plan.ts'
import { inputsOf, type LayoutColumn, sourcesOf } from './layouts.ts'

interface Definition {
  readonly name: string
  readonly type: string
  readonly collation: string | null
  readonly expression: string | null
}

/** A column that a generated column is computed from, and its index in the sent values. */
interface Source {
  readonly name: string
  readonly index: number
}

/** The generated values of each row. Undefined stands for a value that no longer exists. */
type Values = Map<Tuple, Tuple>

/** Returns the captured generated columns whose values the changes lack. */
export const missingFrom = (relation: Relation, { layout }: PublishedTable): LayoutColumn[] =>
  layout.columns.filter(
    ({ generation, isCaptured, name }) =>
      generation && isCaptured && !relation.columns.some((column) => column.name === name)
  )

/**
 * Adds the values of unpublished generated columns to a table's changes. The server computes them from each change's
 * own values. Where that is not possible, they are looked up by key. Such a value is that of the change if the row still
 * has the values that it is computed from.
 */
export class GeneratedValues {
  /** The relation with the generated columns in their places. */
  readonly relation: Relation
  readonly #table: PublishedTable
  readonly #sent: Relation
  readonly #missing: readonly LayoutColumn[]
  /** For each column of `relation`, its index in the sent values followed by the generated values. */
  readonly #order: readonly number[]
  /** Undefined if the values cannot be computed. */
  readonly #inputs: readonly Source[] | undefined
  /** For each missing column, its sources. The index is -1 for a source that cannot be compared. */
  readonly #sources: readonly (readonly Source[])[]
  #computation: string | undefined

  constructor(sent: Relation, table: PublishedTable) {
    this.#table = table
    this.#sent = sent
    this.#missing = missingFrom(sent, table)
    const added = this.#missing.map(({ name, typeOid, typeModifier }) => ({
      name,
      typeOid,
      typeModifier,
      isIdentity: sent.hasFullIdentity
    }))
    const all = [...sent.columns, ...added]
    const placeOf = (index: number) => table.layout.columns.findIndex(({ name }) => name === all[index]!.name)
    this.#order = [...all.keys()].toSorted((a, b) => placeOf(a) - placeOf(b))
    this.relation = { ...sent, columns: this.#order.map((index) => all[index]!) }
    const inputs = this.#missing.map((column) => inputsOf(column, table.layout))
    const names = new Set(inputs.flatMap((columns) => columns?.map(({ name }) => name) ?? []))
    const found = [...names].map((name) => ({ name, index: this.#indexOf(name) }))
    this.#inputs = inputs.includes(undefined) || found.some(({ index }) => index < 0) ? undefined : found
    this.#sources = this.#missing.map((column) =>
      sourcesOf(column, table.layout).map(({ name, isCaptured }) => ({
        name,
        index: isCaptured ? this.#indexOf(name) : -1
      }))
    )
  }

  /** Returns undefined if a lookup is needed but not possible. `isVisible` waits until queries see the changes. */
  async complete(
    database: Database,
    changes: readonly CompletedChange[],
    isVisible: () => Promise<boolean>
  ): Promise<RowChange[] | undefined> {
    const rows = changes.map(({ before, after }) => ({
      before,
      after:
        after && before ? after.map((text, index) => (text === undefined ? (before[index] ?? undefined) : text)) : after
    }))
    const news = rows.flatMap(({ after }) => (after ? [after] : []))
    const olds = this.#sent.hasFullIdentity ? rows.flatMap(({ before }) => (before ? [before] : [])) : []
    const isComputable = (row: Tuple) => this.#inputs?.every(({ index }) => row[index] !== undefined) ?? false
    const values = await this.#compute(database, [...olds, ...news].filter(isComputable))
    const others = news.filter((row) => !values.has(row))
    if (others.length > 0 && !((await isVisible()) && (await this.#lookUp(database, others, values)))) return undefined
    const lookedUp = new Set(others)
    const completed = (sent: Tuple | null, row: Tuple | null): Tuple | null => {
      if (!sent) return null
      const all = [...sent, ...this.#missing.map((_, at) => values.get(row!)?.[at] ?? null)]
      return this.#order.map((index) => all[index])
    }
    return changes.map((change, place) => {
      const row = rows[place]!.after
      const whole = { ...change, before: completed(change.before, change.before), after: completed(change.after, row) }
      if (!row || !(lookedUp.has(row) || change.newer)) return whole
      const [unavailable, newer]: [string[], string[]] = [[], []]
      const isDoubtful = ({ name, index }: Source) =>
        change.newer?.includes(name) === true || (lookedUp.has(row) && row[index] === undefined)
      for (const [at, { name }] of this.#missing.entries())
        if (values.get(row)?.[at] === undefined) unavailable.push(name)
        else if (this.#sources[at]!.some(isDoubtful)) newer.push(name)
      return withDoubts(whole, unavailable, newer)
    })
  }

  /** Marks a change that goes on without the generated values. */
  lacking(change: RowChange): RowChange {
    return withDoubts(change, change.after ? this.#missing.map(({ name }) => name) : [], [])
  }

  #indexOf(name: string): number {
    return this.#sent.columns.findIndex((column) => column.name === name)
  }

  async #compute(database: Database, rows: readonly Tuple[]): Promise<Values> {
    if (rows.length === 0) return new Map()
    this.#computation ??= await this.#prepare(database)
    if (this.#computation === undefined) return new Map()
    const inputs = this.#inputs!.map(({ index }) => rows.map((row) => row[index]))
    const results = await database.rows(this.#computation, [[...rows.keys()], ...inputs])
    return new Map(rows.map((row, index) => [row, results[index]!]))
  }

  /** Returns undefined if the columns have changed since they were listed, because then nothing vouches for them. */
  async #prepare(database: Database): Promise<string | undefined> {
    const columns = this.#table.layout.columns
    const definitions = await select<Definition>(
      database,
      `SELECT attname AS name, format_type(atttypid, atttypmod) AS type, pg_get_expr(adbin, adrelid) AS expression,
         nullif(attcollation, 0)::regcollation::text AS collation
       FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum AND attgenerated <> ''
       WHERE attrelid = $1 AND (attname::text, atttypid, coalesce(adbin::text, '')) IN (SELECT * FROM unnest($2::text[], $3::oid[], $4::text[]))`,
      this.#table.oid,
      columns.map(({ name }) => name),
      columns.map(({ typeOid }) => typeOid),
      columns.map(({ generation }) => generation?.tree ?? '')
    )
    if (definitions.length < columns.length) return undefined
    const definitionOf = ({ name }: { name: string }) => definitions.find((column) => column.name === name)!
    const inputs = this.#inputs!.map(definitionOf)
    const typed = inputs.map(
      ({ name, type, collation }, index) =>
        `CAST(given.v${index} AS ${type}) ${collation ? `COLLATE ${collation}` : ''} AS ${quoted(name)}`
    )
    const results = this.#missing.map(definitionOf).map(({ expression, type }) => `CAST((${expression}) AS ${type})`)
    const arrays = ['$1::int[]', ...inputs.map((_, index) => `$${index + 2}::text[]`)]
    const names = ['n', ...inputs.map((_, index) => `v${index}`)]
    return `SELECT result.* FROM unnest(${arrays.join(', ')}) given (${names.join(', ')}),
      LATERAL (SELECT ${results.join(', ')} FROM (SELECT ${typed.join(', ')}) input) result ORDER BY given.n`
  }

  /** A row that is not found has been deleted or given another key since, and that change is still to come. */
  async #lookUp(database: Database, rows: readonly Tuple[], values: Values): Promise<boolean> {
    const { layout, isPartitioned } = this.#table
    const indexes = layout.key.map((name) => this.#indexOf(name))
    const keys = rows.map((row) => indexes.map((index) => row[index]))
    if (indexes.length === 0 || keys.flat().includes(undefined)) return false
    const key = layout.key.map(quoted).join(', ')
    const places = keys.map((_, row) => `(${indexes.map((_, at) => `$${row * indexes.length + at + 1}`).join(', ')})`)
    const compared = this.#sources.flat().filter(({ index }) => index >= 0)
    const found = await database.rows(
      `SELECT ${key}, ${[...this.#missing, ...compared].map(({ name }) => quoted(name)).join(', ')}
       FROM ${isPartitioned ? '' : 'ONLY '}${quotedTable(this.#table)} WHERE (${key}) IN (${places.join(', ')})`,
      keys.flat()
    )
    const byKey = new Map(found.map((row) => [JSON.stringify(row.slice(0, indexes.length)), row.slice(indexes.length)]))
    for (const [index, row] of rows.entries()) {
      const current = byKey.get(JSON.stringify(keys[index]))
      if (!current) continue
      const isReplaced = (source: Source) =>
        row[source.index] !== undefined &&
        row[source.index] !== current[this.#missing.length + compared.indexOf(source)]
      values.set(
        row,
        this.#sources.map((sources, at) => (sources.some(isReplaced) ? undefined : current[at]))
      )
    }
    return true
  }
}
