import { bufferOf, EnvelopeReader, parseBytes, perSchema, RecordError, withExactNumbers } from '@gregor/data'
import { type Converter, tombstone } from '../converter.ts'
import { jsonWriters, printSchema, type WriteOptions, writeUntyped } from './write.ts'

export interface JsonOptions extends WriteOptions {
  readonly hasSchemas: boolean
  /**
   * Whether a null value is written as a tombstone even if it has a schema. Kafka's converter writes such a value as
   * JSON, so compaction does not delete the key.
   */
  readonly isNullTombstone?: boolean
  /** A fixed schema for all records. If it is set, records have no envelope (KIP-1054). */
  readonly schemaContent?: string | undefined
}

const NOT_AN_ENVELOPE =
  'The JSON converter expects an object with exactly the members "schema" and "payload", because schemas.enable is true. To read plain JSON, set schemas.enable to false.'

export function jsonConverter(options: JsonOptions): Converter {
  const writerOf = jsonWriters(options)
  const prefixOf = perSchema((schema) => Buffer.from(`{"schema":${printSchema(schema, writerOf)},"payload":`))
  const envelopes = new EnvelopeReader({ replacesNull: options.replacesNull })
  const fixed = options.schemaContent ? envelopes.compile(parseBytes(Buffer.from(options.schemaContent))) : undefined
  return {
    encode(_topic, schema, value) {
      if (value === null && (schema === null || options.isNullTombstone)) return null
      const payload = schema === null ? writeUntyped(value) : writerOf(schema)(value)
      if (!options.hasSchemas) return Buffer.from(payload)
      if (schema === null) return Buffer.from(`{"schema":null,"payload":${payload}}`)
      const prefix = prefixOf(schema)
      const bytes = Buffer.allocUnsafe(prefix.length + Buffer.byteLength(payload) + 1)
      bytes.set(prefix)
      bytes.write(payload, prefix.length)
      bytes[bytes.length - 1] = 0x7d
      return bytes
    },
    decode(_topic, data) {
      if (data === null) return tombstone
      const bytes = bufferOf(data)
      if (!options.hasSchemas) return bytes.length === 0 ? tombstone : { schema: null, value: parseBytes(bytes) }
      if (fixed !== undefined) return { schema: fixed.schema, value: fixed.read(withExactNumbers(parseBytes(bytes))) }
      const read = envelopes.read(bytes) ?? envelopes.readParsed(parseBytes(bytes))
      if (read === undefined) throw new RecordError(NOT_AN_ENVELOPE)
      return read
    }
  }
}
