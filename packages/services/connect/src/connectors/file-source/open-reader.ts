import { parseColumnTypes } from '../../formats/read/csv/column-types.ts'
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
  const [separator, headerLine, columns] = [
    config.optional('csv.separator'),
    config.optional('csv.header.line'),
    config.list('csv.columns')
  ]
  return (await import('../../formats/read/csv/reader.ts')).csvReader({
    ...text,
    types: types.value,
    decimalMark: (config.optional('csv.decimal.mark') || undefined) as 'point' | 'comma' | undefined,
    dateOrder: (config.optional('csv.date.order') || undefined) as 'dmy' | 'mdy' | undefined,
    ...(separator && { separator: separator.replace(/^(?:tab|\\t)$/i, '\t') }),
    ...(headerLine && { headerLine: Number(headerLine) }),
    ...(columns.length > 0 && { columns })
  })
}
