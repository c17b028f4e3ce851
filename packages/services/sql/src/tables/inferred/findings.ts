import type { Schema } from '@gregor/data'
import { isWanted, isWantedPath, type WantedFields } from '../../syntax/wanted-fields.ts'
import { withFieldsOf, withTypesOf } from '../gained-fields.ts'
import type { TableDefinition } from '../table.ts'
import { widened } from './inferred-columns.ts'
import { addRecord, emptyProfile, jsonIn } from './profile.ts'

/** Whether the records that a query reads can show that it needs other columns. */
export const mayWiden = ({ inferred, schemasFrom, knownSchemas, isDeclared }: TableDefinition): boolean =>
  inferred !== undefined || schemasFrom === 'sample' || (knownSchemas !== undefined && isDeclared !== true)

/** What the records with one schema have shown. */
interface Written {
  /** A schema that has only bad records may belong to another application. */
  isValid: boolean
  /** Whether the schema came after a continuous query was created. */
  isNewer: boolean
}

/** Collects what the records of a table show about its fields while they are decoded. */
export class Findings {
  records = 0
  /** The records that did not fit the columns. They may need wider columns, or may be bad. */
  misfits = emptyProfile()
  /** Evenly spaced records, each of which stands for those in between. */
  readonly spread = emptyProfile()
  readonly #wanted: WantedFields
  readonly #stride: number
  readonly #columns: ReadonlySet<string>
  readonly #envelope: readonly string[]
  /** The schemas since the last call of `widen`. */
  readonly #writers = new Map<Schema, Written>()
  /** The schemas that have nothing more to show. */
  readonly #settled = new WeakSet<Schema>()

  /** `table` must have all its columns, even if a decoder gets only some of them. */
  constructor(table: TableDefinition, wanted: WantedFields, stride = Infinity) {
    this.#wanted = wanted
    this.#stride = stride
    this.#envelope = table.envelope ?? []
    const renamed = (table.fields ?? []).flatMap(({ path, names }) => (path.length === 1 ? names : []))
    this.#columns = new Set([...table.columns.map(({ name }) => name), ...renamed])
  }

  /**
   * Returns the topic's table with room for the records since the last call. It is the same object if they have shown
   * nothing new.
   */
  widen(table: TableDefinition): TableDefinition {
    const { misfits } = this
    if (misfits.counts.record === undefined) return this.#withWriters(table)
    this.misfits = emptyProfile()
    return widened(table, misfits)
  }

  #withWriters(table: TableDefinition): TableDefinition {
    const [isSampled, isStored] = [table.schemasFrom === 'sample', table.knownSchemas !== undefined]
    const isWanted = (path: readonly string[]): boolean =>
      this.#envelope.every((name, at) => path[at] === name) &&
      isWantedPath(this.#wanted, path.slice(this.#envelope.length))
    let wider = table
    for (const [writer, { isValid, isNewer }] of this.#writers) {
      // A continuous query widens a type only when a value needs it. See `SchemaGuard`.
      const isLarger = isSampled && !isStored && withTypesOf(table, writer) !== table
      if (isLarger) wider = withTypesOf(wider, writer)
      // A field that the subject's newest version has dropped is no column.
      if (!(isValid || isLarger) || (isStored && !isSampled && !isNewer)) continue
      wider = withFieldsOf(wider, writer, { isWanted, isNewer })
      this.#settled.add(writer)
    }
    this.#writers.clear()
    return wider
  }

  /** Call this instead of `note` for a record that has a schema, if the columns come from schemas. */
  noteWriter(writer: Schema, isValid: boolean, isNewer: boolean): void {
    this.records++
    if (this.#settled.has(writer)) return
    const written = this.#writers.get(writer)
    if (written === undefined) return void this.#writers.set(writer, { isValid, isNewer })
    written.isValid ||= isValid
    written.isNewer ||= isNewer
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
