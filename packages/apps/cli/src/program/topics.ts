import type { Command } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { addUndelete } from './restore.ts'
import { clusterCommand, collect, collectPair, family, onCluster, wholeNumber } from './shared.ts'

export function addTopics(program: Command): void {
  const topics = family(program, 'topics', 'list, describe, create, alter, trim, delete and undelete topics')
  clusterCommand(topics, 'list', 'list topics, with the number of under-replicated and offline partitions')
    .option('--internal', 'include internal topics')
    .action((options: ClusterOptions & { readonly internal?: true }) =>
      onCluster(options, async (session) => (await import('../commands/topics/list.ts')).list(session, options))
    )
  clusterCommand(
    topics,
    'describe',
    'show the leader, replicas, ISR and ELR of each partition, the configs that are set, and the size in tiered storage'
  )
    .argument('<topic...>')
    .action((names: readonly string[], options: ClusterOptions) =>
      onCluster(options, async (session) => (await import('../commands/topics/describe.ts')).describe(session, names))
    )
  clusterCommand(topics, 'create', 'create a topic, and wait for its leaders')
    .argument('<topic>')
    .option(
      '-p, --partitions <count>',
      'number of partitions; default: num.partitions of the cluster',
      wholeNumber({ min: 1, max: 1e6 })
    )
    .option(
      '-r, --replication-factor <count>',
      'number of replicas; default: default.replication.factor of the cluster',
      wholeNumber({ min: 1, max: 1000 })
    )
    .option('-c, --config <key=value>', 'set a config; may be given several times', collectPair)
    .option('--dry-run', 'only check whether the topic could be created')
    .action((topic: string, options: ClusterOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/topics/change.ts')).create(session, { ...options, topic })
      )
    )
  clusterCommand(topics, 'alter', 'add partitions, set and remove configs')
    .argument('<topic>')
    .option('-p, --partitions <count>', 'new number of partitions', wholeNumber({ min: 1, max: 1e6 }))
    .option('-c, --config <key=value>', 'set a config; may be given several times', collectPair)
    .option('--delete-config <key>', 'remove a config; may be given several times', collect)
    .action((topic: string, options: ClusterOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/topics/change.ts')).alter(session, { ...options, topic })
      )
    )
  clusterCommand(topics, 'trim', 'delete the oldest records, or all of them')
    .argument('<topic>')
    .requiredOption(
      '--before <offset|latest>',
      'first offset to keep; latest = delete all current records',
      offsetOrLatest
    )
    .option('--partition <number>', 'only this partition', wholeNumber())
    .action((topic: string, options: ClusterOptions & { readonly before: number | 'latest' }) =>
      onCluster(options, async (session) =>
        (await import('../commands/topics/change.ts')).trim(session, { ...options, topic })
      )
    )
  clusterCommand(topics, 'delete', 'delete topics with all their records')
    .argument('<topic...>')
    .action((names: readonly string[], options: ClusterOptions) =>
      onCluster(options, async (session) => (await import('../commands/topics/change.ts')).remove(session, names))
    )
  addUndelete(topics)
}

const offsetOrLatest = (text: string): number | 'latest' => (text === 'latest' ? text : wholeNumber()(text))
