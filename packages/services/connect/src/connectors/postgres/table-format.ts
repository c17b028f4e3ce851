import { RecordError, type StructSchema, type Value } from '@gregor/data'
import { LITERAL_HEADER, placeholderTest } from '@gregor/data/debezium'
import type { Config, ConnectRecord, Header } from '../../kit/index.ts'
import { NEWER_HEADER, UNAVAILABLE_HEADER } from '../../values/large-value-headers.ts'
import { plainJson } from '../../values/plain-json.ts'
import { columnMasksOf } from './column-masks.ts'
import { envelopeSchema, FORMAT_VERSION, type RowEvent } from './envelope.ts'
import { type Field, keyFieldOf, maskedFieldOf, rowFieldOf } from './fields.ts'
import { type CompletedChange, rowAfter } from './large-values/gaps.ts'
import { messageKeyOf } from './message-keys.ts'
import type { RowChange, Tuple } from './pgoutput.ts'
import { RowForm } from './row-form.ts'
import { filterOf, fullName } from './settings.ts'
import type { Column, TableShape } from './table-shape.ts'

export type { Column, TableShape }

const listHeader = (key: string, names: readonly string[] = []): Header[] =>
  names.length > 0 ? [{ key, value: Buffer.from(JSON.stringify(names)) }] : []

/** Turns the rows of one version of a table into records. */
export class TableFormat {
  readonly shape: TableShape
  /** The columns that the config includes, but that are skipped because of their types. */
  readonly skippedColumns: readonly string[]
  readonly #topic: string
  readonly #prefix: string
  readonly #database: string
  readonly #hasTombstones: boolean
  readonly #fields: readonly Field[]
  readonly #keyFields: readonly Field[]
  /** For each column, whether the config lets its values leave the database. */
  readonly #isChosen: readonly boolean[]
  readonly #keys: RowForm | undefined
  readonly #rows: RowForm
  readonly #isPlaceholder: (value: Value) => boolean

