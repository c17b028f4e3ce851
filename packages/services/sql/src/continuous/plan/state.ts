import type { Id } from '../../syntax/analysis/relation.ts'
import { type Aging, diskTableOf, newestOnDisk, type Span, spanAt, staleKeysOf, storedSpan } from './aging.ts'
import type { PlanBuilder } from './builder.ts'
import { changes, matching, notMatching } from './fragments.ts'
import { inserting, isFound, rowsInMemory, valuesOf } from './lookups.ts'
import type { StateTable } from './plan.ts'
import { type Flow, without } from './stage.ts'

/** The types that joins commonly compare. DuckDB cannot index all others. */
const canBeIndexed = (type: string): boolean => /^(?:VARCHAR|UUID|U?(?:BIG|HUGE)INT|U?INTEGER)$/.test(type)

/**
 * A state table. This class generates every statement that changes the table, so that each change is also reported to
 * the task. If the table has an `Aging`, some of its rows are on disk. A step changes only the rows in memory, so it must
 * `read` a row before it changes it.
 */
export class State {
  readonly inMemory: string
  readonly columns: readonly Id[]
  readonly #plan: PlanBuilder
  readonly #table: StateTable
  readonly #name: string
  readonly #key: readonly Id[]
  readonly #changedKeys: string
  readonly #aging: Aging | undefined

