import type { Command } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, onCluster } from './shared.ts'

export function addBalance(program: Command): void {
  clusterCommand(
    program,
    'balance',
    'tell whether brokers are evenly loaded, which partitions move, and which would follow, with the reasons'
  )
    .option('--dry-run', 'the same: the command itself never moves anything')
    .action((options: ClusterOptions) =>
      onCluster(options, async (session) => (await import('../commands/balance.ts')).showBalance(session))
    )
}