  constructor(config: Config, shape: TableShape) {
    this.shape = shape
    this.#prefix = config.string('topic.prefix')
    this.#database = config.string('database.dbname')
    this.#hasTombstones = config.boolean('tombstones.on.delete')
    this.#isPlaceholder = placeholderTest(config.string('unavailable.value.placeholder'))
    const hasColumn = filterOf(config, 'column')
    const qualified = ({ name }: { name: string }) => `${fullName(shape)}.${name}`
    const key = messageKeyOf(config, shape)
    const masks = columnMasksOf(config, shape, key)
    const all = shape.columns.flatMap((column, index) => {
      const mask = masks[index]
      if (mask) return maskedFieldOf(config, column, index, mask)
      return rowFieldOf(config, column, index, shape.key.includes(column.name)) ?? []
    })
    const converted = new Set(all.map(({ name }) => name))
    this.skippedColumns = shape.columns
      .filter(({ name }) => !converted.has(name))
      .map(qualified)
      .filter(hasColumn)
    this.#fields = all.filter((field) => hasColumn(qualified(field)))
    this.#isChosen = shape.columns.map(
      (column, index) => !masks[index] && (key.includes(column.name) || hasColumn(qualified(column)))
    )
    this.#keyFields = key.map((name) => {
      const index = shape.columns.findIndex((column) => column.name === name)
      const field = index < 0 ? undefined : keyFieldOf(config, shape.columns[index]!, index)
      if (field) return field
      throw new RecordError(
        `The key column ${qualified({ name })} is unpublished or of an unknown type. For an unknown type, set include.unknown.datatypes to true.`
      )
    })
    const name = shape.topic
    const struct = (suffix: string, fields: StructSchema['fields'], optional: boolean) =>
      ({ type: 'struct', optional, name: `${name}.${suffix}`, fields }) as const
    this.#topic = name
    this.#keys =
      key.length > 0
        ? new RowForm(fullName(shape), this.#keyFields, (fields) => struct('Key', fields, false))
        : undefined
    this.#rows = new RowForm(fullName(shape), this.#fields, (fields) =>
      envelopeSchema(`${name}.Envelope`, struct('Value', fields, true))
    )
  }

  /** Returns a copy of the row for a dead letter, with the values of excluded and masked columns set to null. */
  concealed(row: Tuple | null): Tuple | null {
    return row?.map((text, index) => (this.#isChosen[index] ? text : null)) ?? null
  }

  withoutExcluded({ tag, lsn, oid, before, after }: RowChange): RowChange {
    return { tag, lsn, oid, before: this.concealed(before), after: this.concealed(after) }
  }

  /** Returns true if the row has a NULL in a column that the catalog now declares NOT NULL. */
  hasForbiddenNull(row: Tuple): boolean {
    return this.#fields.some(({ index, schema }) => !schema.optional && row[index] === null)
  }

  read(row: Tuple, event: RowEvent): ConnectRecord {
    return this.#record('r', null, row, event)
  }

  /** Returns a record that shows the table's fields, and has no data. */
  sample(event: RowEvent): ConnectRecord {
    const row = this.shape.columns.map(() => null)
    return this.#build('r', null, row, event)
  }

  truncate(event: RowEvent): ConnectRecord {
    return this.#record('t', null, null, event)
  }

  change(change: CompletedChange, event: RowEvent): ConnectRecord[] {
    const records = this.#change(change, event)
    if (!change.unavailable) return records
    const headers = [...listHeader(UNAVAILABLE_HEADER, change.unavailable), ...listHeader(NEWER_HEADER, change.newer)]
    const last = records.at(-1)!
    return [...records.slice(0, -1), { ...last, headers: [...(last.headers ?? []), ...headers] }]
  }

  #change(change: RowChange, event: RowEvent): ConnectRecord[] {
    const { tag, before, after: sent } = change
    if (!sent) return this.#delete(before!, event)
    if (!before) return [this.#record(tag === 'INSERT' ? 'c' : 'u', null, sent, event)]
    const after = rowAfter(change)
    if (this.#keyFields.every(({ index }) => before[index] === after[index]))
      return [this.#record('u', before, after, event)]
    const header = (name: string, { keySchema, key }: ConnectRecord): Header[] => [
      { key: name, value: Buffer.from(plainJson(keySchema, key)) }
    ]
    const [deleted, created] = [this.#delete(before, event), this.#record('c', null, after, event)]
    return [
      ...deleted.map((record) => ({ ...record, headers: header('__debezium.newkey', created) })),
      { ...created, headers: [...(created.headers ?? []), ...header('__debezium.oldkey', deleted[0]!)] }
    ]
  }

  #delete(row: Tuple, event: RowEvent): ConnectRecord[] {
    const record = this.#record('d', row, null, event)
    return this.#hasTombstones ? [record, { ...record, valueSchema: null, value: null }] : [record]
  }

  #record(op: string, before: Tuple | null, after: Tuple | null, event: RowEvent): ConnectRecord {
    const row = after ?? before
    if (row && this.#keyFields.some(({ index, absent }) => absent === null && row[index] === null))
      throw new RecordError(
        `A row of ${fullName(this.shape)} has NULL in its key, which comes from a unique index or message.key.columns. Sinks and compaction would keep only one such row. Add a primary key, or choose NOT NULL columns.`
      )
    return this.#build(op, before, after, event)
  }

  #build(op: string, before: Tuple | null, after: Tuple | null, event: RowEvent): ConnectRecord {
    const row = after ?? before
    const [keySchema, key] = row && this.#keys ? this.#keys.convert(row) : [null, null]
    const [valueSchema, old, current] = this.#rows.convert(before, after)
    const { now } = event
    const value = [old, current, this.#source(event), null, op, now.ms, now.us, now.ns]
    const plain = { topic: this.#topic, keySchema, key, valueSchema, value }
    const values = current as Value[] | null
    const record = values?.some(this.#isPlaceholder) ? { ...plain, headers: this.#literalsIn(after!, values) } : plain
    // Without a key, only a single partition keeps the changes of a row in order.
    return this.#keys ? record : { ...record, partition: 0 }
  }

  #literalsIn(row: Tuple, values: readonly Value[]): Header[] {
    const fields = this.#fields.filter(({ index }, at) => row[index] !== undefined && this.#isPlaceholder(values[at]!))
    const names = fields.map(({ name }) => name)
    return listHeader(LITERAL_HEADER, names)
  }

  #source({ provenance, lsn, mark }: RowEvent): Value {
    const { time, txId, previousLsn, origin } = provenance
    const sequence = previousLsn === null ? `[null,"${lsn}"]` : `["${previousLsn}","${lsn}"]`
    const { schema, name } = this.shape
    return [
      FORMAT_VERSION,
      'postgresql',
      this.#prefix,
      time.ms,
      mark,
      this.#database,
      sequence,
      time.us,
      time.ns,
      schema,
      name,
      txId,
      lsn,
      null,
      origin?.name ?? null,
      origin?.lsn ?? null
    ]
  }
}
