import { groupBy } from '@gregor/base'
import type { Part } from './parts.ts'

/*
 * Since KIP-890, each transaction has its own epoch, and its markers have the next one. Older producers keep their
 * epoch, so their parts must be matched by time. A producer's transactions follow one another: all batches of one are
 * written before its first marker, and all of its markers before the next one begins. A marker can be late by any
 * amount, so a long gap between two markers proves nothing by itself.
 */

/** The brokers' clocks are assumed to differ by at most this, and a transaction is assumed to take longer. */
const NEAR_MS = 2
/** How far a producer's clock may be ahead of the brokers' clocks without a batch that shows it. */
const PRODUCER_SKEW_MS = 100
/** Bounds the search for the longest gap between two markers of one log. */
const GAPS_MAX = 64

/** `log` is an index into the caller's logs. */
export type Placed = Part & { readonly log: number }

/** `proven` relies only on the assumptions above. `likely` also assumes that no marker was late. */
export type Evidence = 'proven' | 'likely'

/** Committed parts that certainly belong to one transaction. */
export interface Group {
  readonly parts: Placed[]
  readonly epoch: number
  readonly hasOwnEpoch: boolean
  readonly firstMs: number
  lastMs: number
  /** Whether it belongs to a later transaction than the previous group. */
  readonly isNew: Record<Evidence, boolean>
}

/** One producer's transactions, in the order in which it committed them. */
export class Transactions {
  readonly groups: Group[] = []
  readonly open: readonly Placed[]
  /** How far the producer's timestamps are known to be ahead of the brokers' clocks. */
  readonly #aheadMs: number

  constructor(parts: readonly Placed[]) {
    this.open = parts.filter(({ marker }) => marker === undefined)
    const committed = parts
      .filter(({ marker }) => marker !== undefined)
      .sort(({ marker: a }, { marker: b }) => a!.epoch - b!.epoch || a!.atMs - b!.atMs)
    this.#aheadMs = committed.reduce((most, { stampedMs, marker }) => Math.max(most, stampedMs - marker!.atMs), 0)
    for (const [epoch, same] of groupBy(committed, ({ marker }) => marker!.epoch)) this.#addEpoch(epoch, same)
    for (const index of this.groups.keys()) this.#separate(index)
  }

  /** No marker of the part's transaction was written before this time. */
  endedAfterMs({ afterMs, previousMs, stampedMs }: Part): number {
    return Math.max(previousMs, afterMs - NEAR_MS, stampedMs - this.#aheadMs - PRODUCER_SKEW_MS)
  }

  /** Returns the index of the first group that may belong to the transaction of an open part, or -1. */
  firstMatch(part: Placed, evidence: Evidence): number {
    const { epoch } = part.data!
    return this.groups.findIndex((group) => {
      if (group.epoch === epoch + 1) return group.hasOwnEpoch || group.parts.every(({ data }) => data === undefined)
      if (group.epoch !== epoch || group.hasOwnEpoch || this.#follows(part, group)) return false
      return evidence === 'proven' || part.stampedMs - this.#aheadMs <= group.lastMs + NEAR_MS
    })
  }

  /** Returns the index of the first group that may belong to the same transaction as the given one. */
  startOf(index: number, evidence: Evidence): number {
    while (!this.groups[index]!.isNew[evidence]) index--
    return index
  }

  #follows(part: Placed, { firstMs, lastMs }: Group): boolean {
    return part.previousMs >= firstMs || this.endedAfterMs(part) > lastMs
  }

  #addEpoch(epoch: number, parts: readonly Placed[]): void {
    const hasOwnEpoch = parts.some(({ data }) => data !== undefined && data.epoch < epoch)
    let group: Group | undefined
    for (const part of parts) {
      const { atMs } = part.marker!
      if (
        group === undefined ||
        (!hasOwnEpoch && (atMs - group.firstMs > NEAR_MS || part.previousMs >= group.firstMs))
      ) {
        const isNew = { proven: group === undefined, likely: group === undefined }
        this.groups.push((group = { parts: [], epoch, hasOwnEpoch, firstMs: atMs, lastMs: atMs, isNew }))
      }
      group.parts.push(part)
      group.lastMs = atMs
    }
  }

  #separate(index: number): void {
    const { groups } = this
    const { parts, isNew } = groups[index]!
    if (isNew.proven) return
    const gapBefore = (at: number): number => groups[at]!.firstMs - groups[at - 1]!.lastMs
    const follows = (part: Placed): boolean => this.#follows(part, groups[index - 1]!)
    isNew.likely = isNew.proven = gapBefore(index) > NEAR_MS ? parts.some(follows) : parts.every(follows)
    // A transaction ends between two markers in one log, and most likely at the longest gap.
    const previousMs = parts.reduce((latest, part) => Math.max(latest, part.previousMs), -Infinity)
    let longest = index
    for (let at = index; at > Math.max(0, index - GAPS_MAX) && groups[at]!.firstMs > previousMs; at--)
      if (gapBefore(at) > gapBefore(longest)) longest = at
    if (previousMs > -Infinity) groups[longest]!.isNew.likely = true
    if (gapBefore(index) > PRODUCER_SKEW_MS) isNew.likely = true
  }
}

export const transactionsIn = (logs: readonly { readonly parts: readonly Part[] }[]): Transactions[] =>
  Array.from(
    groupBy(
      logs.flatMap(({ parts }, log) => parts.map((part) => ({ ...part, log }))),
      ({ producerId }) => producerId
    ).values(),
    (parts) => new Transactions(parts)
  )
