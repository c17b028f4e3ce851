import { RecordError, type Schema, type Value } from '@gregor/data'
import type { Config, ConnectRecord, Header } from '../../kit/index.ts'
import { plainJson } from '../../values/plain-json.ts'
import { envelopeSchema, FORMAT_VERSION, type RowEvent } from './envelope.ts'
import type { RowChange, Tuple } from './pgoutput.ts'
import { filterOf, fullName, hasDebeziumSchemas, type TableName, topicOf } from './settings.ts'
import type { ColumnType } from './types/column-type.ts'
import { columnTypeOf, type PostgresType } from './types/lookup.ts'
import { defaultOf, isComputed, placeholderOf } from './types/substitutes.ts'

export interface Column {
  readonly name: string
  readonly type: PostgresType
  readonly isOptional: boolean
  readonly defaultExpression: string | null
}

export interface TableShape extends TableName {
  /** In the order of the values in a tuple. */
  readonly columns: readonly Column[]
  readonly key: readonly string[]
}

interface Field extends ColumnType {
  readonly name: string
  readonly index: number
  /** The value that is written in place of NULL. */
  readonly absent: Value
  readonly placeholder: Value | undefined
}

function fieldOf(config: Config, { name, type, isOptional, defaultExpression }: Column, index: number): Field[] {
  const column = columnTypeOf(config, type)
  if (!column) return []
  const hasDefault = defaultExpression !== null && (hasDebeziumSchemas(config) || !isComputed(defaultExpression))
  const fallback = hasDefault ? defaultOf(type, column, defaultExpression) : undefined
  const optional = isOptional || column.schema.optional
  const schema = { ...column.schema, optional, ...(fallback !== undefined && { default: fallback }) }
  const placeholder = placeholderOf(schema, config.string('unavailable.value.placeholder'))
  return [{ ...column, schema, name, index, absent: optional ? null : (fallback ?? column.zero), placeholder }]
}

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
  readonly #keySchema: Schema | null
  readonly #valueSchema: Schema

  constructor(config: Config, shape: TableShape) {
    this.shape = shape
    this.#prefix = config.string('topic.prefix')
    this.#database = config.string('database.dbname')
    this.#hasTombstones = config.boolean('tombstones.on.delete')
    const hasColumn = filterOf(config, 'column')
    const qualified = ({ name }: { name: string }) => `${fullName(shape)}.${name}`
    const all = shape.columns.flatMap((column, index) => fieldOf(config, column, index))
    const converted = new Map(all.map((field) => [field.name, field]))
    this.skippedColumns = shape.columns
      .filter(({ name }) => !converted.has(name))
      .map(qualified)
      .filter(hasColumn)
    this.#fields = all.filter((field) => hasColumn(qualified(field)))
    this.#isChosen = shape.columns.map((column) => shape.key.includes(column.name) || hasColumn(qualified(column)))
    this.#keyFields = shape.key.map((name) => {
      const field = converted.get(name)
      if (field) return field
      throw new Error(
        `The key column ${qualified({ name })} is generated, unpublished or of an unknown type. For an unknown type, set include.unknown.datatypes to true.`
      )
    })
    const name = topicOf(config, shape)
    const struct = (suffix: string, fields: readonly Field[], optional: boolean) =>
      ({
        type: 'struct',
        optional,
        name: `${name}.${suffix}`,
        fields: fields.map((field) => ({ name: field.name, schema: field.schema }))
      }) as const
    this.#topic = name
    this.#keySchema = shape.key.length > 0 ? struct('Key', this.#keyFields, false) : null
    this.#valueSchema = envelopeSchema(`${name}.Envelope`, struct('Value', this.#fields, true))
  }

  /** Returns a copy of the change for a dead letter, with the values of excluded columns set to null. */
  withoutExcluded(change: RowChange): RowChange {
    const chosen = (row: Tuple | null) => row?.map((text, index) => (this.#isChosen[index] ? text : null)) ?? null
    return { ...change, before: chosen(change.before), after: chosen(change.after) }
  }

  /** Returns true if the row has a NULL in a column that the catalog now declares NOT NULL. */
  hasForbiddenNull(row: Tuple): boolean {
    return this.#fields.some(({ index, absent }) => absent !== null && row[index] === null)
  }

  read(row: Tuple, event: RowEvent): ConnectRecord {
    return this.#record(this.#key(row), this.#envelope('r', null, row, event))
  }

  truncate(event: RowEvent): ConnectRecord {
    return { ...this.#record(null, this.#envelope('t', null, null, event)), keySchema: null }
  }

  change({ tag, before, after: sent }: RowChange, event: RowEvent): ConnectRecord[] {
    if (!sent) return this.#delete(before!, event)
    if (!before) return [this.#record(this.#key(sent), this.#envelope(tag === 'INSERT' ? 'c' : 'u', null, sent, event))]
    const after = sent.map((text, index) => (text === undefined ? (before[index] ?? undefined) : text))
    const key = this.#key(after)
    if (this.#keyFields.every(({ index }) => before[index] === after[index]))
      return [this.#record(key, this.#envelope('u', before, after, event))]
    const header = (name: string, value: Value): Header[] => [
      { key: name, value: Buffer.from(plainJson(this.#keySchema, value)) }
    ]
    const created = this.#record(key, this.#envelope('c', null, after, event))
    return [
      ...this.#delete(before, event).map((record) => ({ ...record, headers: header('__debezium.newkey', key) })),
      { ...created, headers: header('__debezium.oldkey', this.#key(before)) }
    ]
  }

  #delete(row: Tuple, event: RowEvent): ConnectRecord[] {
    const record = this.#record(this.#key(row), this.#envelope('d', row, null, event))
    return this.#hasTombstones ? [record, { ...record, valueSchema: null, value: null }] : [record]
  }

  #record(key: Value, value: Value): ConnectRecord {
    return { topic: this.#topic, keySchema: this.#keySchema, key, valueSchema: this.#valueSchema, value }
  }

  #key(row: Tuple): Value {
    return this.#keySchema && this.#values(this.#keyFields, row)
  }

  #envelope(op: string, before: Tuple | null, after: Tuple | null, { provenance, lsn, mark, now }: RowEvent): Value {
    const { time, txId, previousLsn, origin } = provenance
    const sequence = previousLsn === null ? `[null,"${lsn}"]` : `["${previousLsn}","${lsn}"]`
    const { schema, name } = this.shape
    const source = [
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
    const [old, current] = [before && this.#values(this.#fields, before), after && this.#values(this.#fields, after)]
    return [old, current, source, null, op, now.ms, now.us, now.ns]
  }

  #values(fields: readonly Field[], row: Tuple): Value {
    return fields.map((field) => {
      const text = row[field.index]
      try {
        if (text !== undefined) return text === null ? field.absent : field.parse(text)
        if (field.placeholder !== undefined) return field.placeholder
        throw new RecordError(
          'PostgreSQL omitted an unchanged large value, and its type has no placeholder. Set REPLICA IDENTITY FULL on the table.'
        )
      } catch (error) {
        if (!(error instanceof RecordError)) throw error
        throw new RecordError(`Column ${fullName(this.shape)}.${field.name}: ${error.message}`)
      }
    })
  }
}
