import type { BatchHeader } from '@gregor/protocol'
import type { AbortedTransaction } from '../types.ts'

/**
 * The transactions that a compaction pass meets: which batches were aborted, and which end markers still have records.
 * All of them are decided.
 */
export class TransactionsInPass {
  /** By producer, ascending. */
  readonly #abortedOf = new Map<number, AbortedTransaction[]>()
  readonly #byMarker = new Map<number, AbortedTransaction>()
  /** Producers whose present transaction has had records in this pass. */
  readonly #withRecords = new Set<number>()

  constructor(aborted: readonly AbortedTransaction[]) {
    for (const transaction of aborted) {
      this.#byMarker.set(transaction.lastOffset, transaction)
      const others = this.#abortedOf.get(transaction.producerId)
      if (others === undefined) this.#abortedOf.set(transaction.producerId, [transaction])
      else others.push(transaction)
    }
  }

  /** Whether a batch of records belongs to an aborted transaction. */
  isAborted({ producerId, baseOffset }: BatchHeader): boolean {
    const transactions = this.#abortedOf.get(producerId)
    if (transactions === undefined) return false
    let low = 0
    let high = transactions.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (transactions[middle]!.lastOffset < baseOffset) low = middle + 1
      else high = middle
    }
    const next = transactions[low]
    return next !== undefined && next.firstOffset <= baseOffset
  }

  /** The transaction that a control batch aborts, if it does. */
  abortedBy({ baseOffset }: BatchHeader): AbortedTransaction | undefined {
    return this.#byMarker.get(baseOffset)
  }

  /** The pass meets a batch with records of a transaction. */
  sawRecords({ producerId }: BatchHeader): void {
    this.#withRecords.add(producerId)
  }

  /** The pass meets an end marker. Returns whether records of its transaction are left. */
  sawMarker({ producerId }: BatchHeader): { readonly hadRecords: boolean } {
    return { hadRecords: this.#withRecords.delete(producerId) }
  }
}
