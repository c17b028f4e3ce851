import { JsonNumber } from '@gregor/schemas'
import { RecordError, type Schema, type StructSchema, type Value } from '../../kit/index.ts'
import { perSchema } from '../../values/index.ts'
import type { Row, Rows } from './format.ts'
import { fromSchemaless, Inference } from './inference.ts'
import { leafOf } from './leaves.ts'
import { isGroup, mergeSchemas, projection } from './merge-schemas.ts'

/** Rows that have been converted to one schema. */
export interface Table {
  readonly schema: StructSchema
  readonly chunks: AsyncIterable<readonly (readonly Value[])[]>
}

/** The name of the only column if the values are not structs or objects. */
const VALUE = 'value'

const wrapped = perSchema((schema): Schema =>
  isGroup(schema) ? schema : { type: 'struct', optional: false, fields: [{ name: VALUE, schema }] }
)

/** Turns a value into a struct or an object, whose fields will be the columns. */
export function tableRow(row: Row): Row {
  const { schema, value } = row
  if (schema === null) return value instanceof Map ? row : { schema, value: new Map([[VALUE, value]]) }
  return wrapped(schema) === schema ? row : { schema: wrapped(schema), value: [value] }
}

/** Like `tableRow`, and throws a RecordError if a typed column cannot store one of the values. */
export function typedRow(row: Row): Row {
  if (row.schema !== null) checkOf(row.schema)(row.value)
  return tableRow(row)
}

const checkOf = perSchema((schema) => compileCheck(schema, VALUE, schema.optional))

function compileCheck(schema: Schema, name: string, optional = schema.optional): (value: Value) => void {
  const check = compilePresentCheck(schema, name)
  return (value) => {
    if (value !== null) check?.(value)
    else if (!optional) throw new RecordError(`The field ${name} has a null where its column does not allow one.`)
  }
}

function compilePresentCheck(schema: Schema, name: string): ((value: Value) => unknown) | undefined {
  if (isGroup(schema)) {
    const fields = schema.fields.map((field) => compileCheck(field.schema, field.name))
    return (value) => fields.forEach((check, index) => check((value as Value[])[index] ?? null))
  }
  if (schema.type === 'array') {
    const check = compileCheck(schema.items, name)
    return (value) => (value as Value[]).forEach((item) => check(item))
  }
  if (schema.type !== 'map') return leafOf(schema)!.convert
  const [checkKey, checkItem] = [compileCheck(schema.keys, name, false), compileCheck(schema.values, name)]
  return (value) => {
    for (const [key, item] of value as Map<Value, Value>) {
      checkKey(key)
      checkItem(item)
    }
  }
}

/** Takes rows from `tableRow`, and converts them to the newest of their schemas, widened to hold all of them. */
export async function tableOf(rows: Rows): Promise<Table> {
  const schemas = rows.schemas.filter((it) => it !== null).toSorted((a, b) => (a.version ?? 0) - (b.version ?? 0))
  let hasColumns = true
  if (rows.schemas.includes(null)) {
    const inference = new Inference()
    for await (const chunk of rows.chunks()) for (const row of chunk) if (row.schema === null) inference.add(row.value)
    const inferred = inference.schema
    hasColumns = inferred.type === 'struct'
    schemas.unshift(wrapped(inferred))
  }
  const schema = schemas.reduce(mergeSchemas) as StructSchema
  const schemaless = fromSchemaless(schema)
  const projectionOf = perSchema((from) => projection(from, schema))
  const convert = (row: Row): Value => {
    if (row.schema !== null) return projectionOf(row.schema)(row.value)
    return schemaless(hasColumns ? row.value : new Map([[VALUE, row.value]]))
  }
  async function* chunks(): Table['chunks'] {
    for await (const chunk of rows.chunks()) yield chunk.map(convert) as Value[][]
  }
  return { schema, chunks: chunks() }
}

/** Estimates the number of bytes that a value takes without compression. */
export function sizeOf(value: Value): number {
  if (value === null) return 1
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length + 1
  if (typeof value !== 'object') return 8
  if (value instanceof JsonNumber) return value.text.length + 1
  let size = 1
  if (Array.isArray(value)) for (const item of value as readonly Value[]) size += sizeOf(item)
  else for (const [key, item] of value as ReadonlyMap<Value, Value>) size += sizeOf(key) + sizeOf(item)
  return size
}
