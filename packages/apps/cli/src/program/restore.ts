import type { Command } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { adminOption, clusterCommand, onCluster } from './shared.ts'

export function addRestore(program: Command): void {
  const restore = clusterCommand(program, 'restore', 'make the tiered topics of a lost cluster anew from its bucket')
    .argument('[topic...]', 'names or ids; default: all')
    .requiredOption('--from <bucket>', 'as in s3://name/prefix; the brokers of this cluster must be configured for it')
    .option('--force', 'take the bucket even from a cluster that still runs')
  withRecoveryOptions(restore).action(
    (topics: readonly string[], options: ClusterOptions & { readonly from: string }) =>
      onCluster(options, async (session) =>
        (await import('../commands/recovery/restore.ts')).restore(session, { ...options, topics })
      )
  )
}

export function addUndelete(topics: Command): void {
  const undelete = clusterCommand(topics, 'undelete', 'bring a deleted tiered topic back from the bucket').argument(
    '[topic]',
    'a name or an id; without it, list the topics that can come back'
  )
  withRecoveryOptions(undelete).action((name: string | undefined, options: ClusterOptions) =>
    onCluster(options, async (session) => {
      const { listDeleted, undelete } = await import('../commands/recovery/undelete.ts')
      return name === undefined ? listDeleted(session) : undelete(session, { ...options, nameOrId: name })
    })
  )
}

const withRecoveryOptions = (command: Command): Command =>
  command
    .option('--dry-run', 'only show what would come back')
    .option('--accept-loss', 'where the bucket lacks objects, give up the records before them')
    .addOption(adminOption())
