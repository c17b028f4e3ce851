import { ErrorCode, buildRecordBatch } from '@gregor/protocol'
import { AddPartitionsToTxnApi } from '@gregor/protocol/messages/add-partitions-to-txn'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import type { Send, Transaction } from '../checker/history.ts'
import { Coordinator, CoordinatorKind } from './coordinator.ts'
import type { MortalActor } from './mortal-actor.ts'
import { type Batch, deliver } from './transactional-delivery.ts'

/**
 * The outcome of a transaction step. 'abort' means that the transaction can no longer commit, so the producer aborts it
 * and continues. 'over' means that the producer must exit, because it has been fenced, has expired or has crashed.
 */
export type Step = 'done' | 'abort' | 'over'

export interface SessionOptions {
  readonly transactionalId: string
  readonly timeoutMs: number
  /**
   * True for `transaction.version` 2 (KIP-890). Brokers then add partitions implicitly, and every transaction bumps the
   * epoch.
   */
  readonly implicit: boolean
}

interface Identity {
  readonly producerId: number
  readonly producerEpoch: number
}

/**
 * The result of interpreting a coordinator's response: a step outcome, a retriable error code, or undefined if there
 * was no response.
 */
type Verdict = Step | number | undefined

/** If a batch or an AddPartitionsToTxn request has not succeeded after this long, its transaction is aborted. */
const deliveryTimeoutMs = 4000

/** These error codes mean that the client must look up the coordinator again. */
const lostCoordinator: ReadonlySet<Verdict> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
])

/** Fatal EndTxn errors. The producer must exit, and the failed request did not commit anything. */
const endRefusals: ReadonlySet<number> = new Set([
  ErrorCode.PRODUCER_FENCED,
  // The coordinator aborted the transaction after a timeout. The abort bumped the epoch, as an EndTxn request would
  // have.
  ErrorCode.INVALID_TXN_STATE
])

/** The session of one transactional producer process. It tracks the epoch and runs one transaction at a time. */
export class TransactionalSession {
  readonly #actor: MortalActor
  readonly #options: SessionOptions
  readonly #coordinator: Coordinator
  #identity: Identity = { producerId: -1, producerEpoch: -1 }
  readonly #sequences = new Map<number, number>()
  /** The partitions that the coordinator has already added. Used only if `transaction.version` is below 2. */
  readonly #added = new Set<number>()
  /**
   * True if a request may still be in flight or the sequence numbers have a gap. The next transaction then needs a new
   * epoch, so that it is not affected by a late request. Used only if `transaction.version` is below 2.
   */
  #needsEpoch = false

  constructor(actor: MortalActor, options: SessionOptions) {
    this.#actor = actor
    this.#options = options
    this.#coordinator = new Coordinator(actor, CoordinatorKind.transaction, options.transactionalId)
  }

  /**
   * Initializes the transactional id. If `again` is true, the producer keeps its id and its epoch is bumped (KIP-360).
   */
  async initialize({ again = false }: { readonly again?: boolean } = {}): Promise<Step> {
    const { transactionalId, timeoutMs: transactionTimeoutMs } = this.#options
    const message = { transactionalId, transactionTimeoutMs, ...(again ? this.#identity : {}) }
    return this.#untilAnswered(async (node) => {
      const response = await this.#actor.ask(node, { api: InitProducerIdApi, version: 5, message })
      if (response === undefined) return undefined
      const { errorCode } = response
      this.#actor.expect('InitTransactions', errorCode, transactionalId)
      if (errorCode === ErrorCode.PRODUCER_FENCED) {
        if (!again) this.#actor.stage.complain(`${this.#actor.name}: a producer without an epoch is fenced`)
        return 'over'
      }
      if (errorCode !== ErrorCode.NONE) return errorCode
      this.#goOn(response)
      this.#needsEpoch = false
      return 'done'
    })
  }

