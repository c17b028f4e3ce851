import { escapedName, type Field, RecordError, type Schema } from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'
import type { FormatOptions, FormatReader } from './format.ts'

const ESCAPE = /_X([\dA-F]{4})_/g

/**
 * Returns a name that Avro and Protobuf accept. `order date` becomes `order_X0020_date`, from which a sink gets the
 * original back.
 */
export function validName(name: string, { scrubsNames }: FormatOptions): string {
  if (name === '') throw new RecordError("The converter's format does not allow an empty name.")
  // Confluent's converters URL-encode the name first, as for a form field.
  const encoded = scrubsNames ? new URLSearchParams({ n: name }).toString().slice(2) : undefined
  const scrubbed = encoded?.replace(/^(?=\d)/, 'x').replaceAll(/\W/g, '_')
  return escapedName(scrubbed ?? name)
}

export function validFieldNames(fields: readonly Pick<Field, 'name'>[], options: FormatOptions): string[] {
  const originals = new Map<string, string>()
  return fields.map(({ name }) => {
    const valid = validName(name, options)
    const other = originals.get(valid)
    if (other !== undefined)
      throw new RecordError(
        `The fields "${other}" and "${name}" would both be named ${valid}. Set the converter's scrub.invalid.names to false.`
      )
    originals.set(valid, name)
    return valid
  })
}

/** `text` is the registered schema. JSON Schema allows any name, so its names are never escaped. */
export function withOriginalNames({ type, text }: SchemaSource, read: FormatReader): FormatReader {
  if (type === 'JSON' || text.search(ESCAPE) < 0) return read
  const restore = nameRestorer()
  return (payload) => {
    const { schema, value } = read(payload)
    return { schema: schema && restore(schema), value }
  }
}

/** Returns a function that gives the fields of a schema their original names. The schema may be recursive. */
function nameRestorer(): (schema: Schema) => Schema {
  const restored = new WeakMap<Schema, Schema>()
  const original = (name: string): string =>
    name.replaceAll(ESCAPE, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
  return function restore(schema): Schema {
    const known = restored.get(schema)
    if (known !== undefined) return known
    const copy = { ...schema }
    restored.set(schema, copy)
    if (copy.type === 'array') copy.items = restore(copy.items)
    else if (copy.type === 'map') copy.values = restore(copy.values)
    else if (copy.type === 'struct')
      copy.fields = copy.fields.map((field) => ({
        ...field,
        name: original(field.name),
        schema: restore(field.schema)
      }))
    return copy
  }
}
