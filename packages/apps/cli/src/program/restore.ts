import type { Command } from 'commander'
import type { RecoveryFlags } from '../commands/recovery/ask-broker.ts'
import type { RestoreFlags } from '../commands/recovery/restore.ts'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, onCluster } from './shared.ts'

export function addRestore(program: Command): void {
  const restore = clusterCommand(program, 'restore', 'make the tiered topics of a lost cluster anew from its bucket')
    .argument('[topic...]', 'names or ids; default: all')
    .requiredOption('--from <bucket>', 'as in s3://name/prefix; the brokers of this cluster must be configured for it')
    .option('--force', 'take the bucket even from a cluster that still runs')
  withRecoveryOptions(restore).action((topics: readonly string[], options: ClusterOptions & RestoreFlags) =>
    onCluster(options, async (session) =>
      (await import('../commands/recovery/restore.ts')).restore(session, topics, options)
    )
  )
}

export function addUndelete(topics: Command): void {
  const undelete = clusterCommand(topics, 'undelete', 'bring a deleted tiered topic back from the bucket').argument(
    '[topic]',
    'a name or an id; without it, list the topics that can come back'
  )
  withRecoveryOptions(undelete).action((name: string | undefined, options: ClusterOptions & RecoveryFlags) =>
    onCluster(options, async (session) =>
      (await import('../commands/recovery/undelete.ts')).undelete(session, name, options)
    )
  )
}

const withRecoveryOptions = (command: Command): Command =>
  command
    .option('--dry-run', 'only show what would come back')
    .option('--accept-loss', 'where the bucket lacks objects, give up the records before them')
    .option('--admin <host:port>', 'the admin server of a broker; default: the first one that answers')
