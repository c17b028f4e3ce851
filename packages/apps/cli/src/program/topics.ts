import type { Command } from 'commander'
import { addUndelete } from './restore.ts'
import {
  clusterAction,
  clusterCommand,
  collect,
  collectConfig,
  family,
  partitionCount,
  replicaCount,
  wholeNumber
} from './shared.ts'

export function addTopics(program: Command): void {
  const topics = family(program, 'topics', 'list, describe, create, alter, trim, delete and undelete topics')
  clusterCommand(topics, 'list', 'list topics, with the number of under-replicated and offline partitions')
    .option('--internal', 'include internal topics')
    .action(clusterAction(async () => (await import('../commands/topics/list.ts')).list))
  clusterCommand(
    topics,
    'describe',
    "show each partition's leader, replicas, ISR, ELR, offsets and size; also show the topic's explicit configs and its size in tiered storage"
  )
    .argument('<topic...>')
    .action(clusterAction(async () => (await import('../commands/topics/describe.ts')).describe))
  clusterCommand(topics, 'create', 'create a topic, and wait until its partitions have leaders')
    .argument('<topic>')
    .option('-p, --partitions <count>', 'number of partitions; default: num.partitions', partitionCount)
    .option('-r, --replication-factor <count>', 'number of replicas; default: default.replication.factor', replicaCount)
    .option(
      '-c, --config <key=value>',
      'set a config, as in retention.ms=7d or retention.bytes=10GiB; may be given several times',
      collectConfig
    )
    .option('--dry-run', 'only check whether the topic could be created')
    .action(clusterAction(async () => (await import('../commands/topics/change.ts')).create))
  clusterCommand(topics, 'alter', 'add partitions, and set or remove configs')
    .argument('<topic>')
    .option('-p, --partitions <count>', 'new number of partitions', partitionCount)
    .option(
      '-c, --config <key=value>',
      'set a config, as in retention.ms=7d or retention.bytes=10GiB; may be given several times',
      collectConfig
    )
    .option('--delete-config <key>', 'remove a config; may be given several times', collect)
    .action(clusterAction(async () => (await import('../commands/topics/change.ts')).alter))
  clusterCommand(topics, 'trim', 'delete the oldest records, or all of them')
    .argument('<topic>')
    .requiredOption(
      '--before <offset|latest>',
      'the first offset to keep; "latest" deletes all records',
      offsetOrLatest
    )
    .option('--partition <number>', 'only this partition', wholeNumber())
    .action(clusterAction(async () => (await import('../commands/topics/change.ts')).trim))
  clusterCommand(topics, 'delete', 'delete topics with all their records')
    .argument('<topic...>')
    .action(clusterAction(async () => (await import('../commands/topics/change.ts')).remove))
  addUndelete(topics)
}

const offsetOrLatest = (text: string): number | 'latest' => (text === 'latest' ? text : wholeNumber()(text))
