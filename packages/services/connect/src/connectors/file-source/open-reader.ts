import { parseColumnTypes } from '../../formats/read/csv-types.ts'
import type { FileReader } from '../../formats/read/reader.ts'
import type { Config } from '../../kit/index.ts'

/** Loads only the code of the configured format. */
export async function openReader(config: Config): Promise<FileReader> {
  const format = config.string('format')
  const blockBytesMax = config.number('block.max.bytes')
  if (format === 'avro') return (await import('../../formats/read/avro.ts')).avroReader(blockBytesMax)
  if (format === 'parquet') return (await import('../../formats/read/parquet/reader.ts')).parquetReader(blockBytesMax)
  const text = {
    encoding: config.optional('file.encoding') || undefined,
    lineBytesMax: config.number('line.max.bytes')
  }
  if (format === 'jsonl') return (await import('../../formats/read/json-lines.ts')).jsonLinesReader(text)
  const types = parseColumnTypes(config.list('csv.column.types'))
  if (!types.ok) throw new Error(`csv.column.types has the malformed item ${types.error}.`)
  const optional = (key: string): string | undefined => config.optional(key) || undefined
  const columns = config.list('csv.columns')
  const options = {
    ...text,
    separator: optional('csv.separator')?.replace(/^(?:tab|\\t)$/i, '\t'),
    headerLine: Number(optional('csv.header.line')) || undefined,
    columns: columns.length > 0 ? columns : undefined,
    decimalMark: optional('csv.decimal.mark') as 'point' | 'comma' | undefined,
    dateOrder: optional('csv.date.order') as 'dmy' | 'mdy' | undefined
  }
  return (await import('../../formats/read/csv.ts')).csvReader(options, types.value)
}
