import type { TransactionHold } from '@gregor/admin/transactions'
import { groupBy } from '@gregor/base'
import { partitionText } from '@gregor/client'
import { type HttpRequest, json, noContent, permissions, type Route } from '@gregor/http'
import { groupLags } from '../groups/lags.ts'
import { abortOrphan } from './abort.ts'
import type { TransactionsResponse } from './responses.ts'
import { openTransactions } from './open.ts'

export const transactionsRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/console/api/transactions',
    doc: 'Lists the open transactions, oldest first, with the groups that they block.',
    permission: 'Describe on each transactional id and topic',
    handle: async (request) => json(await listTransactions(request))
  },
  {
    method: 'POST',
    path: '/console/api/transactions/abort',
    doc: 'Aborts a transaction that no coordinator knows.',
    permission: 'Alter on the cluster and Read on the topic',
    handle: async (request) => {
      await abortOrphan(request)
      return noContent
    }
  }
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
      .filter(({ committedOffset }) => committedOffset <= hold.offset)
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
