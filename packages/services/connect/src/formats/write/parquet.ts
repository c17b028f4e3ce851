import { gzipSync } from 'node:zlib'
import { ByteWriter, ParquetWriter, type SchemaElement } from 'hyparquet-writer'
import { decimalTypeOf, isGroup, isTime, logicalOf, type Schema, unitOf, type Value } from '@gregor/data'
import { storageOf } from './columns.ts'
import type { Compression, FileFormat } from './format.ts'
import { isUnknown } from './known-columns.ts'
import { sizeOf, tableOf, typedRow } from './table.ts'

/** A row group is built in memory, where it takes many times its encoded size. */
const GROUP_BYTES = 3 * 1024 * 1024
/** The library keeps several arrays with an entry for each value of a column, even if the value is null. */
const CELL_BYTES = 8

const codecs = { none: 'UNCOMPRESSED', gzip: 'GZIP', snappy: 'SNAPPY' } as const
const units = { millis: 'MILLIS', micros: 'MICROS', nanos: 'NANOS' } as const
/** The other integers are stored as INT32. */
const physicalTypes: Partial<Record<Schema['type'], SchemaElement['type']>> = {
  boolean: 'BOOLEAN',
  int64: 'INT64',
  float32: 'FLOAT',
  float64: 'DOUBLE',
  bytes: 'BYTE_ARRAY'
}

export const parquetFormat = (compression: Compression): FileFormat => ({
  prepare: typedRow,
  async *encode(rows) {
    const { schema, chunks } = await tableOf(rows)
    const columns = schema.fields.map((field) => ({ name: field.name, ...columnOf(field.name, field.schema) }))
    const output = new ByteWriter()
    const writer = new ParquetWriter({
      writer: output,
      schema: [{ name: 'record', num_children: columns.length }, ...columns.flatMap(({ elements }) => elements)],
      codec: codecs[compression],
      compressors: { GZIP: (bytes) => gzipSync(bytes) }
    })
    const take = (): Uint8Array => {
      const bytes = output.getBytes().slice()
      output.index = 0
      return bytes
    }
    let group: (readonly Value[])[] = []
    let groupBytes = 0
    const writeGroup = (): Uint8Array => {
      const columnData = columns.map(({ name, convert }, at) => ({ name, data: group.map((row) => convert(row[at]!)) }))
      // The writer is synchronous because its output is in memory.
      void writer.write({ columnData, rowGroupSize: group.length })
      group = []
      groupBytes = 0
      return take()
    }
    for await (const chunk of chunks) {
      for (const row of chunk) {
        group.push(row)
        groupBytes += sizeOf(row) + row.length * CELL_BYTES
        if (groupBytes >= GROUP_BYTES) yield writeGroup()
      }
    }
    if (group.length > 0) yield writeGroup()
    void writer.finish()
    yield take()
  }
})

interface Column {
  /** The column and its descendants, in depth-first order. */
  readonly elements: SchemaElement[]
  readonly convert: (value: Value) => unknown
}

function columnOf(name: string, schema: Schema, optional = schema.optional): Column {
  const { elements, convert } = presentColumnOf({ name, repetition_type: optional ? 'OPTIONAL' : 'REQUIRED' }, schema)
  return { elements, convert: (value) => (value === null ? null : convert(value)) }
}

function presentColumnOf(head: SchemaElement, schema: Schema): Column {
  if (isGroup(schema)) {
    const fields = schema.fields.map((field) => ({ name: field.name, ...columnOf(field.name, field.schema) }))
    return {
      elements: [{ ...head, num_children: fields.length }, ...fields.flatMap(({ elements }) => elements)],
      convert: (value) => Object.fromEntries(fields.map((it, at) => [it.name, it.convert((value as Value[])[at]!)]))
    }
  }
  if (schema.type === 'array') {
    const item = columnOf('element', schema.items)
    const list: SchemaElement = { name: 'list', repetition_type: 'REPEATED', num_children: 1 }
    return {
      elements: [{ ...head, converted_type: 'LIST', num_children: 1 }, list, ...item.elements],
      convert: (value) => (value as Value[]).map(item.convert)
    }
  }
  if (schema.type === 'map') {
    const [key, item] = [columnOf('key', schema.keys, false), columnOf('value', schema.values)]
    const pairs: SchemaElement = { name: 'key_value', repetition_type: 'REPEATED', num_children: 2 }
    return {
      elements: [{ ...head, converted_type: 'MAP', num_children: 1 }, pairs, ...key.elements, ...item.elements],
      convert: (value) =>
        [...(value as Map<Value, Value>)].map(([k, v]) => ({ key: key.convert(k), value: item.convert(v) }))
    }
  }
  const { stored, convert } = storageOf(schema)
  const element = { ...head, ...typeOf(stored) }
  if (element.type === 'INT64') return { elements: [element], convert: (value) => BigInt(convert(value) as number) }
  return { elements: [element], convert: element.type === 'FLOAT' ? (value) => Math.fround(value as number) : convert }
}

function typeOf(stored: Schema): Omit<SchemaElement, 'name'> {
  const logical = logicalOf(stored)
  if (logical?.kind === 'decimal') {
    const { precision, scale } = decimalTypeOf(logical)!
    const storage =
      precision <= 18 ? { type: 'INT64' as const } : { type: 'FIXED_LEN_BYTE_ARRAY' as const, type_length: 16 }
    return { ...storage, converted_type: 'DECIMAL', precision, scale }
  }
  if (isUnknown(stored)) return { type: 'INT32', logical_type: { type: 'NULL' } }
  if (stored.type === 'string') return { type: 'BYTE_ARRAY', converted_type: 'UTF8' }
  if (!isTime(logical)) return { type: physicalTypes[stored.type] ?? 'INT32' }
  if (logical.kind === 'date') return { type: 'INT32', converted_type: 'DATE' }
  const unit = units[unitOf(logical)]
  const type = logical.kind === 'timestamp' ? 'TIMESTAMP' : 'TIME'
  return {
    type: type === 'TIME' && unit === 'MILLIS' ? 'INT32' : 'INT64',
    logical_type: { type, isAdjustedToUTC: type === 'TIMESTAMP' && logical.isInstant, unit },
    // The format requires the legacy annotation too, even for local times. Older readers otherwise see plain integers.
    ...(unit !== 'NANOS' && { converted_type: `${type}_${unit}` as const })
  }
}
