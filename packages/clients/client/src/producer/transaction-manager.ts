import { invariant } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { TxnOffsetCommitApi } from '@gregor/protocol/messages/txn-offset-commit'
import { checked } from '../checked.ts'
import type { Connection } from '../connection.ts'
import { type CommittedOffset, noMember, offsetTopics } from '../consumer/group-offsets.ts'
import type { ClientContext } from '../context.ts'
import { KafkaError } from '../errors.ts'
import { retry } from '../retry.ts'
import type { BatchIdentity, IdentitySource, ProducerId } from './producer-ids.ts'

const DEFAULT_TIMEOUT_MS = 60_000
/**
 * The first version of EndTxn and TxnOffsetCommit that supports transaction.version 2. Version 6 of TxnOffsetCommit
 * requires topic ids.
 */
const versions = { min: 5, max: 5 }

export interface TransactionOptions {
  readonly transactionalId: string
  /** The coordinator aborts a transaction that stays open longer than this. */
  readonly timeoutMs?: number
}

/**
 * The transaction state of a producer. This requires transaction.version 2 (KIP-890), where brokers add partitions and
 * groups to a transaction implicitly. Each transaction has its own epoch, so a delayed request cannot affect the next
 * transaction.
 */
export class TransactionManager implements IdentitySource {
  readonly #context: ClientContext
  readonly #options: TransactionOptions
  readonly #signal: AbortSignal
  /** 'commit' and 'abort' mean that EndTxn has been sent but its outcome is not known yet. */
  #state: 'uninitialized' | 'ready' | 'open' | 'commit' | 'abort' = 'uninitialized'
  #id: ProducerId = { producerId: -1, producerEpoch: -1 }
  readonly #sequences = new Map<string, number>()
  #isEmpty = true
  #abortCause: KafkaError | undefined
  #fenced: KafkaError | undefined
  #coordinator: Connection | undefined

  constructor(context: ClientContext, options: TransactionOptions, signal: AbortSignal) {
    this.#context = context
    this.#options = options
    this.#signal = signal
  }

  async init(): Promise<void> {
    this.#expect('uninitialized')
    const { transactionalId, timeoutMs: transactionTimeoutMs = DEFAULT_TIMEOUT_MS } = this.#options
    await this.#updateId('initialize', (coordinator) => {
      if ((coordinator.features['transaction.version'] ?? 0) < 2)
        throw new KafkaError('transactions require transaction.version 2', { code: ErrorCode.UNSUPPORTED_VERSION })
      return coordinator.request(InitProducerIdApi, { transactionalId, transactionTimeoutMs })
    })
    this.#state = 'ready'
  }

  begin(): void {
    this.#expect('ready')
    this.#state = 'open'
  }

  checkOpen(): void {
    this.#expect('open')
    if (this.#abortCause === undefined) return
    const { message, code } = this.#abortCause
    throw new KafkaError(`the transaction must be aborted: ${message}`, { code, retriable: false })
  }

  requireAbort(cause: KafkaError): void {
    this.#abortCause ??= cause
  }

  async sendOffsets(group: string, offsets: readonly CommittedOffset[], member = noMember): Promise<void> {
    this.checkOpen()
    if (offsets.length === 0) return
    this.#isEmpty = false
    const { cluster, pause } = this.#context
    const { transactionalId } = this.#options
    const message = { transactionalId, groupId: group, ...this.#id, ...member, topics: offsetTopics(offsets) }
    const attempt = async (): Promise<void> => {
      const coordinator = await cluster.coordinator(group, pause)
      const { topics } = await coordinator.request(TxnOffsetCommitApi, message, versions)
      for (const { errorCode } of topics.flatMap(({ partitions }) => partitions))
        checked(errorCode, `cannot add the offsets of group ${group} to the transaction`)
    }
    await retry(this.#context, attempt, { signal: this.#signal }).catch((error: unknown) => {
      if (error instanceof KafkaError) this.requireAbort(error)
      throw error
    })
  }

  async end(outcome: 'commit' | 'abort'): Promise<void> {
    if (this.#state !== outcome) {
      if (outcome === 'commit') this.checkOpen()
      else this.#expect('open')
    }
    this.#state = outcome
    const message = { transactionalId: this.#options.transactionalId, ...this.#id, committed: outcome === 'commit' }
    try {
      // The coordinator learns about a transaction from its first write.
      if (!this.#isEmpty) await this.#updateId(outcome, (broker) => broker.request(EndTxnApi, message, versions))
    } catch (error) {
      if (!(error instanceof KafkaError) || error.retriable) throw error
      if (error.code === ErrorCode.PRODUCER_FENCED || error.code === ErrorCode.INVALID_PRODUCER_EPOCH)
        this.#fenced = error
      this.#state = 'open'
      this.requireAbort(error)
      throw error
    }
    this.#state = 'ready'
    this.#sequences.clear()
    this.#isEmpty = true
    this.#abortCause = undefined
  }

  async acquire(partition: string): Promise<BatchIdentity> {
    this.#isEmpty = false
    return { ...this.#id, baseSequence: this.#sequences.get(partition) ?? 0 }
  }

  release(partition: string, { baseSequence }: BatchIdentity): void {
    this.#sequences.set(partition, baseSequence)
  }

  /** A failed batch forces an abort, which bumps the epoch and resets all sequence numbers. */
  discard(): void {}

  #expect(state: 'uninitialized' | 'ready' | 'open'): void {
    if (this.#fenced !== undefined) throw this.#fenced
    invariant(this.#state === state, `the transaction state must be ${state}`)
  }

  /** Sends a request that returns a new producer id or epoch. Looks up the coordinator again after each failure. */
  #updateId(
    action: string,
    request: (coordinator: Connection) => Promise<ProducerId & { readonly errorCode: number }>
  ): Promise<void> {
    const { cluster } = this.#context
    const { transactionalId } = this.#options
    const attempt = async (): Promise<void> => {
      const coordinator = this.#coordinator ?? (await cluster.transactionCoordinator(transactionalId))
      this.#coordinator = undefined
      const { errorCode, producerId, producerEpoch } = await request(coordinator)
      checked(errorCode, `cannot ${action} transaction ${transactionalId}`)
      this.#id = { producerId, producerEpoch }
      this.#coordinator = coordinator
    }
    return retry(this.#context, attempt, { signal: this.#signal })
  }
}
