import type { ProducerStateManager } from '../producers/producer-state-manager.ts'
import type { MirrorHistory } from './history.ts'

/**
 * Drops the producers with ambiguous ids for each mirror promotion between the offsets `from` and `to`, inclusive. Call
 * this before any batch at or after `from` is added to the producer state. Appends and recovery both call this
 * function, so all replicas forget the same producers.
 */
export function forgetAmbiguousProducers(
  producers: ProducerStateManager,
  history: MirrorHistory | undefined,
  from: number,
  to: number
): void {
  if (history === undefined) return
  for (const { offset, ambiguousProducerIdsEnd } of history.promotions) {
    if (offset >= from && offset <= to) producers.forgetBelow(ambiguousProducerIdsEnd)
  }
}
