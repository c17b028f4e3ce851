import type { Id } from '../../syntax/analysis/relation.ts'
import type { PlanBuilder } from './builder.ts'
import { changes, matching, notMatching, sameValues } from './fragments.ts'
import { type Flow, without } from './stage.ts'

/**
 * A state table. This class generates every statement that changes the table, so that each change is also reported to
 * the task.
 */
export class State {
  readonly name: string
  readonly columns: readonly Id[]
  readonly #plan: PlanBuilder
  readonly #key: readonly Id[]
  readonly #changedKeys: string

  constructor(plan: PlanBuilder, purpose: string, key: readonly Id[], others: readonly Id[]) {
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
    plan.state.push({ name: this.name, columns, key, changedKeys: this.#changedKeys })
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
    return this.#plan.table(`FROM ${matching(this.name, touched, columns)}`)
  }

  /** Replaces the stored rows `before` with the result of `select`, and returns the difference. */
  replace(before: string, select: string): Flow {
    const after = this.#plan.table(`SELECT ${this.columns.join(', ')} FROM (${select})`)
    const difference = this.#plan.table(
      `FROM ${changes(this.columns, notMatching(before, after, this.columns), notMatching(after, before, this.columns))}`
    )
    const added = `(FROM ${difference} WHERE NOT __old)`
    this.write(added, notMatching(`(FROM ${difference} WHERE __old)`, added, this.#key))
    return { rows: difference, snapshot: this.name }
  }

  #report(rows: string, { isNew = false } = {}): void {
    this.#plan.step.push(`INSERT INTO ${this.#changedKeys} SELECT ${[...this.#key, isNew].join(', ')} FROM ${rows}`)
  }
}
