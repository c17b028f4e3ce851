import { isTime, logicalOf, type Schema, type TypedValue, type Value } from '@gregor/data'

/** The fields, by `fieldId`, whose timestamps have more digits than microseconds. */
export type NanoFields = ReadonlySet<string>

/** `names` are the names of the fields that lead to a field. Lists, maps and unions add none. */
export const fieldId = (names: readonly string[]): string => JSON.stringify(names)

/** Whether the schema has a timestamp that is text. The schema does not say how many digits such text has. */
export function hasTextTimes(schema: Schema, seen = new Set<unknown>()): boolean {
  if (schema.type === 'array') return hasTextTimes(schema.items, seen)
  if (schema.type === 'map') return hasTextTimes(schema.values, seen)
  if (schema.type !== 'struct') return schema.type === 'string' && logicalOf(schema)?.kind === 'timestamp'
  if (seen.has(schema.fields)) return false
  seen.add(schema.fields)
  return schema.fields.some((field) => hasTextTimes(field.schema, seen))
}

export function nanoFieldsOf(values: readonly TypedValue[]): NanoFields {
  const found = new Set<string>()
  function visit(schema: Schema, value: Value, names: readonly string[]): void {
    if (value === null) return
    const logical = logicalOf(schema)
    if (isTime(logical)) {
      const count = logical.kind === 'timestamp' && logical.nanos === 1n ? logical.read(value) : undefined
      if (count !== undefined && BigInt(count) % 1000n !== 0n) found.add(fieldId(names))
    } else if (schema.type === 'array') for (const item of value as Value[]) visit(schema.items, item, names)
    else if (schema.type === 'map')
      for (const item of (value as Map<Value, Value>).values()) visit(schema.values, item, names)
    else if (schema.type === 'struct')
      for (const [index, field] of schema.fields.entries())
        visit(field.schema, (value as Value[])[index] ?? null, schema.isUnion ? names : [...names, field.name])
  }
  for (const { schema, value } of values) if (schema !== null) visit(schema, value, [])
  return found
}
