import type { Command } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { adminOption, clusterAction, clusterCommand, onCluster } from './shared.ts'

export function addRestore(program: Command): void {
  const restore = clusterCommand(program, 'restore', 'recreate the tiered topics of a lost cluster from its bucket')
    .argument('[topic...]', 'names or ids; default: all')
    .requiredOption(
      '--from <bucket>',
      'the bucket URL, as in s3://name/prefix; the brokers of this cluster must be configured to use this bucket'
    )
    .option('--force', 'take over the bucket even if the former cluster is still running')
  withRecoveryOptions(restore).action(
    clusterAction(async () => (await import('../commands/recovery/restore.ts')).restore)
  )
}

export function addUndelete(topics: Command): void {
  const undelete = clusterCommand(topics, 'undelete', 'restore a deleted tiered topic from the bucket').argument(
    '[topic]',
    'the topic name or id; omit it to list the topics that can be restored'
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
    .option('--dry-run', 'only show what would be restored')
    .option('--accept-loss', 'if objects are missing from the bucket, discard the records before the gap')
    .option(
      '--keep-partial-transactions',
      'keep transactions committed even if the bucket may lack some of their records'
    )
    .addOption(adminOption())
