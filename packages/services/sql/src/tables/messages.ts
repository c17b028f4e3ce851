import type { Schema } from '@gregor/data'
import type { PayloadCodec } from '@gregor/schemas/engine'
import type { ValueColumns } from './columns.ts'

/** Returns the messages at the top level of a Protobuf schema. */
export function messagesOf(codec: PayloadCodec): Schema[] {
  const messages: Schema[] = []
  for (let found = codec.schemaOf([0]); found.ok; found = codec.schemaOf([messages.length])) messages.push(found.value)
  return messages
}

/** Leaves out the messages that are only parts of other messages. */
export function withoutParts(messages: readonly Schema[]): Schema[] {
  const parts = new Set<string | undefined>()
  const seen = new Set<unknown>()
  function visit(schema: Schema, owner?: Schema): void {
    if (schema.type === 'array') visit(schema.items, owner)
    if (schema.type === 'map') visit(schema.values, owner)
    if (schema.type !== 'struct') return
    if (owner !== undefined && owner.name !== schema.name) parts.add(schema.name)
    if (seen.has(schema.fields)) return
    seen.add(schema.fields)
    for (const field of schema.fields) visit(field.schema, schema)
  }
  for (const message of messages) visit(message)
  return messages.filter(({ name }) => !parts.has(name))
}

/** Adds the columns of another message of the same topic. A name that is taken keeps its type. */
export function withMessage(table: ValueColumns, other: ValueColumns): ValueColumns {
  if (other.wholeValue !== undefined) return table
  if (table.wholeValue !== undefined) return other
  const taken = new Set(table.columns.map(({ name }) => name.toLowerCase()))
  const isNew = (name: string): boolean => !taken.has(name.toLowerCase())
  const fields = (other.fields ?? []).filter(({ path }) => isNew(path[0]!))
  return {
    ...table,
    columns: [...table.columns, ...other.columns.filter(({ name }) => isNew(name))],
    fields: [...(table.fields ?? []), ...fields.map((field) => ({ ...field, message: other.message }))]
  }
}
