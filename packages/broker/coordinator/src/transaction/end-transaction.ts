import { invariant } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { CommittedResponse } from '../runtime/core.ts'
import { acceptedProducer, NEEDS_PRODUCER_ID, producerFailure, committedProducer } from './responses.ts'
import type { TransactionContext } from './context.ts'
import { armTimeouts } from './deadlines.ts'
import { bumpsEpochs, decideEnd, needsNextProducer } from './end-decision.ts'
import { beginMarkers } from './ending.ts'
import type { TransactionEvent } from './events.ts'
import type { EndInput } from './inputs.ts'
import { identityAfter, isExhausted, NONE, prepared, type TransactionMetadata, TransactionVersion } from './metadata.ts'
import { isPrepared } from './states.ts'

/** How long the coordinator waits before it retries an unconfirmed append of a transaction's outcome. */
const CONFIRM_MS = 500

/** EndTxn (key 26). Responds once the outcome is committed. The markers are written afterwards. */
export function endTransaction(context: TransactionContext, input: EndInput): void {
  const { transactionalId, requestId, commit, clientVersion, freshProducerId } = input
  const transaction = context.state.transactions.get(transactionalId)
  const decision = decideEnd(transaction, input)
  if (decision !== 'prepare') return context.respond(requestId, alreadyDecided(decision.errorCode, transaction, input))
  const needsNext = needsNextProducer(transaction!, input)
  if (needsNext && freshProducerId === undefined) return context.respond(requestId, NEEDS_PRODUCER_ID)
  const value = prepared(transaction!, {
    commit,
    bumps: bumpsEpochs(clientVersion),
    clientVersion,
    nextProducerId: needsNext ? freshProducerId! : NONE,
    nowMs: context.now.wallMs
  })
  const response = bumpsEpochs(clientVersion) ? acceptedProducer(identityAfter(value)) : producerFailure(ErrorCode.NONE)
  return appendPrepared(context, transactionalId, { value, responses: [committedProducer(requestId, response)] })
}

/** A retried request gets the same response as the original. */
function alreadyDecided(errorCode: ErrorCode, transaction: TransactionMetadata | undefined, input: EndInput) {
  const reports = errorCode === ErrorCode.NONE && transaction !== undefined && bumpsEpochs(input.clientVersion)
  return reports ? acceptedProducer(transaction) : producerFailure(errorCode)
}

/**
 * Aborts a transaction and bumps the epoch to fence the producer, regardless of the producer's protocol. If the
 * producer id has run out of epochs, the abort needs a new id. Without a new id, a producer that retried its own EndTxn
 * would get the last epoch, which is reserved for fencing.
 */
export function prepareFencingAbort(
  context: TransactionContext,
  transactionalId: string,
  options: {
    readonly transaction: TransactionMetadata
    readonly freshProducerId?: number | undefined
    readonly cause: Extract<TransactionEvent, { readonly type: 'aborting' }>['cause']
    readonly responses?: readonly CommittedResponse[]
  }
): void {
  const { transaction, freshProducerId, cause, responses = [] } = options
  const needsNext = isExhausted(transaction.producerEpoch)
  invariant(
    !needsNext || freshProducerId !== undefined,
    'a new producer id must be available when the epochs are exhausted',
    {
      transactionalId
    }
  )
  const value = prepared(transaction, {
    commit: false,
    bumps: true,
    clientVersion: TransactionVersion.v2,
    nextProducerId: needsNext ? freshProducerId! : NONE,
    nowMs: context.now.wallMs
  })
  context.emit({ type: 'aborting', transactionalId, producerId: transaction.producerId, cause })
  appendPrepared(context, transactionalId, { value, responses })
}

function appendPrepared(
  context: TransactionContext,
  transactionalId: string,
  { value, responses }: { readonly value: TransactionMetadata; readonly responses: readonly CommittedResponse[] }
): void {
  context.append(transactionalId, value, {
    responses,
    whenComplete: (next, errorCode) => onPreparedStored(next, transactionalId, errorCode)
  })
}

function onPreparedStored(context: TransactionContext, transactionalId: string, errorCode: number): void {
  const { transactions } = context.state
  if (errorCode === ErrorCode.NONE) {
    const transaction = transactions.committed(transactionalId)
    if (transaction !== undefined && isPrepared(transaction.state)) beginMarkers(context, transactionalId, transaction)
    return
  }
  // If the log rejected the record, it is rolled back and has no effect. If the result of the append is unknown, the
  // record is written again.
  const transaction = transactions.get(transactionalId)
  if (transaction !== undefined && isPrepared(transaction.state)) {
    context.after(CONFIRM_MS, { type: 'confirm-timer', transactionalId })
  } else armTimeouts(context)
}

/**
 * Appends the outcome again if the first append was not confirmed. Committing the second append also commits the first.
 */
export function confirmPrepared(context: TransactionContext, transactionalId: string): void {
  const transaction = context.state.transactions.get(transactionalId)
  if (transaction === undefined || !isPrepared(transaction.state)) return
  if (context.state.ending.get(transactionalId)?.prepared === transaction) return
  appendPrepared(context, transactionalId, { value: transaction, responses: [] })
}
