import { ErrorCode } from '@gregor/protocol'
import { acceptedProducer, NEEDS_PRODUCER_ID, producerFailure, committedProducer } from './responses.ts'
import type { TransactionContext } from './context.ts'
import { armExpiry } from './deadlines.ts'
import { prepareFencingAbort } from './end-transaction.ts'
import type { InitInput } from './inputs.ts'
import { created, isExhausted, NONE, restarted, type TransactionMetadata } from './metadata.ts'
import { isPrepared, TransactionState } from './states.ts'

/**
 * InitProducerId (key 22) with a transactional id. Fences the previous producer with that id. If a transaction is
 * ongoing, it is aborted first. Until the abort completes, the producer gets a retriable error
 * (CONCURRENT_TRANSACTIONS).
 */
export function initProducer(context: TransactionContext, input: InitInput): void {
  const { transactionalId, timeoutMs, requestId, freshProducerId } = input
  const transaction = context.state.transactions.get(transactionalId)
  const reject = (errorCode: ErrorCode): void => context.respond(requestId, producerFailure(errorCode))
  if (transaction === undefined) {
    if (freshProducerId === undefined) return context.respond(requestId, NEEDS_PRODUCER_ID)
    return store(context, input, created(freshProducerId, timeoutMs, context.now.wallMs))
  }
  if (isPrepared(transaction.state)) return reject(ErrorCode.CONCURRENT_TRANSACTIONS)
  if (!canContinue(transaction, input)) return reject(ErrorCode.PRODUCER_FENCED)
  if (transaction.state === TransactionState.ongoing) {
    if (isExhausted(transaction.producerEpoch) && freshProducerId === undefined) {
      return context.respond(requestId, NEEDS_PRODUCER_ID)
    }
    const response = producerFailure(ErrorCode.CONCURRENT_TRANSACTIONS)
    return prepareFencingAbort(context, transactionalId, {
      transaction,
      freshProducerId,
      cause: 'a new instance of the producer',
      responses: [committedProducer(requestId, response)]
    })
  }
  if (rotates(transaction, input)) return rotate(context, input, transaction)
  const next = nextEpoch(transaction, input)
  if (next === undefined) return reject(ErrorCode.PRODUCER_FENCED)
  const { producerId } = transaction
  return store(context, input, restarted(transaction, { producerId, ...next, timeoutMs, nowMs: context.now.wallMs }))
}

/**
 * If a producer sends a producer id, it must be the current id. The previous id is also accepted if the epochs for that
 * id are exhausted. In that case, the producer is retrying a request whose response was lost (KIP-360).
 */
function canContinue(transaction: TransactionMetadata, { expected }: InitInput): boolean {
  if (expected === undefined || expected.producerId === transaction.producerId) return true
  return expected.producerId === transaction.previousProducerId && isExhausted(expected.producerEpoch)
}

function rotates({ producerEpoch }: TransactionMetadata, { expected }: InitInput): boolean {
  return isExhausted(producerEpoch) && (expected === undefined || expected.producerEpoch === producerEpoch)
}

function rotate(context: TransactionContext, input: InitInput, transaction: TransactionMetadata): void {
  const { freshProducerId, timeoutMs, expected } = input
  if (freshProducerId === undefined) return context.respond(input.requestId, NEEDS_PRODUCER_ID)
  const value = restarted(transaction, {
    producerId: freshProducerId,
    producerEpoch: 0,
    lastProducerEpoch: expected === undefined ? NONE : transaction.producerEpoch,
    timeoutMs,
    nowMs: context.now.wallMs
  })
  return store(context, input, value)
}

/** Returns undefined if the producer is fenced. */
function nextEpoch(
  { producerEpoch, lastProducerEpoch }: TransactionMetadata,
  { expected }: InitInput
): Pick<TransactionMetadata, 'producerEpoch' | 'lastProducerEpoch'> | undefined {
  if (expected === undefined) return { producerEpoch: producerEpoch + 1, lastProducerEpoch: NONE }
  if (expected.producerEpoch === producerEpoch) {
    return { producerEpoch: producerEpoch + 1, lastProducerEpoch: producerEpoch }
  }
  // The producer is retrying its last request.
  return expected.producerEpoch === lastProducerEpoch ? { producerEpoch, lastProducerEpoch } : undefined
}

function store(
  context: TransactionContext,
  { transactionalId, requestId }: InitInput,
  value: TransactionMetadata
): void {
  const { producerId, producerEpoch } = value
  context.append(transactionalId, value, {
    responses: [committedProducer(requestId, acceptedProducer(value))],
    whenComplete(next, errorCode) {
      if (errorCode !== ErrorCode.NONE) return
      next.emit({ type: 'initialized', transactionalId, producerId, producerEpoch })
    }
  })
  armExpiry(context)
}
