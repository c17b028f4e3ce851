import {
  Inference,
  isGroup,
  JsonNumber,
  mergeSchemas,
  perSchema,
  RecordError,
  type Schema,
  type StructSchema,
  type Value
} from '@gregor/data'
import { fromSchemaless, projection, storageOf } from './columns.ts'
import type { Row, Rows } from './format.ts'
import { padded, widened } from './known-columns.ts'
import { placed } from './shapes.ts'

/** Rows that have been converted to one schema. They can be read more than once. */
export interface Table {
  readonly schema: StructSchema
  readonly chunks: AsyncIterable<readonly (readonly Value[])[]>
}

/** The name of the only column if the values are not structs or objects. */
const VALUE = 'value'
/** Chunks are limited by cells, because even a small row becomes large if the table has many columns. */
const CHUNK_CELLS = 50_000
/**
 * A Parquet writer keeps metadata in memory for each column of each row group, and the number of row groups grows with
 * the number of cells. This constant caps the cell count times the column count. The cap allows about 30,000 metadata
 * entries.
 */
const SPARSE_COST_MAX = 1e10

const text: Schema = { type: 'string', optional: true }

const wrapped = perSchema((schema): Schema =>
  isGroup(schema) ? schema : { type: 'struct', optional: false, fields: [{ name: VALUE, schema }] }
)

/** Turns a value into a struct or an object, whose fields will be the columns. */
export function tableRow(row: Row): Row {
  const { schema, value } = row
  if (schema === null) return value instanceof Map ? row : { schema, value: new Map([[VALUE, value]]) }
  return wrapped(schema) === schema ? row : { schema: wrapped(schema), value: [value] }
}

/** Like `tableRow`, but also throws a RecordError if a typed column cannot store one of the values. */
export function typedRow(row: Row): Row {
  if (row.schema !== null) checkOf(row.schema)(row.value)
  return tableRow(row)
}

const checkOf = perSchema((schema) => compileCheck(schema, VALUE, schema.optional))

function compileCheck(schema: Schema, name: string, optional = schema.optional): (value: Value) => void {
  const check = compilePresentCheck(schema, name)
  return (value) => {
    if (value !== null) check(value)
    else if (!optional) throw new RecordError(`The field ${name} contains a null, which its column does not allow.`)
  }
}

function compilePresentCheck(schema: Schema, name: string): (value: Value) => unknown {
  if (isGroup(schema)) {
    const fields = schema.fields.map((field) => compileCheck(field.schema, field.name))
    return (value) => fields.forEach((check, index) => check((value as Value[])[index] ?? null))
  }
  if (schema.type === 'array') {
    const check = compileCheck(schema.items, name)
    return (value) => (value as Value[]).forEach((item) => check(item))
  }
  if (schema.type !== 'map') return storageOf(schema, name).convert
  const [checkKey, checkItem] = [compileCheck(schema.keys, name, false), compileCheck(schema.values, name)]
  return (value) => {
    for (const [key, item] of value as Map<Value, Value>) {
      checkKey(key)
      checkItem(item)
    }
  }
}

/**
 * Takes rows from `tableRow`, and converts them to a single schema. That schema is the newest of the rows' schemas,
 * widened to fit every row. `isTyped` is false for a format that stores no types, so that they need not suit other files.
 */
export async function tableOf(rows: Rows, isTyped = true): Promise<Table> {
  const schemas = rows.schemas.filter((it) => it !== null).toSorted((a, b) => (a.version ?? 0) - (b.version ?? 0))
  let { known } = rows
  let hasColumns = true
  if (rows.schemas.includes(null)) {
    const { inference, isTooSparse } = await infer(rows)
    const own = inference.schema(isTyped ? known : undefined, isTyped)
    if (isTooSparse(padded(own, known))) known = undefined
    const inferred = isTooSparse(own) ? text : own
    hasColumns = inferred.type === 'struct'
    schemas.unshift(wrapped(inferred))
  }
  let shapes: Schema | undefined = rows.known
  const place = (own: Schema): Schema => (isTyped ? placed(own, shapes) : own)
  for (const own of schemas) shapes = widened(shapes, place(own))
  const merged = schemas.map(place).reduce((older, newer) => mergeSchemas(older, newer, text))
  const schema = padded(merged, known) as StructSchema
  rows.onColumns?.(schema)
  const projectionOf = perSchema((from) => projection(place(from), schema))
  // Schemaless values are found by name, so they need a step through their own schema if a field has been renamed.
  const via = rows.schemas.includes(null) && place(schemas[0]!) !== schemas[0] ? schemas[0] : undefined
  const schemaless = fromSchemaless(via ?? schema)
  const convert = (row: Row): Value => {
    if (row.schema !== null) return projectionOf(row.schema)(row.value)
    const value = schemaless(hasColumns ? row.value : new Map([[VALUE, row.value]]))
    return via ? projectionOf(via)(value) : value
  }
  async function* chunks(): AsyncGenerator<Value[][]> {
    const step = Math.ceil(CHUNK_CELLS / columnCount(schema))
    for await (const chunk of rows.chunks())
      for (let at = 0; at < chunk.length; at += step) yield chunk.slice(at, at + step).map(convert) as Value[][]
  }
  return { schema, chunks: { [Symbol.asyncIterator]: chunks } }
}

export function columnCount(schema: Schema): number {
  if (schema.type === 'array') return columnCount(schema.items)
  return isGroup(schema) ? schema.fields.reduce((sum, field) => sum + columnCount(field.schema), 0) : 1
}

/** `isTooSparse` says whether the objects have too few of a schema's keys to be stored in its columns. */
async function infer(rows: Rows): Promise<{ inference: Inference; isTooSparse: (schema: Schema) => boolean }> {
  const inference = new Inference()
  let [count, bytes] = [0, 0]
  for await (const chunk of rows.chunks()) {
    for (const { schema, value } of chunk) {
      if (schema !== null) continue
      inference.add(value)
      count++
      bytes += sizeOf(value)
    }
  }
  const isTooSparse = (schema: Schema): boolean => {
    const columns = columnCount(schema)
    return count * columns > bytes && count * columns ** 2 > SPARSE_COST_MAX
  }
  return { inference, isTooSparse }
}

/** Estimates the number of bytes that a value takes without compression. */
export function sizeOf(value: Value): number {
  if (value === null) return 4
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length + 1
  if (typeof value !== 'object') return 8
  if (value instanceof JsonNumber) return value.text.length + 1
  let size = 1
  if (Array.isArray(value)) for (const item of value as readonly Value[]) size += sizeOf(item)
  else for (const [key, item] of value as ReadonlyMap<Value, Value>) size += sizeOf(key) + sizeOf(item)
  return size
}
