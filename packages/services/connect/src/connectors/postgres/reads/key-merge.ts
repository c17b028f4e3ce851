import type { Tuple } from '../pgoutput.ts'
import { type Cursor, type End, type Merge, type RowImages, sizeOf, type Verdict } from './merge.ts'

/** This many owed rows are read before the next range of keys, so that the cursor stays small. */
const OWED_KEYS_DUE = 50

/** PostgreSQL's text cannot contain this character. */
export const keyText = (row: Tuple, keyIndexes: readonly number[]): string =>
  keyIndexes.map((index) => row[index]).join('\0')

/**
 * Reads a table in the order of its key. Every change is written, wherever its row is. Keys are only ever tested for
 * equality here, because their order depends on types and collations that only PostgreSQL knows.
 */
export class KeyMerge implements Merge {
  size = 0
  readonly #keyIndexes: readonly number[]
  readonly #takenRows: number
  #after: Cursor['after']
  #isAtEnd: boolean
  /** Keys that a row moved to without its large values, and perhaps from ahead of the cursor to behind it. */
  readonly #owed: Set<string>
  /** What has changed since the window's snapshot. Null means that the snapshot's row no longer has that key. */
  readonly #patches = new Map<string, Tuple | null>()
  #asked: string[] | undefined
  #page: { rows: readonly Tuple[]; end: End } = { rows: [], end: undefined }

  constructor(keyIndexes: readonly number[], { after, owed = [], isAtEnd = false }: Cursor, takenRows: number) {
    this.#keyIndexes = keyIndexes
    this.#takenRows = takenRows
    this.#after = after
    this.#isAtEnd = isAtEnd
    this.#owed = new Set(owed.map((key) => key.join('\0')))
  }

  get cursor(): Cursor {
    const owed = this.#owed.size > 0 ? [...this.#owed].map((key) => key.split('\0')) : undefined
    return { after: this.#after, owed, isAtEnd: this.#isAtEnd || undefined }
  }

  open(): Cursor['owed'] {
    this.#asked = this.#isAtEnd || this.#owed.size >= OWED_KEYS_DUE ? [...this.#owed] : undefined
    return this.#asked?.map((key) => key.split('\0'))
  }

  close(): void {
    this.#patches.clear()
    this.#page = { rows: [], end: undefined }
    this.size = 0
  }

  change({ before, after: sent }: RowImages, isNews: boolean): Verdict {
    const after =
      sent && before ? sent.map((text, index) => (text === undefined ? (before[index] ?? undefined) : text)) : sent
    const key = after && keyText(after, this.#keyIndexes)
    const oldKey = before ? keyText(before, this.#keyIndexes) : key!
    const isComplete = after !== null && !after.includes(undefined)
    if (oldKey !== key) {
      const wasUnread = this.#owed.delete(oldKey) || !this.#isAtEnd
      if (key !== null && !isComplete && wasUnread) this.#owed.add(key)
      if (isNews) this.#patch(oldKey, null)
    }
    if (key === null) return 'both'
    if (isComplete) this.#owed.delete(key)
    // A row that has moved is not the one that the snapshot may have under this key.
    const earlier = oldKey === key ? this.#patches.get(key) : null
    if (isNews) this.#patch(key, isComplete ? after : earlier === null ? null : patched(earlier, after!))
    if (oldKey !== key) this.#asked &&= this.#asked.filter((asked) => asked !== key)
    return 'both'
  }

  #patch(key: string, row: Tuple | null): void {
    this.size += key.length + sizeOf(row) - (this.#patches.has(key) ? key.length + sizeOf(this.#patches.get(key)!) : 0)
    this.#patches.set(key, row)
  }

  load(rows: readonly Tuple[], end: End): void {
    this.#page = { rows, end }
  }

  take(): ReturnType<Merge['take']> {
    const [page, rest] = [this.#page.rows.slice(0, this.#takenRows), this.#page.rows.slice(this.#takenRows)]
    const isHungry = rest.length === 0
    const end = isHungry ? this.#page.end : undefined
    this.#page = { rows: rest, end: isHungry ? undefined : this.#page.end }
    const rows =
      this.#patches.size === 0
        ? page
        : page.flatMap((row) => {
            const patch = this.#patches.get(keyText(row, this.#keyIndexes))
            return patch === null ? [] : [patch ? patched(row, patch) : row]
          })
    if (this.#asked) {
      if (end) for (const key of this.#asked) this.#owed.delete(key)
    } else {
      if (page.length > 0) this.#after = this.#keyIndexes.map((index) => page.at(-1)![index]!)
      this.#isAtEnd = end === 'table'
    }
    return { rows, end: end && (this.#isAtEnd && this.#owed.size === 0 ? 'table' : 'window'), isHungry }
  }
}

const patched = (row: Tuple | undefined, patch: Tuple): Tuple =>
  patch.map((text, index) => (text === undefined ? row?.[index] : text))
