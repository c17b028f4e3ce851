import { debeziumTypes, type PrimitiveType, RecordError, type Schema, type Value } from '@gregor/data'

/** How the values of one PostgreSQL type appear in records. */
export interface ColumnType {
  readonly schema: Schema
  /** Converts PostgreSQL's text form. Throws a RecordError if the schema cannot represent the value. */
  readonly parse: (text: string) => Value
  /** What Debezium writes for a NOT NULL column that PostgreSQL did not send, as in the old row of a delete. */
  readonly zero: Value
}

/**
 * `exact` changes Debezium's form of a type where that form cannot hold every value. `checked` keeps the form and
 * rejects such values. `lossy` changes the values as Debezium does, and applies only if the config asks for it.
 */
export type Fidelity = 'exact' | 'checked' | 'lossy'

/** A value that its type's schema cannot hold. With `schema.style=gregor`, it is written as PostgreSQL's text. */
export class UnfitValue extends RecordError {}

export function unfit(what: string): never {
  throw new UnfitValue(`Debezium's form cannot hold ${what}. Set schema.style to gregor.`)
}

export function lossy(what: string): never {
  throw new RecordError(
    `Debezium's form cannot hold ${what}. Set schema.style to gregor for an exact form, or to debezium to accept the loss.`
  )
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
