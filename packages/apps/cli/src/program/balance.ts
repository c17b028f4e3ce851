import type { Command } from 'commander'
import { adminOption, clusterAction, clusterCommand } from './shared.ts'

export function addBalance(program: Command): void {
  clusterCommand(
    program,
    'balance',
    'show whether the brokers are evenly loaded, and list the current and planned partition moves'
  )
    .option('--dry-run', 'has no effect, because this command never moves anything')
    .addOption(adminOption())
    .action(clusterAction(async () => (await import('../commands/balance.ts')).showBalance))
}
