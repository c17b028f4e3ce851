import type { KafkaRecord } from '@gregor/protocol'
import { ByteWriter, type ColumnSource, ParquetWriter, type SchemaElement } from 'hyparquet-writer'

const schema: SchemaElement[] = [
  { name: 'record', num_children: 6 },
  { name: 'partition', type: 'INT32', repetition_type: 'REQUIRED' },
  { name: 'offset', type: 'INT64', repetition_type: 'REQUIRED' },
  { name: 'timestamp', type: 'INT64', converted_type: 'TIMESTAMP_MILLIS', repetition_type: 'OPTIONAL' },
  { name: 'key', type: 'BYTE_ARRAY', repetition_type: 'OPTIONAL' },
  { name: 'value', type: 'BYTE_ARRAY', repetition_type: 'OPTIONAL' },
  // Headers are a list rather than a map, because a record can have several headers with the same key.
  { name: 'headers', converted_type: 'LIST', repetition_type: 'REQUIRED', num_children: 1 },
  { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
  { name: 'element', repetition_type: 'REQUIRED', num_children: 2 },
  { name: 'key', type: 'BYTE_ARRAY', converted_type: 'UTF8', repetition_type: 'REQUIRED' },
  { name: 'value', type: 'BYTE_ARRAY', repetition_type: 'OPTIONAL' }
]

/** Min/max statistics are useless for opaque bytes, and building a dictionary for them is slow. */
const opaque = { statistics: false, encoding: 'PLAIN' } as const

/** Encodes one Parquet file incrementally. Each call overwrites the buffer returned by the previous call. */
export class ParquetEncoder {
  readonly #output = new ByteWriter()
  readonly #writer = new ParquetWriter({ writer: this.#output, schema })

  rowGroup(partition: number, records: readonly KafkaRecord[]): Uint8Array {
    const columnData: ColumnSource[] = [
      { name: 'partition', data: records.map(() => partition) },
      { name: 'offset', data: records.map(({ offset }) => BigInt(offset)), encoding: 'DELTA_BINARY_PACKED' },
      { name: 'timestamp', data: records.map(({ timestamp }) => (timestamp < 0 ? null : BigInt(timestamp))) },
      { name: 'key', data: records.map(({ key }) => key), ...opaque },
      { name: 'value', data: records.map(({ value }) => value), ...opaque },
      { name: 'headers', data: records.map(({ headers }) => headers), ...opaque }
    ]
    // Both calls are synchronous because the output is in memory.
    void this.#writer.write({ columnData, rowGroupSize: records.length })
    return this.#take()
  }

  footer(): Uint8Array {
    void this.#writer.finish()
    return this.#take()
  }

  #take(): Uint8Array {
    const bytes = this.#output.getBytes()
    this.#output.index = 0
    return bytes
  }
}
