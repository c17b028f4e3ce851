import type { Command } from 'commander'
import { clusterAction, clusterCommand } from './shared.ts'

export function addWhy(program: Command): void {
  clusterCommand(
    program,
    'why',
    'explain the state of a partition (leader, replica lag, acks=all, tiered storage), a queue or a queued record, and suggest what to do'
  )
    .argument('[topic-partition]', 'for example orders-0; mail-0@17 is the record at offset 17')
    .option(
      '-g, --group <group>',
      "explain the deliveries of this share group; when you ask about a record, the group defaults to the topic's name"
    )
    .option(
      '--admin <host:port>',
      "a broker's admin server; needed for a share group or a tiered topic if you lack permission to read broker configs"
    )
    .action(clusterAction(async () => (await import('../commands/why/question.ts')).explain))
}
