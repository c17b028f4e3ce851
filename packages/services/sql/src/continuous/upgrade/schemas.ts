import { logicalOf, type Schema } from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'
import { messagesOf } from '../../tables/messages.ts'

/** Returns the types that a record with this schema can have. */
export async function typesIn(source: SchemaSource, dialect?: 'bare'): Promise<Schema[]> {
  const codec = (await import('@gregor/schemas/engine')).compileCodec(source, { dialect })
  if (!codec.ok) return []
  if (source.type === 'PROTOBUF') return messagesOf(codec.value)
  const only = codec.value.schemaOf()
  return only.ok ? [only.value] : []
}

/** Release 0.3.0 printed records without the logical types that only Kafka Connect knows, as the dialect `bare` does. */
export async function printsDifferently(source: SchemaSource): Promise<boolean> {
  if (source.type === 'JSON') return false
  const [earlier, today] = [await typesIn(source, 'bare'), await typesIn(source)]
  const seen = new Set<unknown>()
  function differs(a: Schema, b: Schema): boolean {
    if (a.type !== b.type || logicalOf(a)?.kind !== logicalOf(b)?.kind) return true
    if (a.type === 'array' && b.type === 'array') return differs(a.items, b.items)
    if (a.type === 'map' && b.type === 'map') return differs(a.values, b.values)
    if (a.type !== 'struct' || b.type !== 'struct' || seen.has(a.fields)) return false
    seen.add(a.fields)
    return a.fields.some((field, index) => {
      const other = b.fields[index]
      if (other?.name !== field.name) return true
      const isOmitted = field.schema.type === 'struct' && Boolean(field.omitsNull) !== Boolean(other.omitsNull)
      return isOmitted || differs(field.schema, other.schema)
    })
  }
  return earlier.some((type, index) => today[index] === undefined || differs(type, today[index]))
}
