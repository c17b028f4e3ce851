import type { ProducerStateManager } from '../producers/producer-state-manager.ts'
import type { MirrorHistory } from './history.ts'

/**
 * Applies the promotions at the offsets from `from` to `to`, inclusive. No batch at or after `from` may have been
 * tracked yet. Appends and recovery both call this function, so all replicas forget the same producers.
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
