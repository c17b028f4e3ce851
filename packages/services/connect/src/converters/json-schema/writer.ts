import { logicalTypes, type Schema } from '@gregor/data'
import { hasStringKeys } from '../avro/schema.ts'
import { type JsonWriter, jsonWriters } from '../json/write.ts'
import type { FormatOptions, FormatWriter } from '../registry/format.ts'

export function jsonSchemaWriter(schema: Schema, options: FormatOptions): FormatWriter {
  const writerOf = jsonWriters({ ...options, hasEntryObjects: true })
  const write = writerOf(schema)
  return {
    text: print(schema, options, writerOf),
    recordName: schema.name,
    write: (value) => ({ bytes: Buffer.from(write(value)) })
  }
}

/** Prints the JSON Schema that Confluent's JsonSchemaConverter registers. `index` is a field's position in its struct. */
function print(
  schema: Schema,
  options: FormatOptions,
  writerOf: (schema: Schema) => JsonWriter,
  index?: number
): string {
  const inner = (one: Schema, at?: number): string => print(one, options, writerOf, at)
  const objectOf = (fields: readonly { name: string; schema: Schema }[]): string =>
    `"type":"object","properties":{${fields.map((field, at) => `${JSON.stringify(field.name)}:${inner(field.schema, at)}`).join(',')}}`
  const members: string[] = []
  if (schema.type === 'struct') members.push(objectOf(schema.fields))
  else if (schema.type === 'array') members.push(`"type":"array","items":${inner(schema.items)}`)
  else if (schema.type !== 'map') members.push(`"type":"${jsonTypeOf(schema, options)}"`)
  else if (hasStringKeys(schema)) members.push(`"type":"object","additionalProperties":${inner(schema.values)}`)
  else {
    const entry = objectOf([
      { name: 'key', schema: schema.keys },
      { name: 'value', schema: schema.values }
    ])
    members.push(`"type":"array","items":{${entry}}`)
  }
  const annotations = {
    additionalProperties: schema.type === 'struct' && options.closesObjects ? false : undefined,
    title: schema.name,
    description: schema.doc,
    'connect.type': ['struct', 'array', 'string', 'boolean'].includes(schema.type) ? undefined : schema.type,
    'connect.version': schema.version,
    'connect.parameters': schema.parameters
  }
  members.push(JSON.stringify(annotations).slice(1, -1))
  if ((schema.default ?? null) !== null) members.push(`"default":${writerOf(schema)(schema.default!)}`)
  const own = members.filter((member) => member !== '').join(',')
  const position = index === undefined ? '' : `"connect.index":${index},`
  return schema.optional ? `{${position}"oneOf":[{"type":"null"},{${own}}]}` : `{${position}${own}}`
}

function jsonTypeOf({ type, name }: Schema, { hasNumericDecimals }: FormatOptions): string {
  if (type === 'bytes') return name === logicalTypes.decimal && hasNumericDecimals ? 'number' : 'string'
  return type.startsWith('int') ? 'integer' : type.startsWith('float') ? 'number' : type
}
