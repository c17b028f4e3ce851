import { type KeyedRecord, keyRange, recordOf, tableRange } from './entries.ts'
import type { KeyRange, KeyStore } from './key-store.ts'

const ENTRIES_PER_STEP = 200

/** Removes the entries that no longer affect any lookup, so that a table whose keys come and go does not keep growing. */
export class Sweep {
  readonly #store: KeyStore
  readonly #table: number
  readonly #isDeleted: (record: KeyedRecord) => boolean
  #rest: KeyRange

  constructor(store: KeyStore, table: number, isDeleted: (record: KeyedRecord) => boolean) {
    this.#store = store
    this.#table = table
    this.#isDeleted = isDeleted
    this.#rest = tableRange(table)
  }

  /**
   * Examines the next batch of entries. Returns false if none are left. The table must not be written during a step.
   */
  async step(): Promise<boolean> {
    const entries = await this.#store.read(this.#rest, ENTRIES_PER_STEP)
    if (entries.length === 0) return false
    this.#rest = { ...this.#rest, from: Buffer.concat([entries.at(-1)![0], Buffer.of(0)]) }
    const obsolete: Buffer[] = []
    for (const entry of entries) {
      const record = recordOf(entry)
      if (this.#isDeleted(record) || (record.value === null && (await this.#hidesNothing(record))))
        obsolete.push(entry[0])
    }
    await this.#store.delete(obsolete)
    return true
  }

  /** A tombstone must stay while another partition has an older value for its key. */
  async #hidesNothing({ key }: KeyedRecord): Promise<boolean> {
    const entries = await this.#store.readAll(keyRange(this.#table, key))
    return entries.every((entry) => recordOf(entry).value === null)
  }
}
