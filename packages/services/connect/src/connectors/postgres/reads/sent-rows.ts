import { hash } from 'node:crypto'
import type { Tuple } from '../pgoutput.ts'

const ROWS_MAX = 100_000

const digestOf = (row: Tuple): string => hash('sha256', JSON.stringify(row), 'base64')

/**
 * The rows that the stream has written in full during reads, so that the reads need not repeat them. Forgetting a row
 * is harmless: it is then written once more, with the same values.
 */
export class SentRows {
  readonly #digests = new Map<string, string>()
  #scopes = 0

  /** Returns a prefix for the keys of one read. */
  newScope(): string {
    return `${++this.#scopes}:`
  }

  set(key: string, row: Tuple | null): void {
    this.#digests.delete(key)
    if (row && !row.includes(undefined) && this.#digests.size < ROWS_MAX) this.#digests.set(key, digestOf(row))
  }

  has(key: string, row: Tuple): boolean {
    const digest = this.#digests.get(key)
    return digest !== undefined && digest === digestOf(row)
  }

  clear(): void {
    this.#digests.clear()
  }
}
