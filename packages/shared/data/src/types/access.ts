import { entryOf } from '@gregor/base'
import type { Schema, StructSchema, TypedValue, Value } from './schema.ts'

export const isList = (value: Value): value is readonly Value[] => Array.isArray(value)
export const isMap = (value: Value): value is ReadonlyMap<Value, Value> => value instanceof Map

/** Returns a view of the same memory. */
export const bufferOf = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)

/** Caches the result of `compile` for as long as the schema is in use. */
export function perSchema<Compiled, Key extends Schema = Schema>(
  compile: (schema: Key) => Compiled
): (schema: Key) => Compiled {
  const cache = new WeakMap<Key, Compiled>()
  return (schema) => entryOf(cache, schema, () => compile(schema))
}

export const fieldIndexes = perSchema(
  ({ fields }: StructSchema): ReadonlyMap<string, number> => new Map(fields.map(({ name }, index) => [name, index]))
)

/** Returns a field of a struct or an entry of a map, or undefined if there is none. Defaults are not applied. */
export function fieldOf(schema: Schema | null, value: Value, name: string): TypedValue | undefined {
  if (isMap(value)) {
    const entry = value.get(name)
    return entry === undefined ? undefined : { schema: schema?.type === 'map' ? schema.values : null, value: entry }
  }
  if (schema?.type !== 'struct' || !isList(value)) return undefined
  const index = fieldIndexes(schema).get(name)
  return index === undefined ? undefined : { schema: schema.fields[index]!.schema, value: value[index] ?? null }
}
