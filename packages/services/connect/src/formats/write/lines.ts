import { logicalTypes, perSchema, RecordError, type Schema } from '@gregor/data'
import { plainJson } from '../../values/plain-json.ts'
import type { FileFormat } from './format.ts'

export function jsonFormat(readable: 'all' | 'decimals' | 'none'): FileFormat {
  const written = perSchema((schema) => (readable === 'all' ? schema : physical(schema, readable === 'decimals')))
  return {
    prepare: ({ schema, value }) => ({ schema: null, value: plainJson(schema && written(schema), value) }),
    async *encode(rows) {
      for await (const chunk of rows.chunks())
        yield Buffer.from(chunk.map(({ value }) => `${value as string}\n`).join(''))
    }
  }
}

/** Removes the names of logical types, so that the JSON matches the output of Kafka Connect's JsonConverter. */
function physical(schema: Schema, keepsDecimals: boolean): Schema {
  const inner = (child: Schema): Schema => physical(child, keepsDecimals)
  const { optional } = schema
  switch (schema.type) {
    case 'struct':
      return { type: 'struct', optional, fields: schema.fields.map((it) => ({ ...it, schema: inner(it.schema) })) }
    case 'array':
      return { type: 'array', optional, items: inner(schema.items) }
    case 'map':
      return { type: 'map', optional, keys: inner(schema.keys), values: inner(schema.values) }
    default:
      return keepsDecimals && schema.name === logicalTypes.decimal ? schema : { type: schema.type, optional }
  }
}

export function bytesFormat(separator: string): FileFormat {
  const end = Buffer.from(separator)
  return {
    prepare({ value }) {
      if (value instanceof Uint8Array) return { schema: null, value }
      throw new RecordError('ByteArrayFormat writes only bytes. Set value.converter to ByteArrayConverter.')
    },
    async *encode(rows) {
      for await (const chunk of rows.chunks())
        yield Buffer.concat(chunk.flatMap(({ value }) => [value as Uint8Array, end]))
    }
  }
}
