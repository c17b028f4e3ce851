import {
  fieldIndexes,
  isMap,
  perSchema,
  RecordError,
  type StructSchema,
  type TypedValue,
  type Value
} from '@gregor/data'
import type { Config } from '../kit/index.ts'
import { isChangeEvent } from './change-events.ts'
import { type Definition, replaceNullKey, type Transform } from './definition.ts'
import type { PartTransform } from './key-or-value.ts'
import { notAnObject, onFields, type Row, structOf, valueAt } from './structs.ts'

/** A step of a path is either enclosed in backticks, or contains no dot (KIP-821). */
const STEP = /`(.*?)(?<!\\)`(?=\.|$)|(?!`)[^.]*/sy

function pathOf(config: Config): string[] | undefined {
  const text = config.string('field')
  if (config.string('field.syntax.version') === 'V1') return [text]
  const steps: string[] = []
  for (let at = 0; at <= text.length; at = STEP.lastIndex + 1) {
    STEP.lastIndex = at
    const match = STEP.exec(text)
    if (match === null) return undefined
    steps.push(match[1]?.replaceAll('\\`.', '`.') ?? match[0])
  }
  return steps
}

function indexOf(schema: StructSchema, name: string): number {
  const index = fieldIndexes(schema).get(name)
  return index ?? missing(name)
}

function missing(name: string): never {
  throw new RecordError(
    `The data has no field named ${name}. For a column of a change event, apply ExtractNewRecordState first.`
  )
}

/** Kafka reads a missing member as null, which would turn every change event into a tombstone or a null key. */
function memberOf(map: ReadonlyMap<Value, Value>, name: string): Value {
  return map.get(name) ?? (!map.has(name) && isChangeEvent({ schema: null, value: map }) ? missing(name) : null)
}

export function extract({ schema, value }: TypedValue, name: string, replacesNull: boolean): TypedValue {
  if (schema === null)
    return { schema, value: value === null ? null : isMap(value) ? memberOf(value, name) : notAnObject() }
  if (schema.type !== 'struct') return notAnObject()
  const index = indexOf(schema, name)
  const field = schema.fields[index]!
  return { schema: field.schema, value: value === null ? null : valueAt(value as Row, index, field, replacesNull) }
}

export const extractField: PartTransform = {
  className: 'org.apache.kafka.connect.transforms.ExtractField',
  keys: [
    { name: 'field', type: 'STRING', isRequired: true, doc: 'The field that replaces the whole key or value.' },
    {
      name: 'field.syntax.version',
      type: 'STRING',
      default: 'V1',
      choices: ['V1', 'V2'],
      doc: 'With `V2`, dots separate the names of nested fields, and backticks enclose a name that contains a dot.'
    },
    replaceNullKey
  ],
  check: (config) =>
    pathOf(config) ? [] : [{ key: 'field', message: 'The path has a backtick that is never closed.' }],
  open(config) {
    const path = pathOf(config)!
    const replacesNull = config.boolean(replaceNullKey.name)
    return (data) =>
      path.reduce((parent, name, at) => extract(parent, name, replacesNull || at < path.length - 1), data)
  }
}

export const hoistField: PartTransform = {
  className: 'org.apache.kafka.connect.transforms.HoistField',
  keys: [{ name: 'field', type: 'STRING', isRequired: true, doc: 'The name of the only field of the new struct.' }],
  open(config) {
    const name = config.string('field')
    const wrap = perSchema((schema) => structOf([{ name, schema }]))
    return ({ schema, value }) =>
      schema === null ? { schema, value: new Map([[name, value]]) } : { schema: wrap(schema), value: [value] }
  }
}

export const valueToKey: Definition<Transform> = {
  className: 'org.apache.kafka.connect.transforms.ValueToKey',
  keys: [
    { name: 'fields', type: 'LIST', isRequired: true, doc: 'The fields of the value that form the new key.' },
    replaceNullKey
  ],
  open(config) {
    const names = [...new Set(config.list('fields'))]
    const replacesNull = config.boolean(replaceNullKey.name)
    const keyOf = onFields(
      (map) => new Map(names.map((name) => [name, memberOf(map, name)])),
      (schema) => {
        const indexes = names.map((name) => indexOf(schema, name))
        return {
          schema: structOf(indexes.map((index) => schema.fields[index]!)),
          apply: (row) => indexes.map((index) => valueAt(row, index, schema.fields[index]!, replacesNull))
        }
      }
    )
    return (record) => {
      const { schema, value } = keyOf({ schema: record.valueSchema, value: record.value })
      return { ...record, keySchema: schema, key: value }
    }
  }
}
