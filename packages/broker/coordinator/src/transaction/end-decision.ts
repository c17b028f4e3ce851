import { ErrorCode } from '@gregor/protocol'
import type { EndInput } from './inputs.ts'
import { EPOCH_MAX, isExhausted, type TransactionMetadata, TransactionVersion } from './metadata.ts'
import { checkClaim } from './request-checks.ts'
import { isComplete, isPrepared, TransactionState } from './states.ts'

/**
 * Either 'prepare' (store the outcome) or an error code. NONE means that the transaction has already ended with the
 * requested outcome.
 */
type EndDecision = { readonly errorCode: ErrorCode } | 'prepare'

const reject = (errorCode: ErrorCode): EndDecision => ({ errorCode })
const done = reject(ErrorCode.NONE)
const invalid = reject(ErrorCode.INVALID_TXN_STATE)
const wait = reject(ErrorCode.CONCURRENT_TRANSACTIONS)

/** Whether the producer gets a new epoch at the end of each transaction, as with EndTxn v5 (KIP-890). */
export const bumpsEpochs = (clientVersion: TransactionVersion): boolean => clientVersion >= TransactionVersion.v2

export function decideEnd(transaction: TransactionMetadata | undefined, input: EndInput): EndDecision {
  if (transaction === undefined) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  return bumpsEpochs(input.clientVersion) ? decideWithBump(transaction, input) : decideWithoutBump(transaction, input)
}

/** The producer uses one epoch for many transactions. A request that repeats the last outcome is a no-op. */
function decideWithoutBump(transaction: TransactionMetadata, input: EndInput): EndDecision {
  const rejection = checkClaim(transaction, input)
  if (rejection !== ErrorCode.NONE) return reject(rejection)
  const { state } = transaction
  if (state === TransactionState.ongoing) return 'prepare'
  if (isPrepared(state)) return wait
  return state === outcomeOf(input) ? done : invalid
}

/**
 * The producer gets a new epoch at the end of each transaction. A request with the previous epoch is a retry. A request
 * with the current epoch is new. An abort succeeds even if no transaction is open, because the producer may not know
 * whether a partition was added.
 *
 * While markers are being written, every request gets a retriable error, regardless of its epoch. The producer already
 * has its next epoch, and may end its next transaction before the current one is complete. If the producer were fenced,
 * that next transaction would be lost.
 */
function decideWithBump(transaction: TransactionMetadata, input: EndInput): EndDecision {
  const { state, producerId, producerEpoch } = transaction
  if (isPrepared(state)) return wait
  const repeats = repeatsLast(transaction, input)
  if (producerId !== input.producerId && !repeats) return reject(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  if (isComplete(state) && repeats) return state === outcomeOf(input) ? done : invalid
  if (producerId !== input.producerId || producerEpoch !== input.producerEpoch) return reject(ErrorCode.PRODUCER_FENCED)
  if (state === TransactionState.ongoing) return 'prepare'
  return input.commit ? invalid : 'prepare'
}

/**
 * Whether this is a retry of the request that ended the last transaction. A retry is possible only if that request
 * bumped the epoch or replaced a producer id that had run out of epochs. If the transaction ended without a bump, the
 * previous epoch belongs to another producer instance, which has been fenced.
 */
function repeatsLast(transaction: TransactionMetadata, { producerId, producerEpoch }: EndInput): boolean {
  if (transaction.clientVersion < TransactionVersion.v2) return false
  if (transaction.producerId === producerId) return transaction.producerEpoch === producerEpoch + 1
  return (
    transaction.previousProducerId === producerId && producerEpoch === EPOCH_MAX - 1 && transaction.producerEpoch === 0
  )
}

const outcomeOf = ({ commit }: EndInput): TransactionState =>
  commit ? TransactionState.completeCommit : TransactionState.completeAbort

/** Whether the producer needs a new producer id after this transaction. */
export function needsNextProducer({ producerEpoch }: TransactionMetadata, { clientVersion }: EndInput): boolean {
  return bumpsEpochs(clientVersion) && isExhausted(producerEpoch)
}
