import type { Command } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, onCluster } from './shared.ts'

export function addDoctor(program: Command): void {
  clusterCommand(
    program,
    'doctor',
    'check the cluster, and each broker at its advertised address; exit code 1 if something is wrong'
  ).action((options: ClusterOptions) =>
    onCluster(options, async (session) => (await import('@gregor/admin/health')).examine(session))
  )
}
