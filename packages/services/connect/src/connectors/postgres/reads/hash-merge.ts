import { hash } from 'node:crypto'
import { quoted } from '../catalog.ts'
import type { Tuple } from '../pgoutput.ts'
import { type Cursor, type End, type Merge, type RowImages, sizeOf, type Verdict } from './merge.ts'

const HASH_BYTES = 16
/** Sorts after every hash. */
const BEYOND = 'g'

const literal = (text: Tuple[number]): string =>
  typeof text === 'string' ? `${text.includes('\\') ? 'E' : ''}'${text.replaceAll(/['\\]/g, '$&$&')}'` : 'NULL'

export const hashOf = (row: Tuple): string =>
  hash('sha256', row.map((text) => `${literal(text)},`).join('')).slice(0, 2 * HASH_BYTES)

/** The same hash in SQL. Unlike a cast to text, `format` prints a value exactly as the stream does. */
export function hashSql(columns: readonly string[]): string {
  const text = columns.map((name) => `format('%L,', ${quoted(name)}) COLLATE "C"`).join(' || ') || "''"
  return `encode(substr(sha256(convert_to(${text}, 'UTF8')), 1, ${HASH_BYTES}), 'hex') COLLATE "C"`
}

export interface HashLimits {
  readonly sizeMax: number
  /** The size of the rows that are taken at a time. */
  readonly takenSize: number
}

/**
 * Reads a table without a key in the order of a hash of its rows, so that the stream can tell on which side of the
 * cursor a row is. A change is written only for a row behind the cursor. The others are read in their later state, and
 * so each row is written exactly once. A loaded row is followed by its hash and its number of copies.
 */
export class HashMerge implements Merge {
  size = 0
  readonly #limits: HashLimits
  #after: string
  #copies: number
  #isOpen = false
  /** The copies that are not written yet. Until a hash is loaded, its count is relative to the snapshot's. */
  readonly #unwritten = new Map<string, { row: Tuple | null; count: number }>()
  /** The snapshot's rows have been loaded up to and including this hash. */
  #loaded = ''
  /** The changes from this hash on did not fit in memory, so the window ends there. */
  #ceiling = BEYOND

  constructor({ after, copies = 0 }: Cursor, limits: HashLimits) {
    this.#after = after?.[0] ?? ''
    this.#copies = copies
    this.#limits = limits
  }

  get cursor(): Cursor {
    return { after: [this.#after], copies: this.#copies }
  }

  open(): undefined {
    this.#isOpen = true
    this.#add(this.#after, null, -this.#copies)
  }

  close(): void {
    this.#isOpen = false
    this.#unwritten.clear()
    this.#loaded = ''
    this.#ceiling = BEYOND
    this.size = 0
  }

  change({ before, after }: RowImages, isNews: boolean): Verdict {
    const current = before && after ? after.map((text, index) => (text === undefined ? before[index] : text)) : after
    const hasBefore = before !== null && this.#count(before, -1, isNews)
    const hasAfter = current !== null && this.#count(current, 1, isNews)
    if (this.size > this.#limits.sizeMax) this.#lowerCeiling()
    if (hasBefore) return hasAfter || !after ? 'both' : 'before'
    return hasAfter ? (before ? 'after' : 'both') : 'neither'
  }

  /** Returns whether the row is behind the cursor. */
  #count(row: Tuple, difference: 1 | -1, isNews: boolean): boolean {
    const rowHash = hashOf(row)
    if (rowHash < this.#after) return true
    // Identical rows cannot be told apart, so a delete removes one that has been written.
    const isWritten = rowHash === this.#after && difference < 0 && this.#copies > 0
    if (isWritten) this.#copies--
    if (this.#isOpen) this.#add(rowHash, row, (isNews ? difference : 0) + (isWritten ? 1 : 0))
    return isWritten
  }

  #add(rowHash: string, row: Tuple | null, count: number): void {
    if (count === 0 || rowHash >= this.#ceiling) return
    const known = this.#unwritten.get(rowHash)
    const entry = { row: known?.row ?? row, count: (known?.count ?? 0) + count }
    if (known) this.#remove(rowHash)
    if (entry.count === 0) return
    this.#unwritten.set(rowHash, entry)
    this.size += sizeOf(entry.row)
  }

  #remove(rowHash: string): void {
    this.size -= sizeOf(this.#unwritten.get(rowHash)!.row)
    this.#unwritten.delete(rowHash)
  }

  #lowerCeiling(): void {
    const dropped = [...this.#unwritten.keys()].sort().slice(this.#unwritten.size >> 1)
    this.#ceiling = dropped[0]!
    for (const rowHash of dropped) this.#remove(rowHash)
  }

  load(rows: readonly Tuple[], end: End): void {
    for (const row of rows) this.#add(row.at(-2)!, row.slice(0, -2), Number(row.at(-1)))
    this.#loaded = end ? BEYOND : rows.at(-1)!.at(-2)!
  }

  take(): ReturnType<Merge['take']> {
    const rows: Tuple[] = []
    const due: string[] = []
    for (const rowHash of this.#unwritten.keys()) if (rowHash <= this.#loaded) due.push(rowHash)
    let room = this.#limits.takenSize
    for (const rowHash of due.sort()) {
      const { row, count } = this.#unwritten.get(rowHash)!
      const copies = Math.min(count, Math.max(0, Math.ceil(room / sizeOf(row))))
      this.#add(rowHash, row, -copies)
      if (copies > 0) {
        this.#copies = (rowHash === this.#after ? this.#copies : 0) + copies
        this.#after = rowHash
        room -= copies * sizeOf(row)
        for (let copy = 0; copy < copies; copy++) rows.push(row!)
      }
      if (copies < count) return { rows, end: undefined, isHungry: false }
    }
    const end = this.#loaded < this.#ceiling ? undefined : this.#ceiling === BEYOND ? 'table' : 'window'
    return { rows, end, isHungry: true }
  }
}
