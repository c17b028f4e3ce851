import type { Command } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, onCluster } from './shared.ts'

export function addDoctor(program: Command): void {
  clusterCommand(
    program,
    'doctor',
    'check the health of the cluster and of each broker; exits with 1 if it finds a problem'
  )
    .option(
      '--admin <host:port>',
      'the admin server to query for metrics, groups and transactions; default: the first that responds'
    )
    .action((options: ClusterOptions) =>
      onCluster(options, async (session) => (await import('../commands/doctor.ts')).doctor(session))
    )
}
