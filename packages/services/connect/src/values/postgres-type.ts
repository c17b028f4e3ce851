import type { Schema } from '@gregor/data'

/**
 * The schema parameter with the name of a column's type in PostgreSQL, such as `inet` or `int4[]`. The Postgres source
 * sets it where the rest of the schema would lead a sink to a type that prints the values differently.
 */
const POSTGRES_TYPE = 'gregor.postgres.type'

export const postgresTypeOf = (schema: Schema | null): string | undefined => schema?.parameters?.[POSTGRES_TYPE]

export const withPostgresType = (schema: Schema, name: string): Schema => ({
  ...schema,
  parameters: { ...schema.parameters, [POSTGRES_TYPE]: name }
})

/** Returns the schema without the parameter, in an array's items too. */
export function withoutPostgresType(schema: Schema): Schema {
  if (schema.type === 'array') return { ...schema, items: withoutPostgresType(schema.items) }
  if (postgresTypeOf(schema) === undefined) return schema
  const { parameters: all, ...rest } = schema
  const { [POSTGRES_TYPE]: _, ...parameters } = all!
  return Object.keys(parameters).length > 0 ? { ...rest, parameters } : rest
}
