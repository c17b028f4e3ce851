import type { Command } from 'commander'
import { clusterAction, clusterCommand } from './shared.ts'

export function addBalance(program: Command): void {
  clusterCommand(
    program,
    'balance',
    'show whether the brokers are evenly loaded, which partitions are being moved, and which moves are planned and why'
  )
    .option('--dry-run', 'has no effect, because this command never moves anything')
    .action(clusterAction(async () => (await import('../commands/balance.ts')).showBalance))
}
