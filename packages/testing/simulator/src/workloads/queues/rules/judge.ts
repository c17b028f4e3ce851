import { judgeDeadLetters } from './dead-letters.ts'
import { judgeDelivery } from './each-delivery.ts'
import type { Evidence } from './evidence.ts'
import { judgeKeyOrder } from './key-order.ts'
import { judgeEnds } from './nothing-lost.ts'
import { judgeTries } from './tries.ts'

/** Throws a Violation of Q1 to Q9 unless all can be true that the workers of a group were told, who were done at `endMs`. */
export function judgeQueue(evidence: Evidence, endMs: number): void {
  for (const round of evidence.history.rounds) {
    for (const delivery of round.deliveries) judgeDelivery(evidence, delivery)
    judgeTries(evidence, round)
    judgeKeyOrder(evidence, round)
  }
  judgeDeadLetters(evidence)
  judgeEnds(evidence, endMs)
}
