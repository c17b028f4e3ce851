import { confirmed, type Delivery, describeDelivery, type LogRecord, mayHave } from '../history.ts'
import { lettersByRecord } from './dead-letters.ts'
import { byRecord, type Evidence, mayBeDeleted, mayBeExpired } from './evidence.ts'

/** Checks Q1. The group has reported by `endMs` that it is done, so every record must have reached a terminal state. */
export function checkNothingLost(evidence: Evidence, endMs: number): void {
  const { history, records } = evidence
  const { group } = history
  const attempts = byRecord(history.round.deliveries)
  const letters = lettersByRecord(evidence)
  const startOffset = history.round.resetTo ?? (group.offsetReset === 'earliest' ? 0 : Math.min(...attempts.keys()))
  for (const record of records.values()) {
    const { offset, aborted } = record
    if (offset < startOffset || (aborted && group.readCommitted) || mayBeDeleted(evidence, record, endMs)) continue
    if (letters.has(offset)) continue
    const deliveries = attempts.get(offset) ?? []
    const rejected = deliveries.find((one) => confirmed(one, 'reject') !== undefined)
    if (rejected !== undefined && group.deadLetters !== 'none' && !history.round.mayRestart) {
      throw history.violation('Q9', `${describeDelivery(rejected)} was rejected, but has no dead letter`)
    }
    if (deliveries.some((one) => mayHave(one, 'accept'))) continue
    if (group.deadLetters === 'none' && mayBeDropped(evidence, { record, deliveries, endMs })) continue
    const last = deliveries.at(-1)
    const outcome = last === undefined ? 'it was never delivered' : `the last delivery was ${describeDelivery(last)}`
    throw history.violation('Q1', `offset ${offset} was neither accepted nor dead-lettered: ${outcome}`)
  }
}

/** If there is no dead-letter topic, a discarded record leaves no trace. */
function mayBeDropped(
  evidence: Evidence,
  { record, deliveries, endMs }: { record: LogRecord; deliveries: readonly Delivery[]; endMs: number }
): boolean {
  const { group, unansweredFetches } = evidence.history
  const counted = Math.max(0, ...deliveries.map(({ count }) => count))
  return (
    deliveries.some((one) => mayHave(one, 'reject')) ||
    counted + unansweredFetches >= group.deliveryLimit ||
    mayBeExpired(evidence, record, endMs)
  )
}
