import type { Command } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { clusterCommand, onCluster } from './shared.ts'

export function addQuorum(program: Command): void {
  clusterCommand(program, 'quorum', 'show the metadata quorum: leader, voters and observers with their lag').action(
    (options: ClusterOptions) =>
      onCluster(options, async (session) => (await import('../commands/quorum.ts')).showQuorum(session))
  )
}
