import { isSameJson, type Json } from '@gregor/data'
import { type AvroType, nameOf } from './model.ts'

/** Compares two definitions as Java's `Schema.equals` does, which ignores `doc` and `aliases`. */
export const isSameType = (a: AvroType, b: AvroType): boolean => isSameJson(contentOf(a), contentOf(b))

/** Nested named types are represented by their names, because their own definitions are compared separately. */
function contentOf(type: AvroType): Json {
  const nested = (inner: AvroType): Json => ('name' in inner ? inner.name : contentOf(inner))
  if (type.kind === 'union') return type.branches.map(nested)
  const head = [type.kind, nameOf(type), type.properties]
  if (type.kind === 'enum') return [...head, type.symbols]
  if (type.kind === 'fixed') return [...head, String(type.size)]
  if (type.kind !== 'record') return 'element' in type ? [...head, nested(type.element)] : head
  return [
    ...head,
    type.fields.map((field) => [
      field.name,
      nested(field.type),
      field.default === undefined ? [] : [field.default],
      field.order,
      field.properties
    ])
  ]
}
