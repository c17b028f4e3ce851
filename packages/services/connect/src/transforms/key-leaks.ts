import { isDeepStrictEqual } from 'node:util'
import { isList, isMap, JsonNumber, type TypedValue, type Value } from '@gregor/data'
import { childSchemaOf } from './nested-fields.ts'

/** A shorter value, such as a small number, may equal the key by chance. */
const DISTINCTIVE_LENGTH = 8

const comparable = (value: Value) =>
  value instanceof JsonNumber ? value.text : typeof value === 'object' ? value : String(value)

/** Returns the name of every field that holds the value. That name is null for the data as a whole. */
function holders({ schema, value }: TypedValue, wanted: Value, name: Value = null): Value[] {
  if (isDeepStrictEqual(comparable(value), comparable(wanted))) return [name]
  if (!isMap(value) && !isList(value)) return []
  return [...value.entries()].flatMap(([at, child]) => {
    const own = schema?.type === 'struct' ? schema.fields[at as number]!.name : isMap(value) ? at : name
    return holders({ schema: childSchemaOf(schema, at), value: child }, wanted, own)
  })
}

/**
 * Whether the key shows the value that was hidden in the field `path`. An equal value is not enough: the key must have
 * it under the field's name, be made from that field (`keyFields`), or have a long value that is nowhere in `rest`.
 */
export function keyShows(
  key: TypedValue,
  keyFields: readonly string[],
  [path, hidden]: readonly [string, Value],
  rest: TypedValue
): boolean {
  const names = holders(key, hidden).flatMap((name) => (name === null ? ['', ...keyFields] : [name]))
  if (names.length === 0) return false
  if (names.some((name) => typeof name === 'string' && `.${path}`.endsWith(`.${name}`))) return true
  const text = comparable(hidden)
  return typeof text === 'string' && text.length >= DISTINCTIVE_LENGTH && holders(rest, hidden).length === 0
}
