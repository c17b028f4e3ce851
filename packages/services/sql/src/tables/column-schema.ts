import { anySchema, type Field, perSchema, type Schema, type Value } from '@gregor/data'
import type { SqlType } from '../engine/types.ts'
import { nanoTimes, timeLogicalOf } from './decode/times.ts'
import { type FieldMapping, mappingOf, type TableDefinition } from './table.ts'

/** The value of a field that the record's schema lacks. */
export const absent: Value = []

/** Types that are not listed here, such as UUID, INTERVAL and ENUM, are printed as strings. */
const scalars: readonly (readonly [RegExp, Schema])[] = [
  [/^BOOLEAN$/, { type: 'boolean', optional: true }],
  [/^(?:U?TINYINT|U?SMALLINT|INTEGER)$/, { type: 'int32', optional: true }],
  [/^(?:UINTEGER|BIGINT)$/, { type: 'int64', optional: true }],
  [/^UBIGINT$/, { type: 'int64', optional: true, logical: { kind: 'uint64' } }],
  [/^HUGEINT$/, { type: 'int64', optional: true, logical: { kind: 'int128' } }],
  [/^FLOAT$/, { type: 'float32', optional: true }],
  [/^DOUBLE$/, { type: 'float64', optional: true }],
  [/^TIME_NS$/, { type: 'int64', optional: true, logical: nanoTimes.time }],
  [/^TIMESTAMP(?:TZ)?_NS$/, { type: 'int64', optional: true, logical: nanoTimes.timestamp }],
  [/^BLOB$/, { type: 'bytes', optional: true }],
  [/^(?:JSON|UHUGEINT|BIGNUM|VARIANT|"?NULL"?)$|^UNION\(/, anySchema]
]

/**
 * Describes a column in the shared model, so that records can be resolved against it. Decimals and times are the
 * integers that DuckDB stores. Each schema's `doc` names the type for error messages.
 */
export function schemaOfColumn(
  type: SqlType,
  table: Pick<TableDefinition, 'fields' | 'schemas' | 'isDeclared'> = {},
  path: readonly string[] = []
): Schema {
  const optional = true
  if (type.kind === 'scalar') return { ...scalarSchema(type.name, table, mappingOf(table, path)), doc: type.name }
  if (type.kind === 'list')
    return { type: 'array', optional, items: schemaOfColumn(type.element, table, path), doc: 'an array' }
  if (type.kind === 'map') {
    const values = schemaOfColumn(type.value, table, path)
    return { type: 'map', optional, keys: { type: 'string', optional }, values, doc: 'an object' }
  }
  if (type.members[0]?.name === '') return anySchema
  const fields = type.members.map((member): Field => {
    const own = [...path, member.name]
    const { names: [name = member.name, ...aliases] = [], number, default: json } = mappingOf(table, own) ?? {}
    const schema = schemaOfColumn(member.type, table, own)
    return {
      name,
      aliases,
      ...(table.isDeclared && { ignoresCase: true }),
      schema,
      ...(number !== undefined && { number }),
      default: json === undefined ? null : absent
    }
  })
  // A continuous query decodes only the columns that it reads, but the mappings cover all of them.
  const numbers = (table.fields ?? []).flatMap(({ path: own, number }) =>
    own.length === path.length + 1 && path.every((name, at) => own[at] === name) ? (number ?? []) : []
  )
  return { type: 'struct', optional, fields, numbers, doc: 'an object' }
}

function scalarSchema(name: string, { schemas }: Pick<TableDefinition, 'schemas'>, mapping?: FieldMapping): Schema {
  const integer = { type: 'int64', optional: true } as const
  const [precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(name)?.slice(1).map(Number) ?? []
  if (scale !== undefined) {
    const read = (value: Value) => ({ unscaled: value as bigint, scale })
    return { ...integer, logical: { kind: 'decimal', precision, scale, read, write: ({ unscaled }) => unscaled } }
  }
  const kind = /^(?:DATE$|TIME$|TIMESTAMP(?!.*_NS))/.exec(name)?.[0].toLowerCase() as
    | 'date'
    | 'time'
    | 'timestamp'
    | undefined
  if (kind !== undefined) return { ...integer, logical: timeLogicalOf(kind, mapping?.encoding, schemas === 'connect') }
  return scalars.find(([pattern]) => pattern.test(name))?.[1] ?? { type: 'string', optional: true }
}

/** Describes a JSON record that carries its Kafka Connect schema. The two members are the columns of its table. */
export const withSchemaMember = perSchema((payload): Schema => ({
  type: 'struct',
  optional: false,
  ...(payload.name !== undefined && { name: payload.name }),
  fields: [
    { name: 'schema', schema: anySchema },
    { name: 'payload', schema: payload }
  ]
}))

/** A declared table describes the payload of such a record, unless it has a column for it. */
export const isPayloadRow = ({ isDeclared, columns }: TableDefinition): boolean =>
  isDeclared === true && !columns.some(({ name }) => name === 'payload')
