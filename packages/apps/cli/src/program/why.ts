import type { Command } from 'commander'
import { clusterAction, clusterCommand } from './shared.ts'

export function addWhy(program: Command): void {
  clusterCommand(
    program,
    'why',
    'explain the state of a partition (leader, replica lag, acks=all, tiered storage), a queue or one of its records, and suggest what to do'
  )
    .argument('[topic-partition]', 'for example orders-0; jobs-0@17 is the record at offset 17')
    .option(
      '-g, --group <group>',
      'explain the deliveries of this share group; for a record, the default is the name of the topic'
    )
    .option(
      '--admin <host:port>',
      "for a share group or a tiered topic: a broker's admin server, if you may not read broker configs"
    )
    .action(clusterAction(async () => (await import('../commands/why/question.ts')).explain))
}
