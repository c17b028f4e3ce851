import type { Column } from '../engine/database.ts'
import type { NumberCasts } from '../syntax/number-casts.ts'
import type { Inference } from './inferred/inference.ts'

/**
 * A topic as SQL sees it. A continuous query stores these definitions, so that its columns do not change while it runs.
 */
export interface TableDefinition {
  readonly topic: string
  /** The columns of the record's value. */
  readonly columns: readonly Column[]
  /** A compacted topic is read as the last value of each key, unless the query says `history(topic)`. */
  readonly isCompacted: boolean
  /**
   * By default, a value is a JSON object with one field per column. If this is set, a single column holds the whole
   * value, either parsed as `json` or read as `text`.
   */
  readonly wholeValue?: 'json' | 'text'
  /** The path of the field in the value that contains the row. A record whose row is null counts as a tombstone. */
  readonly envelope?: readonly string[]
  /**
   * Set if the columns come from Avro or Protobuf schemas in the `registry`, or from the Kafka `connect` schemas in JSON
   * records. Records with such a schema are resolved against the columns. All other records are read from their JSON
   * form.
   */
  readonly schemas?: 'registry' | 'connect'
  /** Set if the columns come from the newest schema of the topic's `subject`, or from the schemas of a `sample`. */
  readonly schemasFrom?: 'subject' | 'sample'
  /** Set if the columns are a guess from JSON records. They widen when a record needs it. */
  readonly inferred?: Inference
  /** The casts that one query needs because of inferred decimals. See `fitTables`. */
  readonly casts?: NumberCasts | undefined
  /** Set if `CREATE TABLE` gave the columns. A record is then resolved against them if it has a schema of any kind. */
  readonly isDeclared?: boolean
  /** Set if the topic's name alone means `latest(topic)`, because its records are declared to be change events. */
  readonly isChangeLog?: boolean
  /** The declared type of `_key`. */
  readonly keyType?: KeyType
  /** The column that `_timestamp` stands for. */
  readonly eventTime?: string
  /** Only in a continuous query. */
  readonly knownSchemas?: KnownSchemas
  /** The Protobuf message to which the field numbers belong, unless a field names another. */
  readonly message?: string
  /** Lists only the columns and struct members that need more than a plain read of the field with the same name. */
  readonly fields?: readonly FieldMapping[]
  /** Whether keys are decoded with their schema. Without a key schema, a binary key can resemble a schema id. */
  readonly hasKeySchema?: boolean
}

export const keyTypes = ['VARCHAR', 'INTEGER', 'BIGINT', 'DOUBLE', 'UUID'] as const
export type KeyType = (typeof keyTypes)[number]

/**
 * The schemas of a topic when a query was created. A record that lacks a column is older than that column if it has one
 * of these schemas. Otherwise its schema has lost the column.
 */
export interface KnownSchemas {
  /** The query. Its text says which members of a struct matter. */
  readonly select: string
  /** The end offsets, by partition. The records before them are as a one-time query saw them. */
  readonly ends: readonly number[]
  /** The ids and GUIDs in the registry. */
  readonly tags: readonly (number | string)[]
  /** The names of the record types. */
  readonly names: readonly string[]
  /** The paths of the columns and members that were already missing from current records. */
  readonly lacking: readonly (readonly string[])[]
}

export interface FieldMapping {
  /** The name of a column, followed by the names of struct members. */
  readonly path: readonly string[]
  /** The name of the field, followed by its earlier names. */
  readonly names: readonly string[]
  /** The JSON value for records that were written before the field was added. */
  readonly default?: string
  /** The field number in Protobuf. */
  readonly number?: number | undefined
  readonly message?: string | undefined
  /**
   * How the newest schema stores the field or its elements. For a time, this is the unit of a plain integer, such as
   * `millis`. Only release 0.3.0 reads the forms of decimals, `text` and `unscaled`.
   */
  readonly encoding?: string
  /** What the records have shown of an inferred field or its elements, if the type does not say it. */
  readonly guess?: 'no-value' | 'no-members' | 'no-nanos' | 'drops-nanos' | undefined
}

/** Whether a query may read the column or the member at a path. */
export type Reads = (path: readonly string[]) => boolean

export const mappingOf = (
  { fields }: Pick<TableDefinition, 'fields'>,
  wanted: readonly string[]
): FieldMapping | undefined =>
  fields?.find(({ path }) => path.length === wanted.length && path.every((name, index) => name === wanted[index]))

/** Returns the table for the records of one Protobuf message. The numbers and defaults of other messages do not apply. */
export function forMessage(table: TableDefinition, name: string | undefined): TableDefinition {
  const fields = table.fields?.map((field) => {
    const { default: _default, number: _number, ...unnumbered } = field
    return (field.message ?? table.message ?? name) === name ? field : unnumbered
  })
  return fields ? { ...table, fields } : table
}

/**
 * True if `_key` is the escaped form of binary data, and otherwise NULL. Only plans can read it. The tab in the name
 * prevents a collision with the value's columns.
 */
export const escapedKeyColumn = { name: '_key\tis escaped', type: 'BOOLEAN' } as const

/** Every table has these columns after its own. `SELECT *` leaves them out. */
export const metadataColumns: readonly Column[] = [
  { name: '_partition', type: 'INTEGER' },
  { name: '_offset', type: 'BIGINT' },
  { name: '_timestamp', type: 'TIMESTAMP' },
  { name: '_key', type: 'VARCHAR' },
  { name: '_headers', type: 'STRUCT(key VARCHAR, value VARCHAR)[]' },
  /** NULL for a tombstone. */
  { name: '_value', type: 'VARCHAR' },
  { name: '_error', type: 'VARCHAR' }
]

const TYPED_KEY = '_key\twith its type'

/** Has the key if its declared type is not text. `_key` keeps the bytes, which a stream copies to its output. */
export const typedKeyColumnsOf = ({ keyType = 'VARCHAR' }: TableDefinition): Column[] =>
  keyType === 'VARCHAR' ? [] : [{ name: TYPED_KEY, type: keyType }]

/** The name of the decoded column that queries know as `_key`. */
export const keyColumnOf = (table: TableDefinition): string => typedKeyColumnsOf(table)[0]?.name ?? '_key'

/** Returns the metadata columns as a query sees them. `source` is the decoded column that has the values. */
export function visibleMetadataOf(table: TableDefinition): (Column & { readonly source: string })[] {
  // The row of a change event has the event time, but the event itself does not.
  const time = table.isChangeLog && !table.envelope ? undefined : table.eventTime
  return metadataColumns.map(({ name, type }) => {
    if (name === '_key') return { name, type: table.keyType ?? type, source: keyColumnOf(table) }
    return { name, type, source: name === '_timestamp' ? (time ?? name) : name }
  })
}
