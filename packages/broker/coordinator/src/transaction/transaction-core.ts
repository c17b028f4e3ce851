import { unreachable } from '@gregor/base'
import type { Now, ShardCore } from '../runtime/core.ts'
import { UndoLog } from '../runtime/undo-log.ts'
import { VersionedMap } from '../runtime/versioned-map.ts'
import { addPartitions, verifyPartitions } from './add-partitions.ts'
import { TransactionContext, type TransactionCoreOptions, type TransactionEffect } from './context.ts'
import { armExpiry, armTimeouts, deadlineOf } from './deadlines.ts'
import { describeTransaction, listTransactions } from './describe.ts'
import { confirmPrepared, endTransaction } from './end-transaction.ts'
import { beginMarkers, complete } from './ending.ts'
import type { TransactionEvent } from './events.ts'
import { initProducer } from './init-producer.ts'
import type { TransactionInput } from './inputs.ts'
import type { TransactionRecord } from './record-codec.ts'
import { adoptId, listMisplacedIds, releaseId } from './relocate.ts'
import type { TransactionsState } from './state.ts'
import { isPrepared, TransactionState } from './states.ts'
import { abortTimedOut, abortWithProducerId, removeExpired } from './sweeps.ts'

/** The transaction coordinator of one partition of __transaction_state (KIP-98, KIP-360, KIP-890). */
export class TransactionCore implements ShardCore<TransactionRecord, TransactionInput, TransactionEvent> {
  readonly undoLog = new UndoLog()
  /** Exposed for tests and metrics. Only the functions in this directory modify it. */
  readonly state: TransactionsState
  private readonly options: TransactionCoreOptions

  constructor(options: TransactionCoreOptions) {
    this.options = options
    const { undoLog } = this
    this.state = {
      transactions: new VersionedMap(undoLog),
      ending: new Map(),
      deadlines: new Map(),
      sweeps: { timeouts: false, expiry: false },
      deletedIds: options.mayAdopt === true ? new VersionedMap(undoLog) : undefined,
      nextTimer: 1
    }
  }

  replay({ transactionalId, value }: TransactionRecord): void {
    const { transactions, deletedIds } = this.state
    if (value !== null) return transactions.set(transactionalId, value)
    transactions.delete(transactionalId)
    deletedIds?.set(transactionalId, true)
  }

  /** Completes the transactions whose outcome is already in the log. */
  loaded(now: Now): readonly TransactionEffect[] {
    const context = new TransactionContext(this.state, this.options, now)
    const { transactions } = this.state
    for (const [transactionalId, transaction] of transactions.entries()) {
      if (isPrepared(transaction.state)) beginMarkers(context, transactionalId, transaction)
      else if (transaction.state === TransactionState.ongoing) {
        deadlineOf(context, transactionalId, transaction)
        armTimeouts(context)
      }
    }
    if (transactions.size > 0) armExpiry(context)
    return context.effects
  }

  handle(input: TransactionInput, now: Now): readonly TransactionEffect[] {
    const context = new TransactionContext(this.state, this.options, now)
    dispatch(context, input)
    return context.effects
  }
}

function dispatch(context: TransactionContext, input: TransactionInput): void {
  switch (input.type) {
    case 'init':
      return initProducer(context, input)
    case 'add-partitions':
      return addPartitions(context, input)
    case 'verify-partitions':
      return verifyPartitions(context, input)
    case 'end':
      return endTransaction(context, input)
    case 'describe':
      return describeTransaction(context, input)
    case 'list':
      return listTransactions(context, input)
    case 'markers-written':
    case 'complete-timer':
      return complete(context, input.task)
    case 'confirm-timer':
      return confirmPrepared(context, input.transactionalId)
    case 'timeouts-timer':
      return abortTimedOut(context)
    case 'abort-timed-out':
      return abortWithProducerId(context, input)
    case 'expiry-timer':
      return removeExpired(context)
    case 'list-misplaced':
      return listMisplacedIds(context, input)
    case 'adopt':
      return adoptId(context, input)
    case 'release':
      return releaseId(context, input)
    case 'relocation-done':
      context.state.deletedIds = undefined
      return undefined
    default:
      return unreachable(input)
  }
}
