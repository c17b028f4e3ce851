import { type Command, InvalidArgumentError, Option } from 'commander'
import { parseSpan } from '@gregor/base/format'
import { adminOption, clusterAction, clusterCommand, wholeNumber } from './shared.ts'

export function addConsume(program: Command): void {
  clusterCommand(
    program,
    'consume',
    'print the records of topics up to their current end; with --json, print one JSON document per line'
  )
    .argument('<topic...>')
    .option(
      '--from <where>',
      'where to start: beginning, end, an offset (17 or offset:17), the last records of each partition (-10), an age (-1h), or a time (ISO 8601; UTC if no zone is given). A --group resumes from its committed offsets. Default: beginning, or end with --follow'
    )
    .addOption(
      new Option('--to <where>', 'where to stop (exclusive): an offset, an age, a time or end; default: end').conflicts(
        'follow'
      )
    )
    .addOption(
      new Option(
        '--last <records|duration>',
        'print only the newest records: either a total count across all partitions (10) or a time span (1h)'
      )
        .argParser(countOrSpan)
        .conflicts(['from', 'group'])
    )
    .option('-p, --partition <number>', 'only this partition', wholeNumber({ max: 2 ** 31 - 1 }))
    .option(
      '-g, --group <group>',
      'join this consumer group: share the partitions with its members, resume from its offsets and commit new ones'
    )
    .addOption(
      new Option(
        '--isolation <level>',
        'read_committed skips open and aborted transactions; default: read_uncommitted'
      ).choices(['read_committed', 'read_uncommitted'])
    )
    .option('-f, --follow', 'wait for new records until Ctrl-C')
    .option('-n, --count <records>', 'stop after this many records', wholeNumber({ min: 1 }))
    .option('-k, --keys', 'print the key and a tab before the value')
    .option('--headers', 'print the headers and a tab before the key')
    .option(
      '--format <template>',
      'what to print for each record: %t topic, %p partition, %o offset, %T time, %k key, %v value, %h headers, \\t \\n'
    )
    .option(
      '-d, --decode',
      'print keys and values that have a schema (Avro, Protobuf, JSON Schema or Kafka Connect) as JSON'
    )
    .addOption(adminOption())
    .action(clusterAction(async () => (await import('../commands/consume/consume.ts')).consume))
}

function countOrSpan(text: string): number | string {
  if (/^\d+$/.test(text)) return wholeNumber({ min: 1 })(text)
  if (parseSpan(text) !== undefined) return text
  throw new InvalidArgumentError('Expected a number of records, as in 10, or a duration, as in 30min or 1h.')
}
