import { confirmed, type Delivery, describeDelivery, type Round, timeOf } from '../history.ts'
import type { Backoff } from '../settings.ts'
import { byRecord, CERTAIN_SHARE, certainDeliveries, type Evidence, heldUntilMs, mayBeDeleted } from './evidence.ts'

/** Jitter can shorten a backoff by up to 20%. */
const JITTER_SHARE = 0.8

/**
 * Checks the deliveries of each record in leader epoch order rather than in chronological order. A deposed leader may
 * deliver each record one more time before it steps down, but it cannot persist any state.
 */
export function checkAttempts(evidence: Evidence, round: Round): void {
  const all = byRecord(round.deliveries)
  for (const [offset, attempts] of byRecord(certainDeliveries(evidence, round))) {
    checkAttemptCount(evidence, { round, attempts, seen: all.get(offset)!.length })
    for (let next = 1; next < attempts.length; next++) checkNextAttempt(evidence, attempts[next - 1]!, attempts[next]!)
  }
}

function checkAttemptCount(
  { history }: Evidence,
  { round, attempts, seen }: { readonly round: Round; readonly attempts: readonly Delivery[]; readonly seen: number }
): void {
  const last = attempts.at(-1)!
  const { deliveryLimit } = history.group
  const leaderChanges = new Set(attempts.map(({ leaderEpoch }) => leaderEpoch)).size - 1
  if (last.offset < (round.resetTo ?? 0)) {
    throw history.violation('Q8', `${describeDelivery(last)} is below the reset offset ${round.resetTo}`)
  }
  if (attempts.length > deliveryLimit + leaderChanges) {
    const allowed = `a limit of ${deliveryLimit} and ${leaderChanges} leader changes`
    throw history.violation('Q3', `offset ${last.offset} was delivered ${attempts.length} times, with ${allowed}`)
  }
  if (last.count > seen + history.unansweredFetches) {
    const known = `${seen} deliveries and ${history.unansweredFetches} fetches without a response`
    throw history.violation('Q4', `${describeDelivery(last)} has a delivery count higher than ${known}`)
  }
}

function checkNextAttempt(evidence: Evidence, before: Delivery, next: Delivery): void {
  const { history } = evidence
  const fail = (invariant: string, what: string): never => {
    throw history.violation(invariant, `${describeDelivery(next)} follows ${describeDelivery(before)}${what}`)
  }
  const end = confirmed(before, 'accept', 'release', 'reject')
  const saved = end === undefined || mayBeDeleted(evidence, before, end.respondedMs) ? undefined : end
  const isSameLeader = before.leaderEpoch === next.leaderEpoch
  if (saved !== undefined && saved.verdict !== 'release') fail('Q2', `, whose ${saved.verdict} was confirmed`)
  const lockedUntilMs = heldUntilMs(evidence, before)
  if (isSameLeader && next.fetch.respondedMs < lockedUntilMs) fail('Q5', `, locked until ${timeOf(lockedUntilMs)}`)
  // After a leader change, the delivery count includes the previous delivery only if its outcome was persisted.
  const isCounted = isSameLeader || saved !== undefined
  if (next.count < before.count + (isCounted ? 1 : 0)) fail('Q4', '')
  if (isSameLeader && saved !== undefined) {
    const dueMs = saved.sentMs + backoffMs(history.group.backoff, before.count) * JITTER_SHARE * CERTAIN_SHARE
    if (next.fetch.respondedMs < dueMs) fail('Q7', `, whose backoff lasts until ${timeOf(dueMs)}`)
  }
}

function backoffMs(backoff: Backoff | undefined, count: number): number {
  if (backoff === undefined) return 0
  const factors = { fixed: 1, linear: count, exponential: 2 ** (count - 1) }
  return Math.min(backoff.firstMs * factors[backoff.mode], backoff.maxMs)
}
