import { entryOf } from '@gregor/base'
import type { Settings } from '../config/settings.ts'
import type { Row, RowSet, Table } from '../database.ts'
import type { Reference } from '../references.ts'
import type { Change } from './changes.ts'
import type { MappedRow, Mapping } from './mapping.ts'

export type Step =
  | { readonly action: 'truncate'; readonly table: Table; readonly guarded?: readonly Reference[] }
  /**
   * A patch is an insert or upsert that leaves out large values. A refresh is a patch during a read, which brings the
   * whole row if it is missing. `subtract` deletes one equal row for each row.
   */
  | {
      readonly action: 'delete' | 'insert' | 'upsert' | 'update' | 'patch' | 'refresh' | 'subtract'
      readonly set: RowSet
      /** The foreign keys that a delete must not cascade through. */
      readonly guarded?: readonly Reference[]
    }

interface Entry {
  readonly exactKey: string
  deleted: Row | undefined
  written: MappedRow | undefined
  isInRead: boolean
}

/** For each distinct row of a table without a key, the number of copies that changes add, or remove if negative. */
interface Balance {
  readonly signature: string
  readonly rows: Map<string, { readonly row: Row; copies: number }>
}

/** Changes to one table in which each key occurs once, so that their order does not matter. */
interface Round {
  readonly key: readonly number[]
  readonly entries: Map<string | number, Entry>
}

/**
 * Merges the changes to one table by key, because Postgres rejects an upsert that contains a key twice. Merging
 * reorders changes. If that violates a constraint, the runtime splits the batch in half repeatedly, which restores the
 * original order as far as necessary.
 */
export class TableChanges {
  readonly #table: Table
  readonly #mode: Settings['insertMode']
  readonly #keepsRows: boolean
  readonly #steps: Step[] = []
  #round: Round | undefined
  #balance: Balance | undefined

  /** With `keepsRows`, a row that is deleted and written again is overwritten, because other rows may refer to it. */
  constructor(table: Table, mode: Settings['insertMode'], keepsRows = false) {
    this.#keepsRows = keepsRows
    this.#table = table
    this.#mode = mode
  }

  truncate(): void {
    this.#endRound()
    this.#steps.push({ action: 'truncate', table: this.#table })
  }

  add(change: Change, mapping: Mapping): void {
    const mapped = mapping.map(change)
    if (change.shape.isKeyless) return this.#count(mapping, mapped.row, change.action === 'delete' ? -1 : 1)
    if (this.#balance !== undefined) this.#endRound()
    const entry = this.#entryOf(mapping.key, mapped.row)
    entry.isInRead = change.read !== undefined && !change.read.range
    const { written } = entry
    if (change.action === 'delete') {
      entry.deleted = mapped.row
      entry.written = undefined
    } else if (written === undefined) entry.written = mapped
    else {
      // A column that the later change leaves out keeps its value from the earlier change.
      const row = mapped.row.map((cell, index) => (cell === undefined ? written.row[index] : cell))
      entry.written = { row, isPartial: mapped.isPartial && written.isPartial }
    }
  }

  steps(): Step[] {
    this.#endRound()
    return this.#steps
  }

  #count({ signature }: Mapping, row: Row, copies: number): void {
    if (this.#balance?.signature !== signature) this.#endRound()
    this.#balance ??= { signature, rows: new Map() }
    entryOf(this.#balance.rows, JSON.stringify(row), () => ({ row, copies: 0 })).copies += copies
  }

  #endBalance(): void {
    const counted = [...(this.#balance?.rows.values() ?? [])]
    this.#balance = undefined
    for (const [action, sign] of [
      ['subtract', -1],
      ['insert', 1]
    ] as const) {
      const rows = counted.flatMap(({ row, copies }) => Array.from({ length: sign * copies }, () => row))
      for (const set of rowSets(this.#table, [], rows)) this.#steps.push({ action, set })
    }
  }

  #entryOf(key: readonly number[], row: Row): Entry {
    if (this.#round !== undefined && this.#round.key !== key && String(this.#round.key) !== String(key))
      this.#endRound()
    this.#round ??= { key, entries: new Map() }
    const { entries } = this.#round
    const exactKey = key.length === 1 ? row[key[0]!]! : JSON.stringify(key.map((column) => row[column]))
    const id = key.length === 0 ? entries.size : this.#looseKey(key, row)
    const entry = entries.get(id)
    if (entry === undefined) {
      const created = { exactKey, deleted: undefined, written: undefined, isInRead: false }
      entries.set(id, created)
      return created
    }
    // Inserts are never merged, so that the database can reject a duplicate.
    if (entry.exactKey === exactKey && (this.#mode !== 'insert' || entry.written === undefined)) return entry
    this.#endRound()
    return this.#entryOf(key, row)
  }

  /** Returns the same string for keys that the database may treat as equal, such as `É ` and `e`, or `1.0` and `1`. */
  #looseKey(key: readonly number[], row: Row): string {
    let id = ''
    for (const column of key) {
      const cell = row[column]!
      const { kind } = this.#table.columns[column]!
      if (kind === 'integer') id += `${cell},`
      else if (kind === 'decimal' || kind === 'float') id += `${Number(cell)},`
      else
        id += `${cell
          .normalize('NFKD')
          .replaceAll(/\p{Mark}/gu, '')
          .toUpperCase()
          .trimEnd()},`
    }
    return id
  }

  #endRound(): void {
    this.#endBalance()
    if (this.#round === undefined) return
    const { key, entries } = this.#round
    this.#round = undefined
    const [deleted, whole, partial, refreshed]: [Row[], Row[], Row[], Row[]] = [[], [], [], []]
    for (const entry of entries.values()) {
      const isOverwritten = this.#keepsRows && entry.written?.isPartial === false
      if (entry.deleted !== undefined && !isOverwritten) deleted.push(entry.deleted)
      if (entry.written === undefined) continue
      const isPatch = entry.written.isPartial && this.#mode !== 'update'
      ;(!isPatch ? whole : entry.isInRead && this.#mode === 'upsert' ? refreshed : partial).push(entry.written.row)
    }
    for (const [action, rows] of [
      ['delete', deleted],
      [this.#mode, whole],
      ['patch', partial],
      ['refresh', refreshed]
    ] as const) {
      for (const set of rowSets(this.#table, key, rows)) this.#steps.push({ action, set })
    }
  }
}

/** Groups rows by the columns that they have. */
function rowSets(table: Table, key: readonly number[], rows: readonly Row[]): Iterable<RowSet> {
  const sets = new Map<string, RowSet & { rows: Row[] }>()
  let last: Row[] = []
  for (const row of rows) {
    const previous = last[0]
    if (previous === undefined || row.some((cell, index) => (cell === undefined) !== (previous[index] === undefined))) {
      const columns = [...row.keys()].filter((index) => row[index] !== undefined)
      const set = sets.get(String(columns)) ?? { table, key, columns, rows: [] }
      sets.set(String(columns), set)
      last = set.rows
    }
    last.push(row)
  }
  return sets.values()
}
