import type { Entry } from 'raft-ts'
import { digestOf } from '../digest.ts'

export interface StoredEntry {
  readonly index: number
  readonly term: number
  readonly config: boolean
  readonly digest: number
}

/**
 * Models the durable metadata log on one disk, based on the observed writes. Compaction is ignored: an entry that was
 * stored and never overwritten is considered present.
 */
export class StoredLog {
  /** The initial members start with an implicit entry at index 1 and term 1. That entry contains the membership. */
  #baseIndex = 1
  #baseTerm: number | undefined = 1
  #entries: StoredEntry[] = []

  get lastIndex(): number {
    return this.#baseIndex + this.#entries.length
  }

  /** Returns the term of the entry or snapshot at `index`, or undefined if it is absent or unknown. */
  term(index: number): number | undefined {
    return index === this.#baseIndex ? this.#baseTerm : this.entry(index)?.term
  }

  entry(index: number): StoredEntry | undefined {
    return this.#entries[index - this.#baseIndex - 1]
  }

  configsAfter(index: number): readonly StoredEntry[] {
    return this.#entries.slice(Math.max(index - this.#baseIndex, 0)).filter(({ config }) => config)
  }

  /** Installing a snapshot replaces the whole log. */
  install(snapshot: { readonly index: number; readonly term: number }): void {
    this.#baseIndex = snapshot.index
    this.#baseTerm = snapshot.term
    this.#entries = []
  }

  /** Returns the overwritten entries, or undefined if the entry would leave a gap. */
  append({ index, term, kind, data }: Entry): readonly StoredEntry[] | undefined {
    if (this.#entries.length === 0 && index <= this.#baseIndex) this.#forgetBase(index)
    if (index > this.lastIndex + 1 || index <= this.#baseIndex) return undefined
    const removed = this.#entries.splice(index - this.#baseIndex - 1)
    this.#entries.push({ index, term, config: kind === 'config', digest: digestOf(data) })
    return removed
  }

  /** A member that was added later does not have the initial membership entry. */
  #forgetBase(index: number): void {
    this.#baseIndex = index - 1
    this.#baseTerm = undefined
  }
}
