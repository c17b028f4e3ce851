import { groupBy } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { AcknowledgementBatchInput } from '@gregor/protocol/messages/share-acknowledge'
import { type Acknowledgement, AcknowledgeType, type Delivery, type Verdict } from '../history.ts'

/** A record that a worker believes it has locked. */
export interface Held {
  readonly partition: number
  readonly delivery: Delivery
}

export interface Decision extends Held {
  readonly verdict: Verdict
}

/** The acknowledgements in one request, tracked until the response arrives. */
export class SentAcknowledgements {
  readonly #decisions: ReadonlyMap<number, readonly Decision[]>
  readonly #sent = new Map<number, Acknowledgement[]>()

  constructor(decisions: readonly Decision[], sentMs: number) {
    const inOrder = decisions.toSorted((one, other) => one.delivery.offset - other.delivery.offset)
    this.#decisions = groupBy(inOrder, ({ partition }) => partition)
    for (const [partition, some] of this.#decisions) {
      const sent = some.map(({ delivery, verdict }) => {
        const acknowledgement: Acknowledgement = { verdict, sentMs, outcome: 'unknown', respondedMs: Infinity }
        delivery.acknowledgements.push(acknowledgement)
        return acknowledgement
      })
      this.#sent.set(partition, sent)
    }
  }

  get partitions(): number[] {
    return [...this.#decisions.keys()]
  }

  /**
   * Adjacent offsets form one batch. A batch has one acknowledgement type per offset, or a single type if it is the
   * same for all offsets.
   */
  batchesOf(partition: number): AcknowledgementBatchInput[] {
    const runs: { firstOffset: number; lastOffset: number; types: number[] }[] = []
    for (const { delivery, verdict } of this.#decisions.get(partition) ?? []) {
      const { offset } = delivery
      if (runs.at(-1)?.lastOffset !== offset - 1) runs.push({ firstOffset: offset, lastOffset: offset, types: [] })
      const run = runs.at(-1)!
      run.lastOffset = offset
      run.types.push(AcknowledgeType[verdict])
    }
    return runs.map(({ types, ...range }) => ({
      ...range,
      acknowledgeTypes: new Set(types).size === 1 ? types.slice(0, 1) : types
    }))
  }

  /** Returns whether any acknowledgement was confirmed. */
  answer(partition: number, errorCode: number, respondedMs: number): boolean {
    const sent = this.#sent.get(partition) ?? []
    for (const acknowledgement of sent) {
      acknowledgement.respondedMs = respondedMs
      if (errorCode === ErrorCode.NONE) acknowledgement.outcome = 'confirmed'
      if (errorCode === ErrorCode.INVALID_RECORD_STATE) acknowledgement.outcome = 'refused'
    }
    return sent.length > 0 && errorCode === ErrorCode.NONE
  }
}
