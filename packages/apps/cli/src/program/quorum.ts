import type { Command } from 'commander'
import { clusterAction, clusterCommand } from './shared.ts'

export function addQuorum(program: Command): void {
  clusterCommand(program, 'quorum', 'show the metadata quorum: leader, voters and observers with their lag').action(
    clusterAction(async () => (await import('../commands/quorum.ts')).showQuorum)
  )
}
