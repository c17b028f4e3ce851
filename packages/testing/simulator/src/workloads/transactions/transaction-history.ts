import { Violation, type WorkloadShape } from '../../types.ts'
import type { Send } from '../history/sends.ts'
import { describeTransaction, type ProducerIdentity, type Transaction } from './transaction.ts'
import { TransactionLog } from './transaction-log.ts'

export class TransactionHistory {
  readonly logs: readonly TransactionLog[]
  readonly transactions: Transaction[] = []
  readonly #ofSend = new Map<Send, Transaction>()
  /** The latest producer id and epoch that InitProducerId returned, by transactional id. */
  readonly #newest = new Map<string, ProducerIdentity>()

  /** For each transactional id, the number of InitProducerId requests and how many of them have an unknown outcome. */
  readonly #takeovers = new Map<string, { asked: number; unanswered: number }>()

  constructor({ topics }: WorkloadShape) {
    this.logs = topics.flatMap(({ name, partitions }) =>
      Array.from({ length: partitions }, (_, index) => new TransactionLog(name, index))
    )
  }

  logsOf(topic: string): readonly TransactionLog[] {
    return this.logs.filter((log) => log.topic === topic)
  }

  begin(start: Pick<Transaction, 'transactionalId' | 'process' | 'identity'>): Transaction {
    const transaction: Transaction = {
      ...start,
      id: this.transactions.length,
      sends: [],
      copied: [],
      outcome: 'aborted',
      added: false
    }
    this.transactions.push(transaction)
    return transaction
  }

  added(transaction: Transaction, log: TransactionLog, send: Send): void {
    transaction.sends.push({ log, send })
    this.#ofSend.set(send, transaction)
  }

  transactionOf(send: Send): Transaction {
    return this.#ofSend.get(send)!
  }

  /**
   * Registers an InitProducerId request. Returns its sequence number, which is used to detect whether another producer
   * sent a later request.
   */
  asksFor(transactionalId: string): number {
    const { asked, unanswered } = this.#takeovers.get(transactionalId) ?? { asked: 0, unanswered: 0 }
    this.#takeovers.set(transactionalId, { asked: asked + 1, unanswered: unanswered + 1 })
    return asked + 1
  }

  answered(transactionalId: string): void {
    this.#takeovers.get(transactionalId)!.unanswered--
  }

  /**
   * T2: throws if an EndTxn request failed because the producer was fenced, even though no other producer could have
   * taken over its transactional id.
   */
  fenced(transaction: Transaction, takeover: number): void {
    const { transactionalId, identity } = transaction
    const { asked, unanswered } = this.#takeovers.get(transactionalId)!
    if (asked !== takeover || unanswered > 0) return
    // Producers are not necessarily initialized in the order in which they sent their requests.
    if (isOlder(identity, this.#newest.get(transactionalId)!)) return
    throw new Violation(
      'T2',
      `${describeTransaction(transaction)} was fenced, although no other producer used its transactional id`
    )
  }

  /** Stores the result of InitProducerId and checks that no epoch is assigned twice (T2). */
  initialized(transactionalId: string, identity: ProducerIdentity, fencedBefore: ProducerIdentity | undefined): void {
    if (fencedBefore !== undefined && !isOlder(fencedBefore, identity)) {
      throw new Violation(
        'T2',
        `${transactionalId} was assigned ${describe(identity)} after it had been assigned ${describe(fencedBefore)}`
      )
    }
    const newest = this.#newest.get(transactionalId)
    if (newest === undefined || isOlder(newest, identity)) this.#newest.set(transactionalId, identity)
  }

  /** Returns the latest known producer id and epoch. All older ids and epochs have been fenced. */
  newest(transactionalId: string): ProducerIdentity | undefined {
    return this.#newest.get(transactionalId)
  }

  /** T2: throws if a request succeeded even though the producer was already fenced when it sent the request. */
  accepted(transaction: Transaction, what: string, fencedBefore: ProducerIdentity | undefined): void {
    if (fencedBefore === undefined || !isOlder(transaction.identity, fencedBefore)) return
    const who = describeTransaction(transaction)
    throw new Violation('T2', `${what} of ${who} was accepted after ${describe(fencedBefore)} had been assigned`)
  }
}

const describe = ({ producerId, producerEpoch }: ProducerIdentity): string =>
  `producer ${producerId} in epoch ${producerEpoch}`

/** Epochs never overflow in a run, so each transactional id keeps one producer id. */
function isOlder(one: ProducerIdentity, other: ProducerIdentity): boolean {
  return one.producerId === other.producerId
    ? one.producerEpoch < other.producerEpoch
    : one.producerId < other.producerId
}
