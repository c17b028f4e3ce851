import type { Command } from 'commander'
import { clusterAction, clusterCommand } from './shared.ts'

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
    .action(clusterAction(async () => (await import('../commands/doctor.ts')).doctor))
}