  /** Writes the batches concurrently, at most one per partition. */
  async write(transaction: Transaction, sends: readonly Send[]): Promise<Step> {
    const { transactionalId, implicit } = this.#options
    const deadlineMs = this.#actor.stage.world.clock.monotonicMs() + deliveryTimeoutMs
    if (!implicit) {
      const step = await this.#addPartitions(sends, deadlineMs)
      if (step !== 'done') return step
    }
    transaction.sends.push(...sends)
    const batches = sends.map((send) => this.#build(send))
    const version = implicit ? 12 : 11
    const { delivered, certain } = await deliver(this.#actor, { transactionalId, version, batches, deadlineMs })
    if (!certain || !delivered) this.#needsEpoch = true
    if (this.#actor.crashed) return 'over'
    return delivered ? 'done' : 'abort'
  }

  /** Commits or aborts the transaction, retrying until the coordinator responds. */
  async end(transaction: Transaction, { commit }: { readonly commit: boolean }): Promise<Step> {
    const { implicit } = this.#options
    const step = implicit || this.#added.size > 0 ? await this.#askEnd(transaction, commit) : 'done'
    this.#added.clear()
    if (step !== 'done' || implicit || !this.#needsEpoch) return step
    return this.initialize({ again: true })
  }

  /** Sends AddPartitionsToTxn for the partitions that have not been added yet. */
  async #addPartitions(sends: readonly Send[], deadlineMs: number): Promise<Step> {
    const { transactionalId } = this.#options
    const partitions = sends.map(({ partition }) => partition).filter((partition) => !this.#added.has(partition))
    if (partitions.length === 0) return 'done'
    const { producerId, producerEpoch } = this.#identity
    const message = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: this.#actor.stage.topic, partitions }]
    }
    const ask = async (node: number): Promise<Verdict> => {
      const response = await this.#actor.ask(node, { api: AddPartitionsToTxnApi, version: 3, message })
      if (response === undefined) {
        this.#needsEpoch = true
        return undefined
      }
      const codes = response.resultsByTopicV3AndBelow.flatMap(({ resultsByPartition }) =>
        resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode)
      )
      for (const code of codes) this.#actor.expect('AddPartitionsToTxn', code, transactionalId)
      if (codes.includes(ErrorCode.PRODUCER_FENCED)) return 'over'
      const refused = codes.find((code) => code !== ErrorCode.NONE && code !== ErrorCode.OPERATION_NOT_ATTEMPTED)
      if (refused !== undefined) return refused
      for (const partition of partitions) this.#added.add(partition)
      return 'done'
    }
    return this.#untilAnswered(ask, deadlineMs)
  }

  async #askEnd(transaction: Transaction, committed: boolean): Promise<Step> {
    const { transactionalId, implicit } = this.#options
    const message = { transactionalId, ...this.#identity, committed }
    if (committed) {
      transaction.outcome = 'unknown'
      transaction.commitAskedMs = this.#actor.stage.world.clock.monotonicMs()
    }
    let certain = true
    return this.#untilAnswered(async (node) => {
      const response = await this.#actor.ask(node, { api: EndTxnApi, version: implicit ? 5 : 4, message })
      const code = response?.errorCode
      if (code !== undefined)
        this.#actor.expect('EndTxn', code, `${transactionalId}, ${committed ? 'commit' : 'abort'}`)
      if (response !== undefined && code === ErrorCode.NONE) {
        if (committed) transaction.outcome = 'committed'
        if (implicit) this.#goOn(response)
        return 'done'
      }
      if (code !== undefined && endRefusals.has(code)) {
        if (committed && certain) transaction.outcome = 'aborted'
        return 'over'
      }
      if (code === undefined) this.#needsEpoch = true
      // Only this error guarantees that the request had no effect.
      if (code !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) certain = false
      return code
    })
  }

  /** Retries a coordinator request until the outcome is known. Returns 'abort' if the deadline passes first. */
  async #untilAnswered(ask: (node: number) => Promise<Verdict>, deadlineMs = Infinity): Promise<Step> {
    const { clock } = this.#actor.stage.world
    for (let failures = 0; !this.#actor.crashed && clock.monotonicMs() < deadlineMs; failures++) {
      const node = await this.#coordinator.find()
      const verdict = node === undefined ? undefined : await ask(node)
      if (typeof verdict === 'string') return verdict
      if (verdict === undefined || lostCoordinator.has(verdict)) this.#coordinator.forget()
      await this.#actor.backOff(failures)
    }
    return this.#actor.crashed ? 'over' : 'abort'
  }

  #build(send: Send): Batch {
    const { partition, values } = send
    const baseSequence = this.#sequences.get(partition) ?? 0
    this.#sequences.set(partition, baseSequence + values.length)
    const { random } = this.#actor.stage.world
    const records = values.map((value) => ({
      key: Buffer.alloc(random.int(400), 'k'),
      value: Buffer.from(value),
      timestamp: Date.now()
    }))
    return { send, bytes: buildRecordBatch({ records, ...this.#identity, baseSequence, transactional: true }) }
  }

  /** Switches to a new epoch and resets the sequence numbers. */
  #goOn({ producerId, producerEpoch }: Identity): void {
    this.#identity = { producerId, producerEpoch }
    this.#sequences.clear()
  }
}
