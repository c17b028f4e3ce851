import { ListTransactionsApi } from '@gregor/protocol/messages/list-transactions'
import type { TransactionPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * ListTransactions: v0-2
 *
 * Behavior:
 * - Lists the transactional ids that this broker coordinates (KIP-664); clients ask every broker. The response returns the names
 *   of unknown states in the filter.
 *
 * Version notes:
 * - v1: filter by duration (KIP-994)
 * - v2: filter by a regular expression of RE2 on the id (KIP-1152)
 */
export const listTransactionsHandler = serve(
  ListTransactionsApi,
  ({ transactions }: { readonly transactions: Pick<TransactionPort, 'listTransactions'> }) => ({
    handle: (request) => transactions.listTransactions(request),
    failed: ({ errorCode }) => ({ errorCode, unknownStateFilters: [], transactionStates: [] })
  })
)