  /** `part` has the columns by which rows are read, if those are only some of the key. */
  constructor(
    plan: PlanBuilder,
    purpose: string,
    key: readonly Id[],
    others: readonly Id[],
    aging?: Aging,
    part: readonly Id[] = []
  ) {
    this.#aging = aging
    this.#plan = plan
    this.#key = key
    this.#name = `state_${plan.state.length}_${purpose}`
    this.#changedKeys = `${this.#name}_changed`
    this.columns = [...key, ...without(others, key)]
    const columns = this.columns.map((name) => ({
      name,
      type: plan.types.of(name),
      isOptional: plan.types.isOptional(name)
    }))
    const lookups = [key, part].filter((lookup) => lookup.length > 0)
    const joinColumns = this.columns.filter((id) => plan.joinColumns.has(id) && canBeIndexed(plan.types.of(id)))
    const changedKeys = this.#changedKeys
    this.#table = { name: this.#name, columns, key, changedKeys, lookups, joinColumns, ...(aging && { aging }) }
    this.inMemory = rowsInMemory(this.#table)
    plan.state.push(this.#table)
  }

  /** All rows that are stored now, for use between steps. */
  get everywhere(): string {
    return this.#aging ? `(FROM ${this.inMemory} UNION ALL FROM ${this.#onDisk()})` : this.inMemory
  }

  /** See `Flow.snapshot`. */
  rows(span?: Span): string {
    return this.#aging ? `(FROM ${this.inMemory} UNION ALL FROM ${this.#onDisk(this.#within(span))})` : this.inMemory
  }

  /** Says which table of the step has just collected the new rows. See `QueryText.extraRows`. */
  arrivesIn(arrivals: string): void {
    const { state, step, query } = this.#plan
    state[state.indexOf(this.#table)] = { ...this.#table, takesExtraRows: true }
    const extra = query.extraRows?.get(this.#name)
    if (extra !== undefined) step.push(`INSERT INTO ${arrivals} BY NAME FROM ${extra}`)
  }

  /** The keys of `rows` must not exist in the state yet. */
  insert(rows: string): void {
    this.#report(rows, { isNew: true })
    this.#plan.step.push(inserting(this.#table, rows))
  }

  /** Inserts or updates `rows`, and deletes the keys of `removed`. */
  write(rows: string, removed?: string): void {
    const all = removed === undefined ? rows : changes(this.columns, removed, rows)
    const updates = without(this.columns, this.#key).map((column) => `${column} = b.${column}`)
    this.#report(all)
    this.#plan.step.push(
      `MERGE INTO ${this.#name} a USING ${all} b ON ${isFound(this.#table, 'a', 'b')}
      ${removed === undefined ? '' : 'WHEN MATCHED AND b.__old THEN DELETE'}
      ${updates.length > 0 ? `WHEN MATCHED THEN UPDATE SET ${updates.join(', ')}` : ''}
      WHEN NOT MATCHED THEN INSERT VALUES (${valuesOf(this.#table, 'b')})`
    )
  }

  /** Deletes the rows whose keys appear in `rows`. */
  remove(rows: string): void {
    this.#report(rows)
    this.#plan.step.push(`DELETE FROM ${this.#name} a USING ${rows} b WHERE ${isFound(this.#table, 'a', 'b')}`)
  }

  delete(condition: string): void {
    this.#report(`${this.#name} WHERE ${condition}`)
    this.#plan.step.push(`DELETE FROM ${this.#name} WHERE ${condition}`)
  }

  /** Deletes the rows that meet the condition, and returns a table that contains the deleted rows. */
  take(condition: string): string {
    const taken = this.#plan.table(`FROM ${this.inMemory} WHERE ${condition}`)
    this.#report(taken)
    this.#plan.step.push(`DELETE FROM ${this.#name} WHERE ${condition}`)
    return taken
  }

  /** Returns a table with the stored rows that match a row of `touched` on `columns`. */
  read(touched: string, columns: readonly Id[]): string {
    const time = columns.find((id) => this.#aging?.times.includes(id))
    const span = time === undefined ? undefined : spanAt(time, touched)
    this.#thaw(span, (onDisk) => `FROM ${matching(onDisk, touched, columns)}`)
    return this.#plan.table(`FROM ${this.#matching(touched, columns)}`)
  }

  /** Like `read`, but only for the rows that `select` chooses among those, all of which are within `span`. */
  readWhere(touched: string, columns: readonly Id[], span: Span, select: (matches: string) => string): string {
    this.#thaw(span, (onDisk) => select(matching(onDisk, touched, columns)))
    return this.#plan.table(select(this.#matching(touched, columns)))
  }

  /** Replaces the stored rows `before` with the result of `select`, and returns the difference. */
  replace(before: string, select: string): Flow {
    const after = this.#plan.table(`SELECT ${this.columns.join(', ')} FROM (${select})`)
    const difference = this.#plan.table(
      `FROM ${changes(this.columns, notMatching(before, after, this.columns), notMatching(after, before, this.columns))}`
    )
    const added = `(FROM ${difference} WHERE NOT __old)`
    this.write(added, notMatching(`(FROM ${difference} WHERE __old)`, added, this.#key))
    return { rows: difference, snapshot: (span) => this.rows(span) }
  }

  #matching(touched: string, columns: readonly Id[]): string {
    return `(SELECT ${this.columns.map((id) => `a.${id}`).join(', ')}
      FROM ${this.#name} a SEMI JOIN ${touched} b ON ${isFound(this.#table, 'a', 'b', columns)})`
  }

  /** Copies the rows that `select` chooses from disk to memory. */
  #thaw(span: Span | undefined, select: (onDisk: string) => string): void {
    if (!this.#aging) return
    const thawed = this.#plan.table(select(this.#onDisk(this.#within(span))))
    this.#plan.step.push(
      inserting(this.#table, thawed),
      `INSERT INTO ${staleKeysOf(this.#name)} SELECT ${this.#key.join(', ')} FROM ${thawed}`
    )
  }

  #onDisk(condition = 'true'): string {
    return notMatching(`(FROM ${diskTableOf(this.#name)} WHERE ${condition})`, staleKeysOf(this.#name), this.#key)
  }

  /** Returns a condition for the rows on disk. It is the constant NULL if the whole span is newer than they are. */
  #within(span: Span | undefined): string {
    const stored = span && storedSpan(this.#aging!, span)
    if (!stored) {
      this.#plan.needsAllRows = true
      return 'true'
    }
    const { column, rows, lowest, highest } = stored
    const variable = `span_${this.#plan.step.length}`
    this.#plan.step.push(`SET VARIABLE ${variable} = (SELECT [min(${lowest}), max(${highest})] FROM ${rows}
      WHERE ${lowest} <= getvariable('${newestOnDisk(this.#name, this.#aging!.times.indexOf(column))}'))`)
    return `${column} BETWEEN getvariable('${variable}')[1] AND getvariable('${variable}')[2]`
  }

  #report(rows: string, { isNew = false } = {}): void {
    this.#plan.step.push(`INSERT INTO ${this.#changedKeys} SELECT ${[...this.#key, isNew].join(', ')} FROM ${rows}`)
  }
}
