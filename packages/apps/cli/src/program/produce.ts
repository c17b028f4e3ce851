import { type Command, InvalidArgumentError, Option } from 'commander'
import { adminOption, clusterAction, clusterCommand, collect, collectHeader, unescaped, wholeNumber } from './shared.ts'

export function addProduce(program: Command): void {
  const command = clusterCommand(
    program,
    'produce',
    'read standard input and write one record per line or CSV row to a topic'
  )
  withRecordOptions(command.argument('<topic>'), { csv: true })
    .addOption(
      new Option('-a, --acks <acks>', 'how many replicas must acknowledge a record')
        .choices(['all', '1', '0'])
        .default('all')
    )
    .addOption(compressionOption())
    .option(
      '--schema <latest|id|subject>',
      'encode each value, given as JSON or as a CSV row, with this schema; latest = the latest version of TOPIC-value'
    )
    .option(
      '--key-schema <latest|id|subject>',
      'encode each key with this schema; latest = the latest version of TOPIC-key'
    )
    .option('--message <name>', 'the Protobuf message type of the values; default: the first one in the schema')
    .addOption(adminOption())
    .option('--key-column <name>', 'CSV: use this column as the key')
    .option('--separator <character>', 'CSV: the field delimiter (\\t = tab); by default, it is detected', separator)
    .option(
      '--header-line <number>',
      'CSV: the line that has the column names (detected by default); all rows below it are data',
      wholeNumber({ min: 1 })
    )
    .option(
      '--columns <name,..>',
      'CSV: the column names; they replace those in --header-line, and otherwise a header with the same names is skipped',
      (text) => text.split(',').map((name) => name.trim())
    )
    .option('--ignore-column <name>', 'CSV: omit this column; may be given several times', collect)
    .addOption(
      new Option(
        '--decimal-mark <mark>',
        'CSV with a schema: the decimal separator; by default, it is detected'
      ).choices(['point', 'comma'])
    )
    .addOption(
      new Option(
        '--date-order <order>',
        'CSV with a schema: whether the day or the month comes first in 01/02/2026'
      ).choices(['dmy', 'mdy'])
    )
    .action(clusterAction(async () => (await import('../commands/produce/produce.ts')).produce))
}

export function withRecordOptions(command: Command, { csv = false } = {}): Command {
  return command
    .option(
      '-k, --key-separator <text>',
      'the separator between key and value (\\t = tab); by default, the whole line is the value',
      unescaped
    )
    .option('--null-value', 'write empty values as null; in a compacted topic, a null value deletes the key')
    .option('-H, --header <key=value>', 'add a header to every record; may be given several times', collectHeader)
    .option(
      '-p, --partition <number>',
      'write to this partition; by default, the key determines the partition, as in other clients',
      wholeNumber({ max: 2 ** 31 - 1 })
    )
    .addOption(
      new Option(
        '--lines <form>',
        `format of the lines; json = {"key", "value", "headers", "partition", "timestamp"}${csv ? '; csv = each row becomes a JSON object' : ''}`
      )
        .choices(['text', 'json', ...(csv ? ['csv'] : [])])
        .default('text')
    )
    .option('--skip-empty-lines', 'do not write a record for a text line that is empty or has only spaces')
    .option(
      '--encoding <name>',
      'convert the input from this encoding, such as windows-1252, to UTF-8; a byte-order mark takes precedence',
      encodingName
    )
}

function encodingName(text: string): string {
  try {
    return new TextDecoder(text.replace(/^ansi$/i, 'windows-1252')).encoding
  } catch {
    throw new InvalidArgumentError('Expected the name of an encoding, such as windows-1252, utf-16le or shift_jis.')
  }
}

function separator(text: string): string {
  const character = text === 'tab' ? '\t' : unescaped(text)
  if (/^[^"\r\n]$/u.test(character)) return character
  throw new InvalidArgumentError('Expected one character other than a quote.')
}

export const compressionOption = (): Option =>
  new Option('-z, --compression <codec>', 'the compression codec for batches')
    .choices(['none', 'gzip', 'snappy', 'lz4', 'zstd'])
    .default('none')
