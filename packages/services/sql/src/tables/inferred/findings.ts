import type { TableDefinition } from '../table.ts'
import { addRecord, emptyProfile, jsonIn, type Profile } from './profile.ts'

/** The names that a query may use for fields, in lowercase, or `all` if it reads whole rows, as `*` does. */
export type WantedFields = ReadonlySet<string> | 'all'

/** Collects what the records of a table with inferred columns show about its fields while they are decoded. */
export class Findings {
  readonly wanted: WantedFields
  /** The records that did not fit the columns. They may need wider columns, or may be bad. */
  #misfits = emptyProfile()
  /** Evenly spaced records, each of which stands for those in between. */
  readonly spread = emptyProfile()
  readonly #stride: number
  readonly #columns: ReadonlySet<string>
  #untilNext: number

  /** `table` must have all its columns, even if a decoder gets only some of them. */
  constructor(table: TableDefinition, wanted: WantedFields, stride = Infinity) {
    this.wanted = wanted
    this.#stride = this.#untilNext = stride
    const renamed = (table.fields ?? []).flatMap(({ path, names }) => (path.length === 1 ? names : []))
    this.#columns = new Set([...table.columns.map(({ name }) => name), ...renamed])
  }

  /** Returns the misfits since the last call, if there were any. */
  takeMisfits(): Profile | undefined {
    const misfits = this.#misfits
    if (misfits.counts.record === undefined) return undefined
    this.#misfits = emptyProfile()
    return misfits
  }

  /** Whether the query needs a column for this field of the row. */
  lacks(field: string): boolean {
    return !this.#columns.has(field) && (this.wanted === 'all' || this.wanted.has(field.toLowerCase()))
  }

  note(bytes: Buffer, start: number, end: number, isMisfit: boolean): void {
    const isDue = --this.#untilNext === 0
    if (!isMisfit && !isDue) return
    const json = jsonIn(bytes.subarray(start, end))
    if (isMisfit) addRecord(this.#misfits, json)
    if (!isDue) return
    this.#untilNext = this.#stride
    addRecord(this.spread, json, this.#stride)
  }
}
