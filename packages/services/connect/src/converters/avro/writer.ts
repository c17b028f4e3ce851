import { fits, Mismatch, type Schema, type Value, valueForNull, wrongType } from '@gregor/data'
import { AvroWriter } from '@gregor/schemas'
import type { FormatOptions, FormatWriter } from '../registry/format.ts'
import { AvroSchemaPrinter, isNullFirst } from './schema.ts'

type Write = (output: AvroWriter, value: Value) => void

export function avroWriter(schema: Schema, options: FormatOptions): FormatWriter {
  const write = compile(schema, options)
  const output = new AvroWriter()
  return {
    text: new AvroSchemaPrinter(options).print(schema),
    recordName: schema.type === 'struct' ? new AvroSchemaPrinter(options).fullName(schema.name) : undefined,
    write(value) {
      // If the schema is just "bytes", serializers write the value without a length prefix.
      if (schema.type === 'bytes' && !schema.optional && value instanceof Uint8Array) return { bytes: value }
      output.length = 0
      write(output, value)
      return { bytes: output.finish() }
    }
  }
}

function compile(schema: Schema, options: FormatOptions): Write {
  const write = compileRequired(schema, options)
  const isValid = fits[schema.type]
  const nullBranch = isNullFirst(schema) ? 0 : 1
  return (output, value) => {
    const present = value ?? valueForNull(schema, options.replacesNull || !schema.optional)
    if (schema.optional) output.long(present === null ? nullBranch : 1 - nullBranch)
    if (present !== null) write(output, isValid(present) ? present : wrongType(schema))
  }
}

function compileRequired(schema: Schema, options: FormatOptions): Write {
  switch (schema.type) {
    case 'boolean':
      return (output, value) => output.long(value ? -1 : 0)
    case 'float32':
      return (output, value) => output.float(value as number)
    case 'float64':
      return (output, value) => output.double(value as number)
    case 'string':
      return (output, value) => output.bytes(Buffer.from(value as string))
    case 'bytes':
      return (output, value) => output.bytes(value as Uint8Array)
    case 'array': {
      const write = compile(schema.items, options)
      return (output, value) => {
        const items = value as Value[]
        if (items.length > 0) output.long(items.length)
        for (const item of items) write(output, item)
        output.long(0)
      }
    }
    case 'map': {
      // A map and an array of entries have the same encoding.
      const writeKey = compile(schema.keys, options)
      const write = compile(schema.values, options)
      return (output, value) => {
        const map = value as Map<Value, Value>
        if (map.size > 0) output.long(map.size)
        for (const [key, item] of map) {
          writeKey(output, key)
          write(output, item)
        }
        output.long(0)
      }
    }
    case 'struct': {
      const writers = schema.fields.map((field) => compile(field.schema, options))
      return (output, value) => {
        let index = 0
        try {
          for (; index < writers.length; index++) writers[index]!(output, (value as Value[])[index] ?? null)
        } catch (error) {
          throw Mismatch.inField(error, schema.fields[index]!.name)
        }
      }
    }
    default:
      return (output, value) => output.long(value as number | bigint)
  }
}
