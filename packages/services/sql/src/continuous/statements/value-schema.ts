import type { ChildContext } from '@gregor/runtime/child'
import type { Column } from '../../engine/database.ts'
import { type Member, parseType, type SqlType } from '../../engine/types.ts'
import { askBroker } from '../calls.ts'
import type { QueryConfig, QueryOptions } from '../query-config.ts'
import { avroRowsOf } from '../run/avro-rows.ts'

/** Registers the schema of the values, if the format has one. With `isWidened`, only wider inputs have changed it. */
export async function registeredSchema(
  context: ChildContext,
  name: string,
  { format = 'json' }: QueryOptions,
  columns: readonly Column[],
  isWidened: boolean
): Promise<Pick<QueryConfig['output'], 'schemaId' | 'isAvro'>> {
  if (format === 'json') return {}
  const register = (schemaType: 'JSON' | 'AVRO', schema: string): Promise<number> =>
    askBroker(context, 'sql.registerSchema', { subject: `${name}-value`, schema, schemaType, isWidened })
  if (format === 'json_schema') return { schemaId: await register('JSON', valueSchemaOf(name, columns)) }
  return { schemaId: await register('AVRO', avroRowsOf(columns, name).schema), isAvro: true }
}

/** Returns the other schemas that a view's rows may have, if they stay as they are while it gets a new output. */
export function earlierSchemasOf(
  { kind, output: { schemaId, isAvro, columns, earlierSchemas = [] } }: QueryConfig,
  next: Pick<QueryConfig['output'], 'schemaId'>
): Pick<QueryConfig['output'], 'earlierSchemas'> {
  if (kind !== 'view' || schemaId === undefined) return {}
  const all = [...earlierSchemas, { schemaId, columns: isAvro ? columns : [] }]
  const others = all.filter((schema) => schema.schemaId !== next.schemaId)
  return others.length > 0 ? { earlierSchemas: others } : {}
}

/** Returns the JSON Schema of the values that a query writes. Every column may be null. */
function valueSchemaOf(name: string, columns: readonly Column[]): string {
  const properties = propertiesOf(columns.map(({ name, type }) => ({ name, type: parseType(type) })))
  const head = { $schema: 'http://json-schema.org/draft-07/schema#', title: name }
  // With `additionalProperties: false`, adding a column later is a compatible schema change.
  return JSON.stringify({ ...head, type: 'object', properties, additionalProperties: false })
}

const propertiesOf = (members: readonly Member[]): object =>
  Object.fromEntries(members.map(({ name, type }) => [name, schemaOf(type)]))

function schemaOf(type: SqlType): object {
  if (type.kind === 'list') return { type: ['array', 'null'], items: schemaOf(type.element) }
  if (type.kind === 'map') return { type: ['object', 'null'], additionalProperties: schemaOf(type.value) }
  if (type.kind === 'struct')
    return type.members[0]!.name === ''
      ? {}
      : { type: ['object', 'null'], properties: propertiesOf(type.members), additionalProperties: false }
  const { name } = type
  if (name === 'BOOLEAN') return { type: ['boolean', 'null'] }
  if (/^U?(?:(?:TINY|SMALL|BIG|HUGE)INT|INTEGER)$/.test(name)) return { type: ['integer', 'null'] }
  if (name.startsWith('DECIMAL')) return { type: ['number', 'null'] }
  if (name === 'DOUBLE' || name === 'FLOAT')
    return { oneOf: [{ type: ['number', 'null'] }, { enum: ['NaN', 'Infinity', '-Infinity'] }] }
  if (name.startsWith('TIMESTAMP')) return { type: ['string', 'null'], format: 'date-time' }
  return /^(?:VARCHAR|BLOB|UUID|DATE|TIME|INTERVAL|ENUM)/.test(name) ? { type: ['string', 'null'] } : {}
}
