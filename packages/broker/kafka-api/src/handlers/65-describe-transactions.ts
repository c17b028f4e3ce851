import { DescribeTransactionsApi } from '@gregor/protocol/messages/describe-transactions'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DescribeTransactions: v0
 *
 * Behavior:
 * - Returns the committed state, producer, timeout and partitions of each transactional id (KIP-664). Ids that another
 *   broker coordinates get NOT_COORDINATOR. Unknown ids get TRANSACTIONAL_ID_NOT_FOUND.
 */
export const describeTransactionsHandler = serve(
  DescribeTransactionsApi,
  ({ transactions }: PortsOf<'transactions'>) => ({
    handle: (request) => transactions.describeTransactions(request),
    failed: ({ errorCode }, { transactionalIds }) => ({
      transactionStates: transactionalIds.map((transactionalId) => ({
        errorCode,
        transactionalId,
        transactionState: '',
        transactionTimeoutMs: 0,
        transactionStartTimeMs: 0,
        producerId: 0,
        producerEpoch: 0,
        topics: []
      }))
    }),
    errorCodes: ({ transactionStates }) => transactionStates.map(({ errorCode }) => errorCode)
  })
)
