import { cellText, type Column, distinctNames, isTime, type Row } from '@gregor/sql/client'

export const ROWS_MAX = 100_000
/** The limit is lower for a live result, because it is redrawn several times a second. */
export const LIVE_ROWS_MAX = 10_000
const CHARACTERS_MAX = 50_000_000

export interface KeyedRow {
  readonly id: string
  readonly cells: Row
}

export interface Change {
  readonly row: Row
  readonly isDeleted: boolean
}

interface Head {
  readonly columns: readonly Column[]
  readonly key?: readonly string[]
}

interface KeptRow extends KeyedRow {
  readonly timeMs: number
  /** The number of the change that last wrote the row. */
  readonly change: number
}

/** The rows that the page keeps. In a live result, a row replaces the earlier row that has the same key. */
export class ResultRows {
  readonly columns: readonly Column[]
  /** True if rows were left out: the last rows of a finite result, or the oldest rows of a live result. */
  isCut = false
  /** The column that tells how new a live row is. Rows do not arrive in the order of their times. */
  readonly timeColumn: Column | undefined
  readonly #time: number | undefined
  readonly #key: readonly number[] | undefined
  readonly #isLive: boolean
  readonly #rows = new Map<string, KeptRow>()
  #changes = 0
  #characters = 0

  constructor(head: Head, isLive: boolean) {
    this.columns = head.columns
    this.#key = head.key?.map((name) => head.columns.findIndex((column) => column.name === name))
    this.#isLive = isLive
    const candidates = isLive ? [...(this.#key ?? []), ...head.columns.keys()] : []
    this.#time = candidates.find((index) => isTime(head.columns[index]!))
    this.timeColumn = head.columns[this.#time ?? -1]
  }

  /** The columns of a live result can grow. The earlier rows stay, with NULL in the new columns. */
  withHead(head: Head): ResultRows {
    const grown = new ResultRows(head, this.#isLive)
    const names = distinctNames(this.columns)
    const sources = distinctNames(head.columns).map((name) => names.indexOf(name))
    const rows = Array.from(this.#rows.values(), ({ cells }) => sources.map((index) => cells[index] ?? 'null'))
    grown.apply(rows.map((row) => ({ row, isDeleted: false })))
    grown.isCut ||= this.isCut
    return grown
  }

  apply(changes: readonly Change[]): void {
    for (const { row, isDeleted } of changes) {
      if (!this.#isLive && (this.#rows.size >= ROWS_MAX || this.#characters > CHARACTERS_MAX)) {
        this.isCut = true
        return
      }
      const change = this.#changes++
      const id = this.#key?.map((index) => row[index]).join() ?? String(change)
      this.#characters += (isDeleted ? 0 : lengthOf(row)) - lengthOf(this.#rows.get(id)?.cells ?? [])
      if (isDeleted) this.#rows.delete(id)
      else this.#rows.set(id, { id, cells: row, timeMs: this.#timeOf(row), change })
    }
    if (this.#isLive) this.#dropOldest()
  }

  /** A live result lists its newest rows first, so that they are on the table's first page. */
  list(): KeyedRow[] {
    const rows = [...this.#rows.values()]
    return this.#isLive ? rows.sort((a, b) => a.timeMs - b.timeMs).toReversed() : rows
  }

  #timeOf(row: Row): number {
    const timeMs = this.#time === undefined ? 0 : Date.parse(cellText(row[this.#time]!) ?? '')
    return Number.isNaN(timeMs) ? -Number.MAX_VALUE : timeMs
  }

  #dropOldest(): void {
    const fits = (): boolean => this.#rows.size <= LIVE_ROWS_MAX && this.#characters <= CHARACTERS_MAX
    if (fits()) return
    this.isCut = true
    for (const { id, cells } of [...this.#rows.values()].sort((a, b) => a.timeMs - b.timeMs || a.change - b.change)) {
      this.#rows.delete(id)
      this.#characters -= lengthOf(cells)
      if (fits()) return
    }
  }
}

const lengthOf = (row: Row): number => row.reduce((sum, cell) => sum + cell.length, 0)
