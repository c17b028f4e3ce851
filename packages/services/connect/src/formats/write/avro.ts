import { createHash } from 'node:crypto'
import { crc32, deflateRawSync } from 'node:zlib'
import { escapedName, isGroup, type Schema } from '@gregor/data'
import { avroTypeOf, AvroWriter } from '@gregor/schemas'
import { snappyCompress } from 'hyparquet-writer/src/snappy.js'
import { storageOf } from './columns.ts'
import type { Compression, FileFormat } from './format.ts'
import { tableOf, typedRow } from './table.ts'

const BLOCK_BYTES = 256 * 1024

const codecs: Readonly<Record<Compression, { name: string; compress: (block: Uint8Array) => Uint8Array }>> = {
  none: { name: 'null', compress: (block) => block },
  gzip: { name: 'deflate', compress: (block) => deflateRawSync(block) },
  snappy: {
    name: 'snappy',
    compress(block) {
      const checksum = Buffer.alloc(4)
      checksum.writeUInt32BE(crc32(block))
      return Buffer.concat([snappyCompress(block), checksum])
    }
  }
}

/** A column's name must not depend on the other columns, or it could mean different ones in two files. */
function withValidNames(schema: Schema): Schema {
  if (schema.type === 'array') return { ...schema, items: withValidNames(schema.items) }
  if (schema.type === 'map')
    return { ...schema, keys: withValidNames(schema.keys), values: withValidNames(schema.values) }
  if (!isGroup(schema)) return schema
  const fields = schema.fields.map((field) => ({ name: escapedName(field.name), schema: withValidNames(field.schema) }))
  return { ...schema, fields }
}

/** Writes an object container file, as the Avro specification defines it. */
export const avroFormat = (compression: Compression): FileFormat => ({
  prepare: typedRow,
  async *encode(rows) {
    const { schema, chunks } = await tableOf(rows)
    const { json, write } = avroTypeOf(withValidNames({ ...schema, optional: false }), storageOf)
    const codec = codecs[compression]
    const schemaText = JSON.stringify(json)
    // The sync marker is usually random. Deriving it from the schema gives an identical file when the same rows are
    // encoded again.
    const marker = createHash('sha256').update(schemaText).digest().subarray(0, 16)

    const header = new AvroWriter()
    header.fixed(Buffer.from('Obj\u0001'))
    header.long(2)
    for (const text of ['avro.schema', schemaText, 'avro.codec', codec.name]) header.bytes(Buffer.from(text))
    header.long(0)
    header.fixed(marker)
    yield header.finish()

    const data = new AvroWriter()
    let count = 0
    const takeBlock = (): Uint8Array => {
      const block = new AvroWriter()
      block.long(count)
      block.bytes(codec.compress(data.finish()))
      block.fixed(marker)
      data.length = count = 0
      return block.finish()
    }
    for await (const chunk of chunks) {
      for (const row of chunk) {
        write(data, row)
        count++
        if (data.length >= BLOCK_BYTES) yield takeBlock()
      }
    }
    if (count > 0) yield takeBlock()
  }
})
