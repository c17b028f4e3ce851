import { entryOf, LruMap } from '@gregor/base'
import { RecordError, type Schema, type Value } from '@gregor/data'
import { postgresTypeOf } from '../../../values/postgres-type.ts'
import type { Settings } from '../config/settings.ts'

export interface RowField {
  readonly name: string
  readonly schema: Schema | null
}

/** The fields of a key or value. Equal lists are the same object, so that work can be cached by identity. */
export type Fields = readonly RowField[]

/** The fields that a record writes, with the primary key fields first. */
export interface Shape {
  readonly fields: Fields
  readonly keyCount: number
  /** For each field, its index in the concatenation of the record's key values and its row values. */
  readonly positions: readonly number[]
  readonly isEnvelope: boolean
  /** False for a delete that has only the key's fields. */
  readonly isRow: boolean
  /** The topic from which the records were read. */
  readonly topic: string
  /** The fields that the field lists leave out. */
  readonly omitted: readonly string[]
  /** Set for the change events of a table without a key, whose rows are identified by all their values. */
  readonly isKeyless: boolean
}

export const noFields: Fields = []
const CACHED_LISTS = 1000

/** Finds the fields of structs and of JSON objects. */
export class FieldLists {
  readonly #lists = new LruMap<Fields>(CACHED_LISTS)
  readonly #primitives = new WeakMap<object, Fields>()
  #last = noFields

  /** Returns undefined if the value is neither a struct nor an object. */
  of(schema: Schema | null, value: Value): Fields | undefined {
    if (schema !== null) return schema.type === 'struct' ? schema.fields : undefined
    if (!(value instanceof Map)) return undefined
    if (hasNames(value, this.#last)) return this.#last
    const names = [...value.keys()].map(String)
    const id = JSON.stringify(names)
    this.#last = this.#lists.get(id) ?? names.map((name) => ({ name, schema: null }))
    this.#lists.set(id, this.#last)
    return this.#last
  }

  /** Describes a key that is a single value. `name` must be the same in each call. */
  single(name: string, schema: Schema | null): Fields {
    return entryOf(this.#primitives, schema ?? noFields, () => [{ name, schema }])
  }
}

function hasNames(object: ReadonlyMap<Value, Value>, fields: Fields): boolean {
  if (object.size !== fields.length) return false
  let index = 0
  for (const name of object.keys()) if (name !== fields[index++]!.name) return false
  return true
}

/** Only the row's schema names the type of a key column in the source, because the key's bytes must not change. */
function withColumnType(field: RowField, row: Fields): RowField {
  const own = row.find(({ name, schema }) => name === field.name && schema?.type === field.schema?.type)
  return own !== undefined && postgresTypeOf(own.schema) !== undefined ? own : field
}

/** Selects the key fields and applies the field filters. */
export function shapeOf(
  settings: Settings,
  topic: string,
  [key, value]: readonly [Fields, Fields],
  kind: Pick<Shape, 'topic' | 'isEnvelope' | 'isKeyless'>
): Shape {
  const { keyFields, included, excluded } = settings
  const keyMode = kind.isKeyless ? 'none' : settings.keyMode
  const all = [...key, ...value]
  const candidates = keyMode === 'record_value' ? value : key
  const isNamed = keyFields.length > 0 && keyMode !== 'none'
  const keyNames = isNamed ? keyFields : candidates.map(({ name }) => name)
  const part = keyMode === 'record_value' ? 'value' : 'key'
  if (keyNames.length === 0 && keyMode !== 'none') throw new RecordError(`The record's ${part} has no fields.`)
  const positions = keyNames.map((name) => {
    const position = candidates.findIndex((field) => field.name === name)
    if (position < 0) throw new RecordError(`The record's ${part} lacks the primary key field ${name}.`)
    return position
  })
  const isIn = (list: readonly string[], name: string): boolean =>
    list.includes(name) || list.includes(`${topic}:${name}`)
  // An include-list entry for another topic does not restrict the fields of this topic.
  const isRestricted = included.some((entry) => !entry.includes(':') || entry.startsWith(`${topic}:`))
  const omitted: string[] = []
  for (const [index, { name }] of value.entries()) {
    const isWanted = (!isRestricted || isIn(included, name)) && !isIn(excluded, name)
    if (keyNames.includes(name)) continue
    if (isWanted) positions.push(key.length + index)
    else omitted.push(name)
  }
  if (positions.length === 0) throw new RecordError('The record has no fields to write.')
  return {
    fields: positions.map((position) =>
      position < key.length ? withColumnType(all[position]!, value) : all[position]!
    ),
    keyCount: keyNames.length,
    positions,
    omitted,
    isRow: value !== noFields,
    ...kind
  }
}
