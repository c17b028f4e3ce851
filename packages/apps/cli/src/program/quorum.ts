import type { Command } from 'commander'
import { clusterAction, clusterCommand } from './shared.ts'

export function addQuorum(program: Command): void {
  clusterCommand(
    program,
    'quorum',
    'show the leader, voters and observers of the metadata quorum, and the lag of each'
  ).action(clusterAction(async () => (await import('../commands/quorum.ts')).showQuorum))
}
