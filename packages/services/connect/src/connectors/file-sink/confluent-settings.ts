import { asError } from '@gregor/base'
import type { Compression, FormatSettings } from '../../formats/write/format.ts'
import type { Config, Problem } from '../../kit/index.ts'
import { confluentKeys } from './confluent-keys.ts'
import { AGE_MS, byDay, byHour, checkTimeZone, FILE_BYTES_MAX, unusedKeys } from './keys.ts'
import { timePattern } from './local-time.ts'
import { checkS3 } from './s3-keys.ts'
import { extensionOf, type Partitioner, type SinkSettings } from './settings.ts'

const shortName = (config: Config, key: string): string => config.optional(key)?.split('.').at(-1) ?? ''
const positive = (config: Config, key: string): number => (config.number(key) > 0 ? config.number(key) : Infinity)

function formatOf(config: Config): FormatSettings {
  const compression = config.string('s3.compression.type') as Compression
  switch (shortName(config, 'format.class')) {
    case 'AvroFormat':
      return {
        name: 'avro',
        compression: config.string('avro.codec').replace('null', 'none').replace('deflate', 'gzip') as Compression
      }
    case 'ParquetFormat':
      return { name: 'parquet', compression: config.string('parquet.codec') as Compression }
    case 'JsonFormat':
      return {
        name: 'json',
        compression,
        logicalTypes: config.string('json.decimal.format') === 'NUMERIC' ? 'decimals' : 'none'
      }
    default:
      // The separator is not trimmed.
      return { name: 'bytes', compression, separator: config.given.get('format.bytearray.separator') ?? '\n' }
  }
}

function partitionerOf(config: Config): Partitioner {
  switch (shortName(config, 'partitioner.class')) {
    case 'FieldPartitioner':
      return { by: 'fields', fields: config.list('partition.field.name') }
    case 'TimeBasedPartitioner':
      return {
        by: 'time',
        pattern: config.optional('path.format') ?? '',
        durationMs: config.number('partition.duration.ms')
      }
    case 'DailyPartitioner':
      return byDay
    case 'HourlyPartitioner':
      return byHour
    default:
      return { by: 'partition' }
  }
}

export function confluentSettings(config: Config): SinkSettings {
  const format = formatOf(config)
  const partitioner = partitionerOf(config)
  const extractor = config.string('timestamp.extractor')
  const time =
    extractor === 'RecordField'
      ? { field: config.string('timestamp.field') }
      : extractor === 'Record'
        ? 'record'
        : 'clock'
  const [spanMs, scheduleMs] = [positive(config, 'rotate.interval.ms'), positive(config, 'rotate.schedule.interval.ms')]
  const quietMs = scheduleMs === Infinity ? Math.max(AGE_MS, config.number('rotate.interval.ms')) : Infinity
  return {
    format,
    partitioner,
    time,
    timeZone: config.optional('timezone') || 'UTC',
    naming: {
      delimiter: config.string('file.delim'),
      offsetDigits: config.number('filename.offset.zero.pad.width'),
      extension: extensionOf(format, format.name === 'bytes' ? config.string('format.bytearray.extension') : undefined)
    },
    tombstones: config.string('behavior.on.null.values') as SinkSettings['tombstones'],
    separatesSchemas: config.string('schema.compatibility') === 'NONE',
    limits: {
      fileBytes: FILE_BYTES_MAX,
      records: config.number('flush.size'),
      ageMs: time === 'clock' ? Math.min(spanMs, quietMs) : quietMs,
      spanMs,
      scheduleMs,
      spoolBytes: config.number('spool.max.bytes')
    }
  }
}

/**
 * Keys that apply only to certain classes. With another class they cause just a warning, because Confluent's connector
 * ignores them and existing configs often contain them.
 */
const keysOfClasses: readonly (readonly [selector: string, classes: readonly string[], keys: readonly string[]])[] = [
  ['format.class', ['AvroFormat'], ['avro.codec']],
  ['format.class', ['ParquetFormat'], ['parquet.codec']],
  ['format.class', ['JsonFormat'], ['json.decimal.format']],
  ['format.class', ['ByteArrayFormat'], ['format.bytearray.extension', 'format.bytearray.separator']],
  ['format.class', ['JsonFormat', 'ByteArrayFormat'], ['s3.compression.type']],
  ['partitioner.class', ['FieldPartitioner'], ['partition.field.name']],
  ['partitioner.class', ['TimeBasedPartitioner'], ['path.format', 'partition.duration.ms']],
  ['timestamp.extractor', ['RecordField'], ['timestamp.field']]
]

export function checkConfluent(config: Config): Problem[] {
  const problems = [...checkS3(config), ...checkTimeZone(config)]
  const demand = (isMet: boolean, key: string, rule: string): void => {
    if (!isMet) problems.push({ key, message: `${key} ${rule}` })
  }
  const partitioner = partitionerOf(config)
  if (partitioner.by === 'fields')
    demand(partitioner.fields.length > 0, 'partition.field.name', 'is required for FieldPartitioner.')
  if (partitioner.by === 'time') {
    demand(partitioner.durationMs > 0, 'partition.duration.ms', 'must be positive for TimeBasedPartitioner.')
    demand(/[^/]/.test(partitioner.pattern), 'path.format', 'is required for TimeBasedPartitioner.')
    try {
      timePattern(partitioner.pattern)
    } catch (error) {
      demand(false, 'path.format', `is not valid: ${asError(error).message}`)
    }
  }
  if (partitioner.by === 'time' || config.number('rotate.schedule.interval.ms') > 0) {
    demand(
      Boolean(config.optional('timezone')),
      'timezone',
      'is required for time-based directories and for rotate.schedule.interval.ms.'
    )
  }
  // A digit in the delimiter could give two files the same name.
  demand(
    /^[^\d/\\\p{C}]{1,10}$/u.test(config.string('file.delim')),
    'file.delim',
    'must have 1 to 10 characters, without digits or slashes.'
  )
  demand(
    /^[^/\\\p{C}]{0,30}$/u.test(config.string('format.bytearray.extension')),
    'format.bytearray.extension',
    'must have at most 30 characters, without slashes.'
  )
  for (const [selector, classes, names] of keysOfClasses) {
    if (classes.includes(shortName(config, selector))) continue
    const unused = unusedKeys(config, confluentKeys, names, classes.join(' or '))
    problems.push(...unused.map((problem): Problem => ({ ...problem, isWarning: true })))
  }
  return problems
}
