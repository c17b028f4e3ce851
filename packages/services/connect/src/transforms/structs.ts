import {
  type Field,
  isList,
  isMap,
  perSchema,
  RecordError,
  type Schema,
  type StructSchema,
  type TypedValue,
  type Value
} from '@gregor/data'

export type Row = readonly Value[]

export const valueAt = (row: Row, index: number, { schema }: Field, replacesNull: boolean): Value =>
  row[index] ?? (replacesNull ? (schema.default ?? null) : null)

export const withDefaults = ({ fields }: StructSchema, row: Row, replacesNull: boolean): Value[] =>
  fields.map((field, index) => valueAt(row, index, field, replacesNull))

/** Kafka's transforms keep these parts of a schema when they change its fields. */
export const basicsOf = ({ name, version, doc, parameters }: Schema): Omit<Schema, 'type' | 'optional'> => ({
  ...(name !== undefined && { name }),
  ...(version !== undefined && { version }),
  ...(doc !== undefined && { doc }),
  ...(parameters !== undefined && { parameters })
})

export function structOf(fields: readonly Field[], original?: Schema): StructSchema {
  const names = new Set<string>()
  for (const { name } of fields) {
    if (names.has(name)) throw new RecordError(`The result would have two fields named ${name}.`)
    names.add(name)
  }
  return { type: 'struct', optional: false, ...(original && basicsOf(original)), fields }
}

export function notAnObject(): never {
  throw new RecordError('The data must be a struct or a JSON object. Check the converter and the earlier transforms.')
}

/**
 * Combines a transform's implementation for schemaless maps with the one for structs. `compile` runs once for each
 * schema.
 */
export function onFields<Extra = void>(
  ofMap: (map: ReadonlyMap<Value, Value>, extra: Extra) => Value,
  compile: (schema: StructSchema) => { schema: Schema; apply: (row: Row, extra: Extra) => Value }
): (data: TypedValue, extra: Extra) => TypedValue {
  const compiledFor = perSchema(compile)
  return ({ schema, value }, extra) => {
    if (schema === null && isMap(value)) return { schema, value: ofMap(value, extra) }
    if (schema?.type !== 'struct' || !isList(value)) return notAnObject()
    const compiled = compiledFor(schema)
    return { schema: compiled.schema, value: compiled.apply(value, extra) }
  }
}
