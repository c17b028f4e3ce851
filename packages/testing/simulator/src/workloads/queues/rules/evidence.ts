import { groupBy } from '@gregor/base'
import { confirmed, type Delivery, headerText, type LogRecord, type QueueHistory, type Round } from '../history.ts'
import type { ClockRange } from '../settings.ts'

/** All that is known in the end of one group and one partition. */
export interface Evidence {
  readonly history: QueueHistory
  /** Of the partition, by offset and in order, deleted ones too. Markers of transactions are not among them. */
  readonly records: ReadonlyMap<number, LogRecord>
  /** Of the dead-letter topic, by its partitions. */
  readonly deadLetters: readonly (readonly LogRecord[])[]
  /** By node id. */
  readonly clocks: ReadonlyMap<number, ClockRange>
}

/** The share of a duration that has certainly not passed for a broker, whose clock may run a little fast. */
export const CERTAIN_SHARE = 0.9

/** The deliveries of each record, by offset, in the order in which its leaders made them. */
export function byRecord(deliveries: readonly Delivery[]): Map<number, Delivery[]> {
  const inOrder = deliveries.toSorted((one, other) => one.leaderEpoch - other.leaderEpoch || one.count - other.count)
  return groupBy(inOrder, ({ offset }) => offset)
}

/**
 * The deliveries that are certainly of this round. After a reset a leader may go on with the state that it had, until it
 * tries to save something. A confirmed acknowledgement shows that it has the new one.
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

/** Below the log start a lock is gone, and every acknowledgement is confirmed. */
export function mayBeDeleted({ records }: Evidence, { offset }: { readonly offset: number }, atMs: number): boolean {
  const { deletedSinceMs } = records.get(offset)!
  return deletedSinceMs < Infinity && deletedSinceMs <= atMs
}

/** Whether the record has expired by the clock of some broker. */
export function mayBeExpired(evidence: Evidence, record: LogRecord, atMs: number): boolean {
  const expiresAtMs = timeHeader(evidence, record, 'expires-at')
  return expiresAtMs !== undefined && [...evidence.clocks.values()].some(({ mostMs }) => atMs + mostMs >= expiresAtMs)
}

/** Undefined = the record has none, or the group does not obey it. */
export function timeHeader(
  { history }: Evidence,
  record: LogRecord,
  name: 'deliver-at' | 'expires-at'
): number | undefined {
  const text = history.group.timeHeaders ? headerText(record, name) : undefined
  return text === undefined ? undefined : Number(text)
}

/** Until when the worker certainly had the lock, if the leader keeps its word. */
export function heldUntilMs(evidence: Evidence, delivery: Delivery): number {
  const { fetch, acknowledgements } = delivery
  const lockMs = evidence.history.group.lockMs * CERTAIN_SHARE
  let untilMs = fetch.requestedMs + lockMs
  for (const { verdict, outcome, sentMs, respondedMs } of acknowledgements) {
    // Only the holder of a lock gets a confirmation, however late it comes.
    const isProof = outcome === 'confirmed' && !mayBeDeleted(evidence, delivery, respondedMs)
    if (isProof) untilMs = verdict === 'renew' ? sentMs + lockMs : sentMs
    else if (verdict !== 'renew' && outcome !== 'refused') untilMs = Math.min(untilMs, sentMs)
  }
  return Math.min(untilMs, fetch.session.aliveUntilMs)
}

/** Key, value and headers, for a comparison and for its message. */
export function contentOf({ key, value, headers }: Pick<LogRecord, 'key' | 'value' | 'headers'>): string {
  const pairs = headers.map((header) => `${header.key}=${header.value?.toString()}`)
  return `key ${key?.toString()}, value ${value?.toString()}, headers [${pairs.join(', ')}]`
}
