import { countLeading } from '@gregor/base'
import type { BatchHeader } from '@gregor/protocol'
import type { AbortedTransaction } from '../types.ts'

/** Tracks which batches belong to aborted transactions, and which transactions still have records in this pass. */
export class TransactionsInPass {
  /** Aborted transactions by producer id, in ascending order. */
  readonly #abortedOf = new Map<number, AbortedTransaction[]>()
  readonly #byMarker = new Map<number, AbortedTransaction>()
  /** The producers for which this pass has already seen records from the current transaction. */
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
    const next = transactions[countLeading(transactions, ({ lastOffset }) => lastOffset < baseOffset)]
    return next !== undefined && next.firstOffset <= baseOffset
  }

  /** Returns the transaction that a control batch aborts, if any. */
  abortedBy({ baseOffset }: BatchHeader): AbortedTransaction | undefined {
    return this.#byMarker.get(baseOffset)
  }

  /** Called for each transactional data batch. */
  sawRecords({ producerId }: BatchHeader): void {
    this.#withRecords.add(producerId)
  }

  /** Called for each end marker. Returns whether any records of its transaction remain. */
  sawMarker({ producerId }: BatchHeader): { readonly hadRecords: boolean } {
    return { hadRecords: this.#withRecords.delete(producerId) }
  }
}
