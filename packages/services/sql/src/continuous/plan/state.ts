import type { Id } from '../../syntax/analysis/relation.ts'
import { type Aging, diskTableOf, newestOnDisk, type Span, spanAt, staleKeysOf, storedSpan } from './aging.ts'
import type { PlanBuilder } from './builder.ts'
import { changes, matching, notMatching, sameValues } from './fragments.ts'
import { type Flow, without } from './stage.ts'

/**
 * A state table. This class generates every statement that changes the table, so that each change is also reported to
 * the task. If the table has an `Aging`, some of its rows are on disk. A step changes only the rows in memory, so it must
 * `read` a row before it changes it.
 */
export class State {
  /** The table with the rows that are in memory. */
  readonly name: string
  readonly columns: readonly Id[]
  readonly #plan: PlanBuilder
  readonly #key: readonly Id[]
  readonly #changedKeys: string
  readonly #aging: Aging | undefined

  constructor(plan: PlanBuilder, purpose: string, key: readonly Id[], others: readonly Id[], aging?: Aging) {
    this.#aging = aging
    this.#plan = plan
    this.#key = key
    this.name = `state_${plan.state.length}_${purpose}`
    this.#changedKeys = `${this.name}_changed`
    this.columns = [...key, ...without(others, key)]
    const columns = this.columns.map((name) => ({
      name,
      type: plan.types.of(name),
      isOptional: plan.types.isOptional(name)
    }))
    plan.state.push({ name: this.name, columns, key, changedKeys: this.#changedKeys, ...(aging && { aging }) })
  }

  /** All rows that are stored now, for use between steps. */
  get everywhere(): string {
    return this.#aging ? `(FROM ${this.name} UNION ALL FROM ${this.#onDisk()})` : this.name
  }

  /** See `Flow.snapshot`. */
  rows(span?: Span): string {
    return this.#aging ? `(FROM ${this.name} UNION ALL FROM ${this.#onDisk(this.#within(span))})` : this.name
  }

  /** See `StateTable.arrivals`. */
  arrivesIn(arrivals: string): void {
    const { state } = this.#plan
    const index = state.findIndex(({ name }) => name === this.name)
    state[index] = { ...state[index]!, arrivals }
  }

  /** The keys of `rows` must not exist in the state yet. */
  insert(rows: string): void {
    this.#report(rows, { isNew: true })
    this.#plan.step.push(`INSERT INTO ${this.name} SELECT ${this.columns.join(', ')} FROM ${rows}`)
  }

  /** Inserts or updates `rows`, and deletes the keys of `removed`. */
  write(rows: string, removed?: string): void {
    const all = removed === undefined ? rows : changes(this.columns, removed, rows)
    const updates = without(this.columns, this.#key).map((column) => `${column} = b.${column}`)
    this.#report(all)
    this.#plan.step.push(
      `MERGE INTO ${this.name} a USING ${all} b ON ${sameValues(this.#key)}
      ${removed === undefined ? '' : 'WHEN MATCHED AND b.__old THEN DELETE'}
      ${updates.length > 0 ? `WHEN MATCHED THEN UPDATE SET ${updates.join(', ')}` : ''}
      WHEN NOT MATCHED THEN INSERT VALUES (${this.columns.map((column) => `b.${column}`).join(', ')})`
    )
  }

  /** Deletes the rows whose keys appear in `rows`. */
  remove(rows: string): void {
    this.#report(rows)
    this.#plan.step.push(`DELETE FROM ${this.name} a USING ${rows} b WHERE ${sameValues(this.#key)}`)
  }

  delete(condition: string): void {
    this.#report(`${this.name} WHERE ${condition}`)
    this.#plan.step.push(`DELETE FROM ${this.name} WHERE ${condition}`)
  }

  /** Deletes the rows that meet the condition, and returns a table that contains the deleted rows. */
  take(condition: string): string {
    const taken = this.#plan.table(`FROM ${this.name} WHERE ${condition}`)
    this.#report(taken)
    this.#plan.step.push(`DELETE FROM ${this.name} WHERE ${condition}`)
    return taken
  }

  /** Returns a table with the stored rows that match a row of `touched` on `columns`. */
  read(touched: string, columns: readonly Id[]): string {
    const time = columns.find((id) => this.#aging?.times.includes(id))
    const span = time === undefined ? undefined : spanAt(time, touched)
    return this.readWhere(span, (stored) => `FROM ${matching(stored, touched, columns)}`)
  }

  /** Returns a table with the stored rows that `select` chooses, all of which are within `span`. */
  readWhere(span: Span | undefined, select: (stored: string) => string): string {
    if (this.#aging) {
      const thawed = this.#plan.table(select(this.#onDisk(this.#within(span))))
      this.#plan.step.push(
        `INSERT INTO ${this.name} FROM ${thawed}`,
        `INSERT INTO ${staleKeysOf(this.name)} SELECT ${this.#key.join(', ')} FROM ${thawed}`
      )
    }
    return this.#plan.table(select(this.name))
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

  #onDisk(condition = 'true'): string {
    return notMatching(`(FROM ${diskTableOf(this.name)} WHERE ${condition})`, staleKeysOf(this.name), this.#key)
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
      WHERE ${lowest} <= getvariable('${newestOnDisk(this.name, this.#aging!.times.indexOf(column))}'))`)
    return `${column} BETWEEN getvariable('${variable}')[1] AND getvariable('${variable}')[2]`
  }

  #report(rows: string, { isNew = false } = {}): void {
    this.#plan.step.push(`INSERT INTO ${this.#changedKeys} SELECT ${[...this.#key, isNew].join(', ')} FROM ${rows}`)
  }
}
