import { compilePattern } from '@gregor/base'
import { hasDate, parseColumnTypes, typeNames } from '../../formats/read/csv-types.ts'
import type { Config, ConfigKey, Plugin, Problem } from '../../kit/index.ts'
import { brokerOfTransport, checkTransport, isSafePath, transportKeys } from '../../transports/index.ts'
import { progressOf } from './progress.ts'

const inGroup = (group: string, keys: readonly Omit<ConfigKey, 'group'>[]): ConfigKey[] =>
  keys.map((key) => ({ ...key, group }))

const keys: readonly ConfigKey[] = [
  ...inGroup('Records', [
    { name: 'topic', type: 'STRING', isRequired: true, doc: 'The topic that receives the records.' },
    {
      name: 'key.field',
      type: 'STRING',
      doc: "The column or field whose value becomes the record's key. By default, records have no key."
    },
    { name: 'key.converter', type: 'CLASS', default: 'string', doc: 'The format of record keys.' }
  ]),
  ...transportKeys,
  ...inGroup('Files', [
    {
      name: 'format',
      type: 'STRING',
      isRequired: true,
      choices: ['csv', 'jsonl', 'avro', 'parquet'],
      synonyms: new Map([['json', 'jsonl']]),
      doc: 'The format of the files. `jsonl` has one JSON value per line.'
    },
    {
      name: 'file.pattern',
      type: 'STRING',
      default: '.*',
      doc: 'A regular expression that the whole file name must match, such as `.*\\.csv`.'
    },
    {
      name: 'poll.interval.ms',
      type: 'INT',
      default: '5000',
      min: 10,
      doc: 'The pause between two directory listings. A file is read once its size and modification time have stayed the same for this long.'
    },
    {
      name: 'file.quiet.ms',
      type: 'INT',
      min: 0,
      doc: 'The longest pause of an upload. A file must stay the same for this long before it is moved or deleted, and before an end that may be incomplete is read. The default is 12 times `poll.interval.ms`, but at least 10 s and at most a minute.'
    },
    {
      name: 'after.read',
      type: 'STRING',
      default: 'move',
      choices: ['move', 'delete', 'leave'],
      doc: 'What happens to a file after its records are committed and `file.quiet.ms` has passed. Unless that is 0, `delete` first hides a CSV, JSON lines or Avro file for a day, in case its upload continues.'
    },
    {
      name: 'move.directory',
      type: 'STRING',
      default: 'processed',
      doc: 'The subdirectory to which files are moved. It is created if needed.'
    },
    {
      name: 'file.encoding',
      type: 'STRING',
      doc: 'The encoding, such as `windows-1252`, of text files that have no byte order mark. The default is UTF-8, unless a file is clearly in another encoding.'
    },
    {
      name: 'line.max.bytes',
      type: 'INT',
      default: '1048576',
      min: 100,
      max: 16 << 20,
      doc: 'The maximum size of a line or a CSV row.'
    },
    {
      name: 'block.max.bytes',
      type: 'INT',
      default: '16777216',
      min: 1000,
      doc: 'The maximum size of an Avro block or a Parquet page after decompression.'
    }
  ]),
  ...inGroup('CSV', [
    {
      name: 'csv.column.types',
      type: 'LIST',
      doc: `Types of columns, such as \`id:integer,amount:decimal(2)\`. The types are ${typeNames.map((name) => `\`${name}\``).join(', ')}. Other columns are strings.`
    },
    { name: 'csv.separator', type: 'STRING', doc: 'One character, or `tab`. By default, it is detected in each file.' },
    {
      name: 'csv.header.line',
      type: 'INT',
      min: 1,
      doc: 'The number of the line that has the column names. By default, it is detected in each file.'
    },
    {
      name: 'csv.columns',
      type: 'LIST',
      doc: 'The column names for files without a header. If `csv.header.line` is also set, these names replace the ones in the header.'
    },
    {
      name: 'csv.decimal.mark',
      type: 'STRING',
      choices: ['point', 'comma'],
      doc: 'The decimal separator in columns that have a numeric type. By default, it is detected in each file.'
    },
    {
      name: 'csv.date.order',
      type: 'STRING',
      choices: ['dmy', 'mdy'],
      doc: 'Whether the day or the month comes first in dates that end with the year, such as 01/02/2026. Applies to columns with a date or timestamp type.'
    }
  ])
]

function formatsOf(key: string): readonly string[] | undefined {
  if (key.startsWith('csv.')) return ['csv']
  if (key === 'file.encoding' || key === 'line.max.bytes') return ['csv', 'jsonl']
  return key === 'block.max.bytes' ? ['avro', 'parquet'] : undefined
}

function isEncoding(name: string): boolean {
  try {
    return new TextDecoder(name).encoding !== ''
  } catch {
    return false
  }
}

function check(config: Config): Problem[] {
  const problems = checkTransport(config)
  const report = (key: string, message: string): void => void problems.push({ key, message })
  const isSet = (key: string): boolean =>
    ![undefined, '', keys.find(({ name }) => name === key)?.default].includes(config.optional(key))
  const format = config.optional('format') ?? ''
  for (const { name } of keys)
    if (isSet(name) && formatsOf(name)?.includes(format) === false)
      report(name, `${name} has no effect with format=${format}.`)
  if (!/^(?!\.\.?$)[\w.-]{1,249}$/.test(config.optional('topic') ?? 'missing'))
    report('topic', 'A topic name has up to 249 letters, digits, dots, underscores and hyphens.')
  const pattern = compilePattern(config.string('file.pattern'))
  if (typeof pattern === 'string') report('file.pattern', `Expected a regular expression, such as .*\\.csv: ${pattern}`)
  if (!isSafePath(config.string('move.directory')))
    report('move.directory', 'Expected a relative path inside the directory, such as processed.')
  if (isSet('move.directory') && config.string('after.read') !== 'move')
    report('move.directory', 'move.directory has no effect unless after.read=move.')
  if (isSet('file.encoding') && !isEncoding(config.string('file.encoding')))
    report('file.encoding', 'Expected an encoding such as utf-8, windows-1252 or utf-16le.')
  if (isSet('csv.separator') && !/^(?:tab|\\t|[^"\p{L}\p{N}])$/iu.test(config.string('csv.separator')))
    report('csv.separator', 'Expected one punctuation character, or tab.')
  if (config.given.get('csv.separator')?.trim() === '' && config.given.get('csv.separator') !== '')
    report('csv.separator', 'For a tab, write the word "tab". A space cannot be the separator.')
  const types = parseColumnTypes(config.list('csv.column.types'))
  if (!types.ok)
    report(
      'csv.column.types',
      `Expected NAME:TYPE entries with no duplicate columns, but found ${JSON.stringify(types.error)}. The types are ${typeNames.join(', ')}.`
    )
  else if (isSet('csv.date.order') && ![...types.value.values()].some(hasDate))
    report('csv.date.order', 'csv.date.order has no effect unless csv.column.types declares a date or a timestamp.')
  return problems
}

export const fileSourcePlugins: readonly Plugin[] = [
  {
    type: 'source',
    name: 'file-source',
    doc: 'Reads CSV, JSON lines, Avro or Parquet files from a local directory, SFTP or FTP(S), exactly once.',
    keys,
    isSingleTask: true,
    printsJson: true,
    check,
    checkOffset: (offset) => void progressOf(offset),
    brokerOf: brokerOfTransport,
    load: async () => (await import('./source.ts')).fileSource
  }
]
