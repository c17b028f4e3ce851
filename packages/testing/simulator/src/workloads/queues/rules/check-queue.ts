import { checkDeadLetters } from './dead-letters.ts'
import { checkDelivery } from './each-delivery.ts'
import type { Evidence } from './evidence.ts'
import { checkKeyOrder } from './key-order.ts'
import { checkNothingLost } from './nothing-lost.ts'
import { checkAttempts } from './attempts.ts'

/** Throws a Violation (Q1 to Q9) if a group's workers got inconsistent responses. The workers finished at `endMs`. */
export function checkQueue(evidence: Evidence, endMs: number): void {
  for (const round of evidence.history.rounds) {
    for (const delivery of round.deliveries) checkDelivery(evidence, delivery)
    checkAttempts(evidence, round)
    checkKeyOrder(evidence, round)
  }
  checkDeadLetters(evidence)
  checkNothingLost(evidence, endMs)
}
