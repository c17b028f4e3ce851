import { isWanted, type WantedFields } from '../../syntax/wanted-fields.ts'
import type { TableDefinition } from '../table.ts'
import type { Profile } from './inference.ts'
import { addRecord, emptyProfile, jsonIn } from './profile.ts'

/** Collects what the records of a table with inferred columns show about its fields while they are decoded. */
export class Findings {
  records = 0
  /** The records that did not fit the columns. They may need wider columns, or may be bad. */
  misfits = emptyProfile()
  /** Evenly spaced records, each of which stands for those in between. */
  readonly spread = emptyProfile()
  readonly #wanted: WantedFields
  readonly #stride: number
  readonly #columns: ReadonlySet<string>

  /** `table` must have all its columns, even if a decoder gets only some of them. */
  constructor(table: TableDefinition, wanted: WantedFields, stride = Infinity) {
    this.#wanted = wanted
    this.#stride = stride
    const renamed = (table.fields ?? []).flatMap(({ path, names }) => (path.length === 1 ? names : []))
    this.#columns = new Set([...table.columns.map(({ name }) => name), ...renamed])
  }

  /** Returns the misfits since the last call, if there were any. */
  takeMisfits(): Profile | undefined {
    const { misfits } = this
    if (misfits.counts.record === undefined) return undefined
    this.misfits = emptyProfile()
    return misfits
  }

  /** Whether the query needs a column for this field of the row. */
  lacks(field: string): boolean {
    return !this.#columns.has(field) && isWanted(this.#wanted, field)
  }

  note(bytes: Buffer, start: number, end: number, isMisfit: boolean): void {
    const isDue = ++this.records % this.#stride === 0
    if (!isMisfit && !isDue) return
    const json = jsonIn(bytes.subarray(start, end))
    if (isMisfit) addRecord(this.misfits, json)
    if (isDue) addRecord(this.spread, json, this.#stride)
  }
}
