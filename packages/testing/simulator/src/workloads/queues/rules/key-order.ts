import { groupBy } from '@gregor/base'
import { type Delivery, describeDelivery, type Round } from '../history.ts'
import { certainDeliveries, type Evidence, heldUntilMs, mayBeDeleted, mayBeExpired } from './evidence.ts'

/**
 * Q6: a record is delivered only after all earlier records with the same key have been delivered, and never while one
 * of them is in flight.
 */
export function checkKeyOrder(evidence: Evidence, round: Round): void {
  const { history, records } = evidence
  if (!history.group.orderedByKey) return
  const byKey = groupBy(certainDeliveries(evidence, round), ({ offset }) => records.get(offset)!.key?.toString())
  byKey.delete(undefined)
  for (const [key, deliveries] of byKey) {
    for (const later of deliveries) {
      const overtaken = deliveries.find((one) => one.offset < later.offset && overtakes(evidence, later, one))
      if (overtaken === undefined) continue
      throw history.violation('Q6', `key ${key}: ${describeDelivery(later)} overtakes ${describeDelivery(overtaken)}`)
    }
  }
}

function overtakes(evidence: Evidence, later: Delivery, earlier: Delivery): boolean {
  const { respondedMs } = later.fetch
  if (earlier.leaderEpoch < later.leaderEpoch || mayBeDeleted(evidence, earlier, respondedMs)) return false
  if (earlier.leaderEpoch === later.leaderEpoch) {
    return earlier.fetch === later.fetch || respondedMs < heldUntilMs(evidence, earlier)
  }
  // One leader may consider a record expired even though the next leader does not.
  return !mayBeExpired(evidence, evidence.records.get(earlier.offset)!, respondedMs)
}
