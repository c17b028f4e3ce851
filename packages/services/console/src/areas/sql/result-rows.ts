import type { Column, Row } from '@gregor/sql/client'

export const ROWS_MAX = 100_000
/** The limit is lower for a live result, because it is redrawn several times a second. */
export const LIVE_ROWS_MAX = 10_000
const CHARACTERS_MAX = 50_000_000

export interface KeyedRow {
  readonly id: string
  readonly cells: Row
}

/** The rows that the page keeps. In a live result, a row replaces the earlier row that has the same key. */
export class ResultRows {
  readonly columns: readonly Column[]
  /** True if rows were left out: the last rows of a finite result, or the oldest rows of a live result. */
  isCut = false
  readonly #key: readonly number[] | undefined
  readonly #isLive: boolean
  readonly #rows = new Map<string, Row>()
  #added = 0
  #characters = 0

  constructor(head: { readonly columns: readonly Column[]; readonly key?: readonly string[] }, isLive: boolean) {
    this.columns = head.columns
    this.#key = head.key?.map((name) => head.columns.findIndex((column) => column.name === name))
    this.#isLive = isLive
  }

  apply(changes: readonly { readonly row: Row; readonly isDeleted: boolean }[]): void {
    for (const { row, isDeleted } of changes) {
      if (!this.#isLive && (this.#rows.size >= ROWS_MAX || this.#characters > CHARACTERS_MAX)) {
        this.isCut = true
        return
      }
      const id = this.#key?.map((index) => row[index]).join() ?? String(this.#added++)
      this.#characters += (isDeleted ? 0 : lengthOf(row)) - lengthOf(this.#rows.get(id) ?? [])
      if (isDeleted) this.#rows.delete(id)
      else this.#rows.set(id, row)
    }
    if (this.#isLive) this.#dropOldest()
  }

  /** A live result lists its newest rows first, so that they are on the table's first page. */
  list(): KeyedRow[] {
    const rows = Array.from(this.#rows, ([id, cells]) => ({ id, cells }))
    return this.#isLive ? rows.toReversed() : rows
  }

  #dropOldest(): void {
    for (const [id, row] of this.#rows) {
      if (this.#rows.size <= LIVE_ROWS_MAX && this.#characters <= CHARACTERS_MAX) return
      this.#rows.delete(id)
      this.#characters -= lengthOf(row)
      this.isCut = true
    }
  }
}

const lengthOf = (row: Row): number => row.reduce((sum, cell) => sum + cell.length, 0)
