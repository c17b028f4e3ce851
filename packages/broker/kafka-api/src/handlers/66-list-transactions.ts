import { ListTransactionsApi } from '@gregor/protocol/messages/list-transactions'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * ListTransactions: v0-2
 *
 * Behavior:
 * - Lists the transactional ids that this broker coordinates (KIP-664). Clients query every broker. If the filter
 *   contains unknown state names, the response lists them.
 *
 * Version notes:
 * - v1: filter by duration (KIP-994)
 * - v2: filter by an RE2 regular expression on the id (KIP-1152)
 */
export const listTransactionsHandler = serve(ListTransactionsApi, ({ transactions }: PortsOf<'transactions'>) => ({
  handle: (request) => transactions.listTransactions(request),
  failed: ({ errorCode }) => ({ errorCode, unknownStateFilters: [], transactionStates: [] })
}))
