import type { TransactionHold } from '@gregor/admin/transactions'
import { groupBy } from '@gregor/base'
import { partitionText } from '@gregor/client'
import { type HttpRequest, permissions, type Route } from '@gregor/http'
import { groupLags } from '../groups/lags.ts'
import { route } from '../route.ts'
import { abortOrphan } from './abort.ts'
import type { TransactionsResponse } from './responses.ts'
import { openTransactions } from './open.ts'

export const transactionsRoutes: readonly Route[] = [
  route.get(
    'transactions',
    'Lists the open transactions, oldest first. Includes the groups that each transaction blocks.',
    'Describe on each transactional id and topic',
    listTransactions
  ),
  route.post(
    'transactions/abort',
    'Aborts a transaction that no coordinator knows about.',
    'Alter on the cluster and Read on the topic',
    abortOrphan
  )
]

async function listTransactions(request: HttpRequest): Promise<TransactionsResponse> {
  const { caller } = request
  const { transactions, missing } = await openTransactions(request)
  const groups = transactions.length === 0 ? [] : (await groupLags(request, { seconds: false })).groups
  const readers = groupBy(
    groups.flatMap(({ id, partitions }) => partitions.map((lag) => ({ id, ...lag }))),
    partitionText
  )
  const waitingAt = (hold: TransactionHold): string[] =>
    (readers.get(partitionText(hold)) ?? [])
      .filter((lag) => !lag.isUnsubscribed && (lag.countedFrom ?? lag.committedOffset ?? 0) <= hold.offset)
      .map(({ id }) => id)
  const lacksToAbort = (id: string | null) =>
    id === null ? caller.lacks(permissions.cluster.alter) : caller.lacks(permissions.transactionalId.write, id)
  return {
    transactions: transactions.map((transaction) => ({
      ...transaction,
      groups: [...new Set(transaction.holds.flatMap(waitingAt))],
      denied: { abort: lacksToAbort(transaction.id) }
    })),
    missing,
    isFiltered: !caller.may(permissions.transactionalId.describe, '*')
  }
}
