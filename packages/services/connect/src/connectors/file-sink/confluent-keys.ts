import { asError } from '@gregor/base'
import type { Compression, FormatSettings } from '../../formats/write/format.ts'
import type { Config, ConfigKey, Problem } from '../../kit/index.ts'
import { AGE_MS, byDay, byHour, checkTimeZone, FILE_BYTES_MAX, spoolKey, unusedKeys } from './keys.ts'
import { timePattern } from './local-time.ts'
import { checkS3, s3Keys } from './s3-keys.ts'
import { extensionOf, type Partitioner, type SinkSettings } from './settings.ts'

const formats = ['avro.AvroFormat', 'bytearray.ByteArrayFormat', 'json.JsonFormat', 'parquet.ParquetFormat'].map(
  (name) => `io.confluent.connect.s3.format.${name}`
)
const partitioners = ['Default', 'Field', 'TimeBased', 'Daily', 'Hourly'].map(
  (name) => `io.confluent.connect.storage.partitioner.${name}Partitioner`
)
const storage = 'io.confluent.connect.s3.storage.S3Storage'

/** Keys of features that are not implemented. Only the value that turns the feature off is accepted. */
const fixed = Object.entries({
  'store.kafka.keys': 'false',
  'store.kafka.headers': 'false',
  's3.object.tagging': 'false',
  'enable.conditional.writes': 'true',
  'directory.delim': '/'
}).map(([name, value]): ConfigKey => ({
  name,
  type: 'STRING',
  group: 'Format',
  default: value,
  choices: [value],
  doc: 'Only the default is supported.'
}))

export const confluentKeys: readonly ConfigKey[] = [
  ...s3Keys({ 's3.region': 'us-west-2', 's3.path.style.access.enabled': 'true' }),
  {
    name: 'storage.class',
    type: 'CLASS',
    group: 'Bucket',
    default: storage,
    choices: [storage],
    doc: 'The kind of store.'
  },
  {
    name: 'format.class',
    type: 'CLASS',
    group: 'Format',
    isRequired: true,
    choices: formats,
    doc: 'The format of the objects.'
  },
  {
    name: 's3.compression.type',
    type: 'STRING',
    group: 'Format',
    default: 'none',
    choices: ['none', 'gzip'],
    doc: 'The compression for JsonFormat and ByteArrayFormat.'
  },
  {
    name: 'avro.codec',
    type: 'STRING',
    group: 'Format',
    default: 'null',
    choices: ['null', 'deflate', 'snappy'],
    doc: 'The compression for AvroFormat.'
  },
  {
    name: 'parquet.codec',
    type: 'STRING',
    group: 'Format',
    default: 'snappy',
    choices: ['none', 'gzip', 'snappy'],
    doc: 'The compression for ParquetFormat.'
  },
  {
    name: 'json.decimal.format',
    type: 'STRING',
    group: 'Format',
    default: 'BASE64',
    choices: ['BASE64', 'NUMERIC'],
    doc: 'How JsonFormat writes decimals.'
  },
  {
    name: 'format.bytearray.extension',
    type: 'STRING',
    group: 'Format',
    default: '.bin',
    doc: 'The extension for ByteArrayFormat.'
  },
  {
    name: 'format.bytearray.separator',
    type: 'STRING',
    group: 'Format',
    doc: 'The text after each record in ByteArrayFormat. The default is a line feed.'
  },
  {
    name: 'schema.compatibility',
    type: 'STRING',
    group: 'Format',
    default: 'NONE',
    choices: ['NONE', 'BACKWARD', 'FORWARD', 'FULL'],
    doc: 'With NONE, each schema has its own Avro or Parquet object. Otherwise, an object has the newest schema of its records, plus the fields that only older records have.'
  },
  {
    name: 'behavior.on.null.values',
    type: 'STRING',
    group: 'Format',
    default: 'fail',
    choices: ['fail', 'ignore'],
    doc: 'With fail, a tombstone is a bad record. With ignore, it is skipped and counted in the status.'
  },
  ...fixed,
  {
    name: 'partitioner.class',
    type: 'CLASS',
    group: 'Directories',
    default: partitioners[0]!,
    choices: partitioners,
    doc: "How the directories below a topic's directory are chosen."
  },
  { name: 'partition.field.name', type: 'LIST', group: 'Directories', doc: 'The fields for FieldPartitioner.' },
  {
    name: 'partition.duration.ms',
    type: 'LONG',
    group: 'Directories',
    default: '-1',
    doc: 'The time that one directory of TimeBasedPartitioner covers.'
  },
  {
    name: 'path.format',
    type: 'STRING',
    group: 'Directories',
    doc: "The path for TimeBasedPartitioner, such as 'year'=YYYY/'month'=MM. It can use YYYY, MM, dd, HH, mm and ss."
  },
  {
    name: 'timezone',
    type: 'STRING',
    group: 'Directories',
    doc: 'The time zone for directory names and for rotate.schedule.interval.ms.'
  },
  {
    name: 'timestamp.extractor',
    type: 'STRING',
    group: 'Directories',
    default: 'Wallclock',
    choices: ['Wallclock', 'Record', 'RecordField'],
    doc: "The source of a record's time."
  },
  {
    name: 'timestamp.field',
    type: 'STRING',
    group: 'Directories',
    default: 'timestamp',
    doc: 'The field for the RecordField extractor.'
  },
  {
    name: 'file.delim',
    type: 'STRING',
    group: 'Directories',
    default: '+',
    doc: 'The separator between topic, partition and offset in an object name.'
  },
  {
    name: 'filename.offset.zero.pad.width',
    type: 'INT',
    group: 'Directories',
    default: '10',
    min: 0,
    max: 30,
    doc: 'The minimum number of digits of the offset in an object name.'
  },
  {
    name: 'flush.size',
    type: 'INT',
    group: 'Closing files',
    isRequired: true,
    min: 1,
    doc: "A partition's open objects are closed when they have this many records together."
  },
  {
    name: 'rotate.interval.ms',
    type: 'LONG',
    group: 'Closing files',
    default: '-1',
    doc: 'Objects are closed before a record whose time is this much later than that of their first record.'
  },
  {
    name: 'rotate.schedule.interval.ms',
    type: 'LONG',
    group: 'Closing files',
    default: '-1',
    doc: 'Objects are closed at multiples of this interval since midnight. Without it, they are closed after 10 minutes, or after rotate.interval.ms if that is longer.'
  },
  spoolKey
]

export const confluentTuningKeys: readonly (string | RegExp)[] = [
  'locale',
  'schema.generator.class',
  'retry.backoff.ms',
  'shutdown.timeout.ms',
  'max.write.duration.ms',
  'max.files.scan.limit',
  /^schemas?\.cache\.(?:size|config)$/,
  /^s3\.(?:part\.(?:size|retries)|retry\.backoff\.ms|wan\.mode|http\.send\.expect\.continue|compression\.level|send\.digest)$/,
  /^s3\.elastic\.buffer\./
]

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

/** Configs for the original often have such keys left over, and the original ignores them. */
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
      'is required for directories by time and for rotate.schedule.interval.ms.'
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
