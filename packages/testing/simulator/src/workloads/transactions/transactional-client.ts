import { ErrorCode } from '@gregor/protocol'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { Violation } from '../../types.ts'
import { type ClientProcess, CoordinatorKind } from '../client/client-process.ts'
import { CoordinatorLink } from '../client/coordinator-link.ts'
import { checkCode } from '../history/codes.ts'
import { addPartitions } from './add-partitions.ts'
import { commitOffsets, type TransactionalOffsets } from './commit-offsets.ts'
import type { ProducerState, Step, TransactionalClientOptions } from './producer-state.ts'
import { makeBatch, type NewValues, sendAll } from './send-batches.ts'
import { describeTransaction, type ProducerIdentity, type Transaction } from './transaction.ts'
import type { TransactionHistory } from './transaction-history.ts'
import type { TransactionLog } from './transaction-log.ts'

export interface Delivery {
  readonly log: TransactionLog
  readonly values: NewValues
}

/** Models a real client's transactional producer, which runs one transaction at a time. */
export class TransactionalClient implements ProducerState {
  readonly process: ClientProcess
  readonly history: TransactionHistory
  readonly options: TransactionalClientOptions
  readonly coordinator: CoordinatorLink
  #identity: ProducerIdentity = { producerId: -1, producerEpoch: -1 }
  /** The number that the history assigned to this producer's last InitProducerId request. */
  #takeover = 0
  readonly #sequences = new Map<TransactionLog, number>()
  needsEpoch = false
  clockRefuses = false

  constructor(process: ClientProcess, history: TransactionHistory, options: TransactionalClientOptions) {
    this.process = process
    this.history = history
    this.options = options
    const { transactionalId: key } = options
    this.coordinator = new CoordinatorLink(process, { kind: CoordinatorKind.transaction, key })
  }

  /** Takes over the transactional id. If `again` is true, only the epoch changes, not the producer id (KIP-360). */
  async initialize(again = false): Promise<Step> {
    const { transactionalId, timeoutMs: transactionTimeoutMs } = this.options
    const fencedBefore = this.history.newest(transactionalId)
    const message = { transactionalId, transactionTimeoutMs, ...(again ? this.#identity : {}) }
    for (let failures = 0; ; failures++) {
      this.#takeover = this.history.asksFor(transactionalId)
      const response = await this.coordinator.ask({ api: InitProducerIdApi, version: 5, message })
      const errorCode = response?.errorCode
      if (response !== undefined) this.history.answered(transactionalId)
      if (errorCode !== undefined) checkCode('InitTransactions', errorCode, this.process.name)
      if (response !== undefined && errorCode === ErrorCode.NONE) {
        const { producerId, producerEpoch } = response
        this.history.initialized(transactionalId, { producerId, producerEpoch }, fencedBefore)
        this.#proceed({ producerId, producerEpoch })
        this.needsEpoch = false
        return 'done'
      }
      if (errorCode === ErrorCode.PRODUCER_FENCED) {
        if (!again) throw new Violation('B24', `${this.process.name}: a producer was fenced before it had an epoch`)
        return 'fenced'
      }
      this.coordinator.isLost(errorCode)
      await this.process.pause(failures)
    }
  }

  begin(): Transaction {
    const { transactionalId } = this.options
    return this.history.begin({ transactionalId, process: this.process.name, identity: this.#identity })
  }

  async write(transaction: Transaction, deliveries: readonly Delivery[]): Promise<Step> {
    if (!this.options.implicit) {
      const logs = deliveries.map(({ log }) => log)
      const step = await addPartitions(this, transaction, logs)
      if (step !== 'done') return step
    }
    const batches = deliveries.map(({ log, values }) => {
      const baseSequence = this.#sequences.get(log) ?? 0
      this.#sequences.set(log, baseSequence + values.length)
      return makeBatch(this, { transaction, log, values, baseSequence })
    })
    return sendAll(this, transaction, batches)
  }

  async commitOffsets(transaction: Transaction, offsets: TransactionalOffsets): Promise<Step> {
    return commitOffsets(this, transaction, offsets)
  }

  /** Retries until there is a response. 'abort' means that the commit was rejected and nothing was committed. */
  async end(transaction: Transaction, commit: boolean): Promise<Step> {
    const { implicit } = this.options
    const step = implicit || transaction.added ? await this.#sendEndTxn(transaction, commit) : 'done'
    if (step !== 'done' || implicit || !this.needsEpoch) return step
    return this.initialize(true)
  }

  async #sendEndTxn(transaction: Transaction, committed: boolean): Promise<Step> {
    const { transactionalId, implicit } = this.options
    const version = implicit ? 5 : 4
    const message = { transactionalId, ...transaction.identity, committed }
    if (committed) transaction.outcome = 'asked'
    for (let unclear = false, failures = 0; ; failures++) {
      const fencedBefore = this.history.newest(transactionalId)
      const response = await this.coordinator.ask({ api: EndTxnApi, version, message })
      const errorCode = response?.errorCode
      if (errorCode !== undefined) checkCode('EndTxn', errorCode, describeTransaction(transaction))
      if (response !== undefined && errorCode === ErrorCode.NONE) {
        this.history.accepted(transaction, committed ? 'the commit' : 'the abort', unclear ? undefined : fencedBefore)
        if (committed) transaction.outcome = 'committed'
        if (implicit) this.#proceed(response)
        return 'done'
      }
      // After a transaction timeout, a producer that uses the old protocol is fenced. A KIP-890 producer is not fenced.
      // Instead, it gets an error indicating that the transaction had a different outcome.
      if (implicit && errorCode === ErrorCode.PRODUCER_FENCED) this.history.fenced(transaction, this.#takeover)
      const rejection = rejections.get(errorCode ?? -1)
      if (rejection !== undefined) {
        if (committed && !unclear) transaction.outcome = 'aborted'
        return rejection
      }
      this.coordinator.isLost(errorCode)
      if (errorCode === undefined) this.needsEpoch = true
      // Only this error guarantees that the request had no effect.
      if (errorCode !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) unclear = true
      await this.process.pause(failures)
    }
  }

  /** Switches to a new epoch. Sequences restart at 0. */
  #proceed({ producerId, producerEpoch }: ProducerIdentity): void {
    this.#identity = { producerId, producerEpoch }
    this.#sequences.clear()
  }
}

/** These errors mean that a transaction has definitely failed, unless an earlier request had already ended it. */
const rejections: ReadonlyMap<number, Step> = new Map<number, Step>([
  [ErrorCode.PRODUCER_FENCED, 'fenced'],
  // The transaction timed out. The coordinator aborted it and bumped the epoch, just as it would have done for an
  // EndTxn request.
  [ErrorCode.INVALID_TXN_STATE, 'fenced'],
  [ErrorCode.TRANSACTION_ABORTABLE, 'abort']
])
