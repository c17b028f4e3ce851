import { isGroup, type Schema, unknownType } from '@gregor/data'
import { isUnknown } from './known-columns.ts'

/**
 * Readers convert between scalar types, but not between a scalar, a list, a map and a struct. A field whose shape
 * differs from that of its column in `known` is therefore renamed, such as `tags` to `tags__scalar`. Fields keep their
 * positions, so the result describes the same values. Returns `schema` itself if nothing changes.
 */
export function placed(schema: Schema, known: Schema | undefined): Schema {
  if (schema.type === 'array' && known?.type === 'array') {
    const items = placed(schema.items, known.items)
    return items === schema.items ? schema : { ...schema, items }
  }
  if (schema.type === 'map' && known?.type === 'map') {
    const [keys, values] = [placed(schema.keys, known.keys), placed(schema.values, known.values)]
    return keys === schema.keys && values === schema.values ? schema : { ...schema, keys, values }
  }
  if (known === undefined || !isGroup(schema) || !isGroup(known)) return schema
  const columns = new Map(known.fields.map((field) => [field.name, field.schema]))
  const fields = [...schema.fields]
  for (const [at, field] of schema.fields.entries()) {
    let { name, schema: own } = field
    if (!fits(own, columns.get(name))) {
      do name += `__${shapeOf(own)}`
      while (!fits(own, columns.get(name)) || fields.some((other) => other.name === name))
      // A row has its value in one of the two columns. The other must be null, and not the field's default.
      own = { ...own, optional: true, default: null }
      fields.push({ name: field.name, schema: unknownType })
    }
    fields[at] = { name, schema: placed(own, columns.get(name)) }
  }
  return fields.every((it, at) => it.schema === schema.fields[at]?.schema) ? schema : { ...schema, fields }
}

function fits(schema: Schema, column: Schema | undefined): boolean {
  if (column === undefined || isUnknown(column) || isUnknown(schema)) return true
  if (schema.type === 'array' && column.type === 'array') return fits(schema.items, column.items)
  if (schema.type === 'map' && column.type === 'map')
    return fits(schema.keys, column.keys) && fits(schema.values, column.values)
  return shapeOf(schema) === shapeOf(column)
}

function shapeOf(schema: Schema): string {
  if (schema.type === 'array') return `list_of_${shapeOf(schema.items)}`.replace('_of_scalar', '')
  if (schema.type === 'map') return `map_of_${shapeOf(schema.values)}`.replace('_of_scalar', '')
  return isGroup(schema) ? 'struct' : 'scalar'
}
