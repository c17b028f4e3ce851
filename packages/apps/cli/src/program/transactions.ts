import type { Command } from 'commander'
import { clusterAction, clusterCommand, family, wholeNumber } from './shared.ts'

export function addTransactions(program: Command): void {
  const transactions = family(program, 'transactions', 'list, describe and abort transactions')
  clusterCommand(
    transactions,
    'list',
    'list the open transactions, oldest first, with the partitions that they block; exits with 1 if the list may be incomplete'
  ).action(clusterAction(async () => (await import('../commands/transactions.ts')).listOpen))
  clusterCommand(
    transactions,
    'describe',
    'show the state of a transactional id, and the partitions of its transaction'
  )
    .argument('<transactional-id>')
    .action(clusterAction(async () => (await import('../commands/transactions.ts')).describe))
  clusterCommand(transactions, 'abort', 'abort the open transaction of a transactional id, and fence its producer')
    .argument('[transactional-id]')
    .option('--transactional-id <value>', 'same as the argument')
    .option(
      '--start-ms <number>',
      'abort only the transaction with this start time, as shown by `transactions list`; default: the one that is open now',
      wholeNumber()
    )
    .action(clusterAction(async () => (await import('../commands/transactions.ts')).abort))
}
