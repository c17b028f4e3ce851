import type { Column } from '../engine/database.ts'
import type { Inference } from './inferred/inferred-columns.ts'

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
  /** Set if the columns are a guess from JSON records. They widen when a record needs it. */
  readonly inferred?: Inference
  /** The Protobuf message to which the field numbers belong. */
  readonly message?: string
  /** Lists only the columns and struct members that need more than a plain read of the field with the same name. */
  readonly fields?: readonly FieldMapping[]
  /** Whether keys are decoded with their schema. Without a key schema, a binary key can resemble a schema id. */
  readonly hasKeySchema?: boolean
  /** If true, a decoded string key that contains an escape sequence is kept as quoted JSON. See `storedTablesOf`. */
  readonly keepsKeyEscapes?: boolean
  /** If true, JSON text ignores the logical types that only Kafka Connect knows. See `storedTablesOf`. */
  readonly isBare?: boolean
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
  /**
   * How the newest schema stores the field or its elements. For a time, this is the unit of a plain integer, such as
   * `millis`. Only release 0.3.0 reads the forms of decimals, `text` and `unscaled`.
   */
  readonly encoding?: string
  /** What the records have shown of an inferred field or its elements, if the type does not say it. */
  readonly guess?: 'no-value' | 'no-members' | 'no-nanos' | 'drops-nanos' | undefined
}

export const mappingOf = (
  { fields }: Pick<TableDefinition, 'fields'>,
  wanted: readonly string[]
): FieldMapping | undefined =>
  fields?.find(({ path }) => path.length === wanted.length && path.every((name, index) => name === wanted[index]))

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
