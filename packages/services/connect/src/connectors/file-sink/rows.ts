import { entryOf } from '@gregor/base'
import { perSchema, RecordError, type Schema, type StructSchema, type Value } from '@gregor/data'
import type { FormatSettings, Row } from '../../formats/write/index.ts'
import { tableRow } from '../../formats/write/table.ts'
import type { SinkRecord } from '../../kit/index.ts'
import { markedColumns } from '../../values/large-value-headers.ts'

const tombstoneSchema = perSchema((key): Schema => ({
  type: 'struct',
  optional: false,
  name: 'Tombstone',
  fields: [
    { name: 'key', schema: { ...key, optional: true } },
    { name: 'offset', schema: { type: 'int64', optional: false } }
  ]
}))

const columnNames: Schema = { type: 'array', optional: true, items: { type: 'string', optional: true } }
const extendedSchemas = perSchema(() => new Map<string, StructSchema>())

/**
 * A tombstone is written as its key and offset. Files have no headers, so one which says that some values are not the
 * row's own becomes a column.
 */
export function rowOf(record: SinkRecord, format: FormatSettings): Row {
  const { keySchema, key, valueSchema, value, origin } = record
  if (value === null && keySchema !== null) return { schema: tombstoneSchema(keySchema), value: [key, origin.offset] }
  if (value === null) return { schema: null, value: new Map(Object.entries({ key, offset: origin.offset })) }
  let row: Row = { schema: valueSchema, value }
  for (const [header, columns] of markedColumns(record)) {
    if (format.name === 'bytes')
      throw new RecordError(
        `The header ${header} says that the values of ${columns.join(', ')} are not those of the change, which ByteArrayFormat cannot show. Choose another format.`
      )
    row = withColumn(tableRow(row), header.replace('.', '_'), columns)
  }
  return row
}

function withColumn({ schema, value }: Row, name: string, cell: Value): Row {
  if (schema?.type !== 'struct') return { schema, value: new Map(value as Map<Value, Value>).set(name, cell) }
  const extend = () => ({ ...schema, fields: [...schema.fields, { name, schema: columnNames }] })
  return { schema: entryOf(extendedSchemas(schema), name, extend), value: [...(value as Value[]), cell] }
}
