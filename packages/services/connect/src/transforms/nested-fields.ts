import {
  fieldIndexes,
  fieldOf,
  isList,
  isMap,
  RecordError,
  type Schema,
  type TypedValue,
  type Value
} from '@gregor/data'

/**
 * Applies `change` to the field with this name. If there is no such field, the name is a path such as `user.email`, or
 * else stands for every nested field of that name. Returns undefined if nothing matches.
 */
export function changeField(data: TypedValue, name: string, change: (field: TypedValue) => Value): Value | undefined {
  const { schema, value } = data
  const own = fieldOf(schema, value, name)
  if (own) return withField(data, name, change(own))
  const head = name.slice(0, Math.max(0, name.indexOf('.')))
  const parent = head === '' ? undefined : fieldOf(schema, value, head)
  if (!parent) return changeChildren(data, (child) => changeField(child, name, change))
  if (typeof parent.value === 'string')
    throw new RecordError(`The field ${head} is a string, so ${name} cannot be reached. Name the whole field.`)
  const changed = changeField(parent, name.slice(head.length + 1), change)
  return changed === undefined ? undefined : withField(data, head, changed)
}

function withField({ schema, value }: TypedValue, name: string, field: Value): Value {
  if (isMap(value)) return new Map(value).set(name, field)
  return schema?.type === 'struct' && isList(value) ? value.with(fieldIndexes(schema).get(name)!, field) : value
}

export function childSchemaOf(schema: Schema | null, at: Value): Schema | null {
  if (schema?.type === 'struct') return schema.fields[at as number]!.schema
  return schema?.type === 'array' ? schema.items : schema?.type === 'map' ? schema.values : null
}

function changeChildren({ schema, value }: TypedValue, change: (child: TypedValue) => Value | undefined) {
  if (!isMap(value) && !isList(value)) return undefined
  let result: Map<Value, Value> | undefined
  for (const [at, child] of value.entries()) {
    if (typeof child !== 'object' || child === null) continue
    const changed = change({ schema: childSchemaOf(schema, at), value: child })
    if (changed !== undefined) (result ??= new Map<Value, Value>(value.entries())).set(at, changed)
  }
  return result && isList(value) ? [...result.values()] : result
}
