import { ErrorCode } from '@gregor/protocol'
import type { TransactionContext } from './context.ts'
import { deadlineOf, armExpiry, armTimeouts } from './deadlines.ts'
import { prepareFencingAbort } from './end-transaction.ts'
import type { TransactionInput } from './inputs.ts'
import { isExhausted, type TransactionMetadata } from './metadata.ts'
import { isPrepared, TransactionState } from './states.ts'

/** Aborts timed-out transactions and fences their producers. Drops the deadlines of transactions that have ended. */
export function abortTimedOut(context: TransactionContext): void {
  context.state.sweeps.timeouts = false
  let ongoing = 0
  const { transactions, deadlines } = context.state
  for (const transactionalId of deadlines.keys()) {
    // Check both the latest and the committed state, because an uncommitted outcome may be rolled back.
    const states = [transactions.get(transactionalId)?.state, transactions.committed(transactionalId)?.state]
    if (!states.includes(TransactionState.ongoing)) deadlines.delete(transactionalId)
  }
  for (const [transactionalId, transaction] of transactions.entries()) {
    if (transaction.state !== TransactionState.ongoing) continue
    ongoing++
    if (!isTimedOut(context, transactionalId, transaction)) continue
    if (isExhausted(transaction.producerEpoch)) context.emit({ type: 'producer-id-due', transactionalId })
    else prepareFencingAbort(context, transactionalId, { transaction, cause: 'timeout' })
  }
  if (ongoing > 0) armTimeouts(context)
}

/** Resumes an abort that was waiting for a producer id, unless the transaction has ended in the meantime. */
export function abortWithProducerId(
  context: TransactionContext,
  { transactionalId, freshProducerId }: Extract<TransactionInput, { readonly type: 'abort-timed-out' }>
): void {
  const transaction = context.state.transactions.get(transactionalId)
  if (transaction?.state !== TransactionState.ongoing || !isTimedOut(context, transactionalId, transaction)) return
  prepareFencingAbort(context, transactionalId, { transaction, freshProducerId, cause: 'timeout' })
}

function isTimedOut(context: TransactionContext, transactionalId: string, transaction: TransactionMetadata): boolean {
  if (context.isOffered(transactionalId)) return false
  return deadlineOf(context, transactionalId, transaction).monotonicMs < context.now.monotonicMs
}

/** Deletes transactional ids that have no open transaction and have been idle for transactional.id.expiration.ms. */
export function removeExpired(context: TransactionContext): void {
  const { transactions, sweeps, ending } = context.state
  sweeps.expiry = false
  const expirationMs = context.settings['transactional.id.expiration.ms']
  for (const [transactionalId, { state, lastUpdateMs }] of transactions.entries()) {
    const busy = state === TransactionState.ongoing || isPrepared(state) || ending.has(transactionalId)
    if (busy || lastUpdateMs + expirationMs > context.now.wallMs) continue
    context.append(transactionalId, null, {
      whenComplete(next, errorCode) {
        if (errorCode === ErrorCode.NONE) next.emit({ type: 'expired', transactionalId })
      }
    })
  }
  if (transactions.size > 0) armExpiry(context)
}
