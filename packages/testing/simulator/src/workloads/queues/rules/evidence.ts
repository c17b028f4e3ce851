import { groupBy } from '@gregor/base'
import { confirmed, type Delivery, headerText, type LogRecord, type QueueHistory, type Round } from '../history.ts'
import type { ClockRange } from '../settings.ts'

/** Everything that is known about one group and one partition at the end of a run. */
export interface Evidence {
  readonly history: QueueHistory
  /** The partition's records, keyed and sorted by offset. Includes deleted records, but not transaction markers. */
  readonly records: ReadonlyMap<number, LogRecord>
  /** The records of the dead-letter topic, by partition. */
  readonly deadLetters: readonly (readonly LogRecord[])[]
  /** Maps each node id to the minimum and maximum skew of that node's clock. */
  readonly clocks: ReadonlyMap<number, ClockRange>
}

/** A broker's clock may run slightly fast, so only this fraction of a duration is guaranteed. */
export const CERTAIN_SHARE = 0.9

/** Groups deliveries by offset. The deliveries of each offset are in the order in which the leaders made them. */
export function byRecord(deliveries: readonly Delivery[]): Map<number, Delivery[]> {
  const inOrder = deliveries.toSorted((one, other) => one.leaderEpoch - other.leaderEpoch || one.count - other.count)
  return groupBy(inOrder, ({ offset }) => offset)
}

/**
 * Returns the deliveries that definitely belong to this round. After a reset, a leader may keep using its old state
 * until the next time it tries to persist that state. A confirmed acknowledgement proves that the leader has the new
 * state.
 */
export function certainDeliveries(evidence: Evidence, { resetTo, mayRestart, deliveries }: Round): Delivery[] {
  if (mayRestart) return []
  if (resetTo === undefined) return deliveries
  const proofs = deliveries.flatMap((delivery) => {
    const saved = confirmed(delivery, 'accept', 'release', 'reject')
    const isProof = saved !== undefined && !mayBeDeleted(evidence, delivery, saved.respondedMs)
    return isProof ? [{ delivery, atMs: saved.respondedMs }] : []
  })
  return deliveries.filter((one) =>
    proofs.some(
      ({ delivery, atMs }) =>
        delivery === one || (atMs < one.fetch.requestedMs && delivery.leaderEpoch <= one.leaderEpoch)
    )
  )
}

/** There are no locks below the log start offset, so the leader accepts any acknowledgement in that range. */
export function mayBeDeleted({ records }: Evidence, { offset }: { readonly offset: number }, atMs: number): boolean {
  const { deletedSinceMs } = records.get(offset)!
  return deletedSinceMs < Infinity && deletedSinceMs <= atMs
}

/** Whether at least one broker's clock says that the record has expired. */
export function mayBeExpired(evidence: Evidence, record: LogRecord, atMs: number): boolean {
  const expiresAtMs = timeHeader(evidence, record, 'expires-at')
  return expiresAtMs !== undefined && [...evidence.clocks.values()].some(({ mostMs }) => atMs + mostMs >= expiresAtMs)
}

/** Returns undefined if the record does not have the header, or if the group ignores the header. */
export function timeHeader(
  { history }: Evidence,
  record: LogRecord,
  name: 'deliver-at' | 'expires-at'
): number | undefined {
  const text = history.group.timeHeaders ? headerText(record, name) : undefined
  return text === undefined ? undefined : Number(text)
}

/** Returns the last time at which the worker definitely held the lock, assuming that the leader is correct. */
export function heldUntilMs(evidence: Evidence, delivery: Delivery): number {
  const { fetch, acknowledgements } = delivery
  const lockMs = evidence.history.group.lockMs * CERTAIN_SHARE
  let untilMs = fetch.requestedMs + lockMs
  for (const { verdict, outcome, sentMs, respondedMs } of acknowledgements) {
    // A confirmation proves that the worker held the lock, even if the response arrives late.
    const isProof = outcome === 'confirmed' && !mayBeDeleted(evidence, delivery, respondedMs)
    if (isProof) untilMs = verdict === 'renew' ? sentMs + lockMs : sentMs
    else if (verdict !== 'renew' && outcome !== 'refused') untilMs = Math.min(untilMs, sentMs)
  }
  return Math.min(untilMs, fetch.session.aliveUntilMs)
}

export function contentOf({ key, value, headers }: Pick<LogRecord, 'key' | 'value' | 'headers'>): string {
  const pairs = headers.map((header) => `${header.key}=${header.value?.toString()}`)
  return `key ${key?.toString()}, value ${value?.toString()}, headers [${pairs.join(', ')}]`
}
