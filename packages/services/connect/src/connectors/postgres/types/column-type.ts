import { debeziumTypes, type PrimitiveType, type Schema, type Value } from '@gregor/data'

/** How the values of one PostgreSQL type appear in records. */
export interface ColumnType {
  readonly schema: Schema
  /** Converts PostgreSQL's text form. Throws a RecordError if the schema cannot represent the value. */
  readonly parse: (text: string) => Value
  /** The value for a NOT NULL column that PostgreSQL did not send, for example in the old row of a delete. */
  readonly zero: Value
}

export const plain = (type: PrimitiveType): Schema => ({ type, optional: false })
export const named = (type: PrimitiveType, name: string): Schema => ({ type, optional: false, name, version: 1 })
export const optional = (schema: Schema): Schema => ({ ...schema, optional: true })

export const fieldsOf = (schemas: Readonly<Record<string, Schema>>) =>
  Object.entries(schemas).map(([name, schema]) => ({ name, schema }))

export const enumSchema = (labels: readonly string[]): Schema => ({
  ...named('string', debeziumTypes.enum),
  parameters: { allowed: labels.join(',') }
})
