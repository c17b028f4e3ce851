import { pipeline } from 'node:stream'
import { createGzip } from 'node:zlib'
import { avroFormat } from './avro.ts'
import { csvFormat } from './csv.ts'
import type { FileFormat, FormatSettings } from './format.ts'
import { bytesFormat, jsonFormat } from './lines.ts'
import { parquetFormat } from './parquet.ts'

export type * from './format.ts'
export { sizeOf } from './table.ts'

export function openFormat(settings: FormatSettings): FileFormat {
  switch (settings.name) {
    case 'avro':
      return avroFormat(settings.compression)
    case 'parquet':
      return parquetFormat(settings.compression)
    case 'bytes':
      return compressed(bytesFormat(settings.separator), settings)
    case 'csv':
      return compressed(csvFormat(settings), settings)
    case 'json':
      return compressed(jsonFormat(settings.logicalTypes), settings)
  }
}

function compressed(format: FileFormat, { compression }: FormatSettings): FileFormat {
  if (compression === 'none') return format
  // The pipeline destroys the last stream with any error, so the reader of that stream sees it.
  return { ...format, encode: (rows) => pipeline(format.encode(rows), createGzip(), () => {}) }
}
