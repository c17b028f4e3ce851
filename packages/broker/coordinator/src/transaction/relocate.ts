// Relocates a transactional id that Kafka stored in the wrong partition.
import { ErrorCode } from '@gregor/protocol'
import { type Adoption, COPIED, type Misplaced, type RelocationInput } from '../relocation/inputs.ts'
import { committedResponse } from '../runtime/core.ts'
import type { TransactionContext } from './context.ts'
import { armExpiry, armTimeouts } from './deadlines.ts'
import { prepareFencingAbort } from './end-transaction.ts'
import { NONE } from './metadata.ts'
import type { TransactionRecord } from './record-codec.ts'
import { isPrepared, TransactionState } from './states.ts'

type InputOf<Type> = Extract<RelocationInput<TransactionRecord>, { readonly type: Type }>

export function listMisplacedIds(context: TransactionContext, input: InputOf<'list-misplaced'>): void {
  const listed: Misplaced<TransactionRecord>[] = []
  for (const [transactionalId, value] of context.state.transactions.entries()) {
    if (!input.isMisplaced(transactionalId)) continue
    const isFinal = isAtRest(context, transactionalId)
    const records = isFinal ? [{ transactionalId, value }] : []
    listed.push({ key: transactionalId, records, isUndecided: !isFinal, isFinal })
  }
  context.respond(input.requestId, listed)
}

/** Whether the id can be moved. A transaction that is committing or aborting must first complete in this partition. */
function isAtRest({ state: { transactions, ending } }: TransactionContext, transactionalId: string): boolean {
  const transaction = transactions.get(transactionalId)
  if (transaction === undefined || transaction !== transactions.committed(transactionalId)) return false
  return !isPrepared(transaction.state) && !ending.has(transactionalId)
}

/** Copies a transactional id that this partition does not have yet. The producer can continue its transaction. */
export function adoptId(context: TransactionContext, { requestId, misplaced }: InputOf<'adopt'>): void {
  const { transactions, deletedIds } = context.state
  const { key, isUndecided } = misplaced
  const value = misplaced.records[0]?.value ?? undefined
  const isKnown = transactions.has(key) || deletedIds?.has(key) === true
  if (isKnown || value === undefined) {
    const own = transactions.committed(key)
    return context.respond(requestId, {
      wasCopied: false,
      isComplete: own !== undefined || deletedIds?.committed(key) === true,
      // If the producer ids match, this partition's record was derived from an earlier copy of the misplaced record.
      isSuperseded: own?.producerId !== value?.producerId,
      isAwaited: isUndecided && !isKnown
    })
  }
  context.append(key, value, { responses: [committedResponse<Adoption | number>(requestId, COPIED, (code) => code)] })
  if (value.state === TransactionState.ongoing) armTimeouts(context)
  armExpiry(context)
}

/** Deletes a transactional id. If a new producer instance has started, first aborts the old instance's transaction. */
export function releaseId(context: TransactionContext, { requestId, key, isSuperseded }: InputOf<'release'>): void {
  if (!isAtRest(context, key)) return context.respond(requestId, ErrorCode.NONE)
  const transaction = context.state.transactions.get(key)!
  const responses = [committedResponse(requestId, ErrorCode.NONE, (code) => code)]
  if (!isSuperseded || transaction.state !== TransactionState.ongoing) return context.append(key, null, { responses })
  // No producer will use this record again, so no new producer id is needed.
  const cause = 'a new instance of the producer'
  prepareFencingAbort(context, key, { transaction, freshProducerId: NONE, cause, responses })
}
