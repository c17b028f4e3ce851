import { ErrorCode } from '@gregor/protocol'
import { committedResponse } from '../runtime/core.ts'
import { transactionAppendError } from './responses.ts'
import type { TransactionContext } from './context.ts'
import { deadlineOf, armTimeouts } from './deadlines.ts'
import type { AddPartitionsInput, VerifyPartitionsInput } from './inputs.ts'
import { withPartitions } from './metadata.ts'
import { includesAll } from './partitions.ts'
import { checkClaim } from './request-checks.ts'
import { isPrepared, TransactionState } from './states.ts'

/**
 * AddPartitionsToTxn (key 24) and AddOffsetsToTxn (key 25). Responds once the change is committed. Concurrent requests
 * are written to the log one after another. Such requests may come from the leaders of the different partitions that a
 * producer writes to (KIP-890).
 */
export function addPartitions(context: TransactionContext, input: AddPartitionsInput): void {
  const { transactionalId, topics, clientVersion, requestId } = input
  const { transactions } = context.state
  const transaction = transactions.get(transactionalId)
  if (transaction !== undefined && isPrepared(transaction.state)) {
    return context.respond(requestId, ErrorCode.CONCURRENT_TRANSACTIONS)
  }
  const rejection = checkClaim(transaction, input)
  if (transaction === undefined || rejection !== ErrorCode.NONE) return context.respond(requestId, rejection)
  const committed = transactions.committed(transactionalId)
  const inLog =
    committed === transaction &&
    transaction.state === TransactionState.ongoing &&
    includesAll(transaction.partitions, topics)
  if (inLog) return context.respond(requestId, ErrorCode.NONE)
  const value = withPartitions(transaction, { added: topics, clientVersion, nowMs: context.now.wallMs })
  context.append(transactionalId, value, {
    responses: [committedResponse(requestId, ErrorCode.NONE, transactionAppendError)]
  })
  deadlineOf(context, transactionalId, value)
  armTimeouts(context)
}

/** AddPartitionsToTxn with verifyOnly (KIP-890, part 1). Only committed state is considered. */
export function verifyPartitions(context: TransactionContext, input: VerifyPartitionsInput): void {
  const transaction = context.state.transactions.committed(input.transactionalId)
  const rejection = checkClaim(transaction, input)
  const respond = (codeOf: (topic: string, partition: number) => number): void =>
    context.respond(input.requestId, codeOf)
  if (transaction === undefined || rejection !== ErrorCode.NONE) return respond(() => rejection)
  if (isPrepared(transaction.state)) return respond(() => ErrorCode.CONCURRENT_TRANSACTIONS)
  const { partitions } = transaction
  return respond((topic, partition) =>
    partitions.get(topic)?.has(partition) === true ? ErrorCode.NONE : ErrorCode.TRANSACTION_ABORTABLE
  )
}
