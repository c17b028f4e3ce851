import { compilePattern } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { TransactionState as DescribedTransaction } from '@gregor/protocol/messages/describe-transactions'
import type { TransactionState as ListedTransaction } from '@gregor/protocol/messages/list-transactions'
import type { TransactionContext } from './context.ts'
import type { DescribeInput, ListInput } from './inputs.ts'
import type { TransactionMetadata } from './metadata.ts'
import { listed } from './partitions.ts'

/** DescribeTransactions (key 65) for one transactional id, based on committed state. */
export function describeTransaction(context: TransactionContext, { transactionalId, requestId }: DescribeInput): void {
  const transaction = context.state.transactions.committed(transactionalId)
  if (transaction === undefined) {
    return context.respond(requestId, describeFailure(transactionalId, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND))
  }
  const { state, timeoutMs, startMs, producerId, producerEpoch, partitions } = transaction
  return context.respond(requestId, {
    errorCode: ErrorCode.NONE,
    transactionalId,
    transactionState: state,
    transactionTimeoutMs: timeoutMs,
    transactionStartTimeMs: startMs,
    producerId,
    producerEpoch,
    topics: listed(partitions)
  })
}

export function describeFailure(transactionalId: string, errorCode: number): DescribedTransaction {
  return {
    errorCode,
    transactionalId,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: []
  }
}

/** ListTransactions (key 66) for one coordinator partition, based on committed state. */
export function listTransactions(context: TransactionContext, { filters, matchesId, requestId }: ListInput): void {
  const found: ListedTransaction[] = []
  for (const [transactionalId, transaction] of context.state.transactions.committedEntries()) {
    if (!matches(transaction, filters, context.now.wallMs) || !matchesId(transactionalId)) continue
    const { producerId, state } = transaction
    found.push({ transactionalId, producerId, transactionState: state })
  }
  context.respond(requestId, found)
}

function matches(
  { producerId, state, startMs }: TransactionMetadata,
  { producerIdFilters, stateFilters, durationFilter }: ListInput['filters'],
  nowMs: number
): boolean {
  if (producerIdFilters.length > 0 && !producerIdFilters.includes(producerId)) return false
  if (stateFilters.length > 0 && !stateFilters.includes(state)) return false
  return durationFilter < 0 || nowMs - startMs > durationFilter
}

/**
 * Builds a filter from a client's regular expression (KIP-1152). The expression must match the entire transactional id.
 * It follows the same rules as topic patterns. Null and the empty string match every id. Returns undefined if the
 * expression is not valid.
 */
export function idFilter(pattern: string | null): ((transactionalId: string) => boolean) | undefined {
  if (pattern === null || pattern === '') return () => true
  const compiled = compilePattern(pattern)
  return typeof compiled === 'string' ? undefined : compiled
}
