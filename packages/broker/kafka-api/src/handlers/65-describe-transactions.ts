import { DescribeTransactionsApi } from '@gregor/protocol/messages/describe-transactions'
import type { TransactionPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * DescribeTransactions: v0
 *
 * Behavior:
 * - Returns the committed state, producer, timeout and partitions of transactional ids that this broker coordinates
 *   (KIP-664). Other ids get NOT_COORDINATOR, and unknown ids get TRANSACTIONAL_ID_NOT_FOUND.
 */
export const describeTransactionsHandler = serve(
  DescribeTransactionsApi,
  ({ transactions }: { readonly transactions: Pick<TransactionPort, 'describeTransactions'> }) => ({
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
