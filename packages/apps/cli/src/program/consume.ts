import { type Command, Option } from 'commander'
import { clusterAction, clusterCommand, wholeNumber } from './shared.ts'

export function addConsume(program: Command): void {
  clusterCommand(
    program,
    'consume',
    'print the records of a topic up to its current end; with --json, print one JSON document per line'
  )
    .argument('<topic>')
    .option(
      '--from <where>',
      'where to start: beginning, end, an offset (17 or offset:17), or a time (ISO 8601; UTC if no zone is given). A --group resumes from its committed offsets. Default: beginning, or end with --follow'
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
    .action(clusterAction(async () => (await import('../commands/consume/consume.ts')).consume))
}
