import { ErrorCode } from '@gregor/protocol'
import type { TransactionContext } from './context.ts'
import type { MarkerTask } from './marker-task.ts'
import { completed, type TransactionMetadata } from './metadata.ts'
import { listed } from './partitions.ts'
import { TransactionState } from './states.ts'

/** If the log rejected a completion record, the coordinator waits this long before it appends the record again. */
const COMPLETE_RETRY_MS = 500

/** Called once the outcome is committed and final. Schedules the marker writes to the partitions. */
export function beginMarkers(
  context: TransactionContext,
  transactionalId: string,
  transaction: TransactionMetadata
): void {
  const { ending } = context.state
  if (ending.get(transactionalId)?.prepared === transaction) return
  const { producerId, producerEpoch, clientVersion } = transaction
  const task: MarkerTask = {
    transactionalId,
    producerId,
    producerEpoch,
    commit: transaction.state === TransactionState.prepareCommit,
    topics: listed(transaction.partitions),
    coordinatorEpoch: context.coordinatorEpoch,
    transactionVersion: clientVersion,
    decidedMs: Math.floor(transaction.lastUpdateMs)
  }
  ending.set(transactionalId, { task, prepared: transaction })
  if (task.topics.length === 0) complete(context, task)
  else context.emit({ type: 'markers-due', task })
}

/** Called once all partitions have the marker. The transaction is complete when the completion record is committed. */
export function complete(context: TransactionContext, task: MarkerTask): void {
  const { transactionalId } = task
  const ending = context.state.ending.get(transactionalId)
  if (ending?.task !== task) return
  const { transactions } = context.state
  if (transactions.committed(transactionalId) !== ending.prepared) {
    context.state.ending.delete(transactionalId)
    return
  }
  const newest = transactions.get(transactionalId)
  // The completion record and later records may still be unconfirmed. Appending the latest record again confirms all of
  // them.
  const value = newest === ending.prepared ? completed(newest, context.now.wallMs) : newest
  context.append(transactionalId, value ?? null, {
    whenComplete: (next, errorCode) => onCompletedStored(next, task, errorCode)
  })
}

function onCompletedStored(context: TransactionContext, task: MarkerTask, errorCode: number): void {
  const { ending } = context.state
  const { transactionalId, producerId, commit } = task
  const ended = ending.get(transactionalId)
  if (ended?.task !== task) return
  if (errorCode !== ErrorCode.NONE) {
    context.after(COMPLETE_RETRY_MS, { type: 'complete-timer', task })
    return
  }
  ending.delete(transactionalId)
  const durationMs = Math.max(context.now.wallMs - ended.prepared.startMs, 0)
  context.emit({ type: 'completed', transactionalId, producerId, commit, durationMs })
}
