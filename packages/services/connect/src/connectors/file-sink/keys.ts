import type { Compression, FormatSettings } from '../../formats/write/format.ts'
import type { Config, ConfigKey, Problem } from '../../kit/index.ts'
import { DAY_MS, HOUR_MS, localTimeIn } from './local-time.ts'
import { extensionOf, type Partitioner, type SinkSettings } from './settings.ts'

const MIB = 1024 * 1024
export const FILE_BYTES_MAX = 1024 * MIB
export const AGE_MS = 600_000

export const byDay: Partitioner = { by: 'time', pattern: "'year'=YYYY/'month'=MM/'day'=dd", durationMs: DAY_MS }
export const byHour: Partitioner = { by: 'time', pattern: `${byDay.pattern}/'hour'=HH`, durationMs: HOUR_MS }

export const spoolKey: ConfigKey = {
  name: 'spool.max.bytes',
  type: 'LONG',
  group: 'Closing files',
  default: String(1024 * MIB),
  min: MIB,
  doc: "The maximum total size of a task's open files, which are kept on the broker's disk. If this limit is exceeded, the largest files are closed early."
}

/** The keys that `file-sink` and `s3-sink` have in common. */
export const fileKeys = (format: string): ConfigKey[] => [
  {
    name: 'format',
    type: 'STRING',
    group: 'Format',
    default: format,
    choices: ['json', 'csv', 'avro', 'parquet'],
    synonyms: new Map([['jsonl', 'json']]),
    doc: 'The format of the files. JSON files have one value on each line.'
  },
  {
    name: 'compression',
    type: 'STRING',
    group: 'Format',
    choices: ['none', 'gzip', 'snappy'],
    doc: 'The default is snappy for Parquet, and none for other formats. Snappy requires Parquet or Avro.'
  },
  {
    name: 'csv.delimiter',
    type: 'STRING',
    group: 'Format',
    default: ',',
    choices: [',', ';', '|', 'tab'],
    doc: 'The separator between the cells of a CSV file.'
  },
  {
    name: 'csv.for.spreadsheets',
    type: 'BOOLEAN',
    group: 'Format',
    default: 'false',
    doc: 'Whether CSV files are prepared for spreadsheets. If so, each file starts with a byte order mark, and text that a spreadsheet would convert or run as a formula is prefixed with an apostrophe. Turn it on if people open the files, and leave it off if programs read them.'
  },
  {
    name: 'behavior.on.null.values',
    type: 'STRING',
    group: 'Format',
    default: 'write',
    choices: ['write', 'ignore', 'fail'],
    doc: "With write, a tombstone's key and offset go to a file in the topic's _tombstones directory. With fail, a tombstone is a bad record."
  },
  {
    name: 'partition.by',
    type: 'STRING',
    group: 'Directories',
    default: 'none',
    choices: ['none', 'day', 'hour'],
    doc: 'Adds directories by time, such as year=2026/month=12/day=28/hour=09.'
  },
  {
    name: 'timestamp.field',
    type: 'STRING',
    group: 'Directories',
    doc: "The field that provides the timestamp for partition.by. Use dots to refer to nested fields. The default is the record's timestamp."
  },
  {
    name: 'timezone',
    type: 'STRING',
    group: 'Directories',
    default: 'UTC',
    doc: 'The time zone of the directory names, such as Europe/Berlin.'
  },
  {
    name: 'file.max.bytes',
    type: 'LONG',
    group: 'Closing files',
    default: String(128 * MIB),
    min: 1,
    max: FILE_BYTES_MAX,
    doc: 'A file is closed when its records reach roughly this size before compression.'
  },
  {
    name: 'file.max.records',
    type: 'INT',
    group: 'Closing files',
    min: 1,
    doc: "A partition's open files are closed when they contain this many records in total."
  },
  {
    name: 'file.max.age.ms',
    type: 'LONG',
    group: 'Closing files',
    default: String(AGE_MS),
    min: 1,
    doc: 'A file is closed this long after its first record was read, even if no further record arrives.'
  },
  spoolKey
]

function formatOf(config: Config): FormatSettings {
  const name = config.string('format') as 'json' | 'csv' | 'avro' | 'parquet'
  const compression = (config.optional('compression') ?? (name === 'parquet' ? 'snappy' : 'none')) as Compression
  if (name === 'json') return { name, compression, logicalTypes: 'all' }
  if (name !== 'csv') return { name, compression }
  const delimiter = config.string('csv.delimiter').replace('tab', '\t')
  return { name, compression, delimiter, isForSpreadsheets: config.boolean('csv.for.spreadsheets') }
}

export function fileSettings(config: Config): SinkSettings {
  const format = formatOf(config)
  const by = config.string('partition.by')
  const field = config.optional('timestamp.field')
  return {
    format,
    partitioner: by === 'none' ? { by: 'nothing' } : by === 'day' ? byDay : byHour,
    time: field ? { field } : 'record',
    timeZone: config.string('timezone'),
    naming: { delimiter: '+', offsetDigits: 10, extension: extensionOf(format) },
    tombstones: config.string('behavior.on.null.values') as SinkSettings['tombstones'],
    separatesSchemas: false,
    limits: {
      fileBytes: config.number('file.max.bytes'),
      records: Number(config.optional('file.max.records') ?? Infinity),
      ageMs: config.number('file.max.age.ms'),
      spanMs: Infinity,
      scheduleMs: Infinity,
      spoolBytes: config.number('spool.max.bytes')
    }
  }
}

export function checkTimeZone(config: Config): Problem[] {
  try {
    localTimeIn(config.optional('timezone') || 'UTC')
    return []
  } catch {
    return [{ key: 'timezone', message: 'timezone must be the name of a time zone, such as UTC or Europe/Berlin.' }]
  }
}

/** Reports the keys that have no effect but are set to a non-default value. */
export const unusedKeys = (
  config: Config,
  keys: readonly ConfigKey[],
  names: readonly string[],
  needed: string
): Problem[] =>
  keys
    .filter((key) => names.includes(key.name) && config.optional(key.name) !== key.default)
    .map(({ name }) => ({ key: name, message: `${name} has an effect only with ${needed}.` }))

export function checkFiles(config: Config): Problem[] {
  const keys = fileKeys('json')
  const format = config.string('format')
  const problems = checkTimeZone(config)
  if (config.optional('compression') === 'snappy' && (format === 'json' || format === 'csv')) {
    problems.push({ key: 'compression', message: `The format ${format} supports only gzip compression.` })
  }
  if (format !== 'csv') {
    problems.push(...unusedKeys(config, keys, ['csv.delimiter'], 'format=csv'))
    // A stored config can have this key with either value, because each of them has been its default.
    for (const problem of unusedKeys(config, keys, ['csv.for.spreadsheets'], 'format=csv'))
      problems.push({ ...problem, isWarning: true })
  }
  if (config.string('partition.by') === 'none') {
    problems.push(...unusedKeys(config, keys, ['timestamp.field', 'timezone'], 'partition.by=day or partition.by=hour'))
  }
  return problems
}
