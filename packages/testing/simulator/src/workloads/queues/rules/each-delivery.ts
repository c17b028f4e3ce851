import { type Delivery, describeDelivery, type LogRecord, timeOf } from '../history.ts'
import { contentOf, type Evidence, timeHeader } from './evidence.ts'

export function checkDelivery(evidence: Evidence, delivery: Delivery): void {
  const { history, records } = evidence
  const { deliveryLimit, readCommitted } = history.group
  const fail = (invariant: string, what: string): never => {
    throw history.violation(invariant, `${describeDelivery(delivery)} ${what}`)
  }
  const record = records.get(delivery.offset) ?? fail('Q8', 'is not a record in the log')
  if (delivery.record !== undefined && contentOf(delivery.record) !== contentOf(record)) {
    fail('Q8', `has ${contentOf(delivery.record)}, but the log has ${contentOf(record)}`)
  }
  if (readCommitted && record.aborted) fail('Q8', 'belongs to an aborted transaction')
  if (delivery.count < 1) fail('Q4', 'has no delivery count')
  if (delivery.count > deliveryLimit) fail('Q3', `exceeds the limit of ${deliveryLimit}`)
  const untimely = whyUntimely(evidence, delivery, record)
  if (untimely !== undefined) fail('Q7', untimely)
}

/** Checks the delivery time against the leader's clock, allowing for clock jumps. */
function whyUntimely(evidence: Evidence, { fetch }: Delivery, record: LogRecord): string | undefined {
  const { leastMs, mostMs } = evidence.clocks.get(fetch.nodeId)!
  const deliverAtMs = timeHeader(evidence, record, 'deliver-at') ?? -Infinity
  const expiresAtMs = timeHeader(evidence, record, 'expires-at') ?? Infinity
  if (fetch.respondedMs + mostMs < deliverAtMs) return `is due at ${timeOf(deliverAtMs)}`
  if (fetch.requestedMs + leastMs > expiresAtMs) return `expired at ${timeOf(expiresAtMs)}`
  return undefined
}
