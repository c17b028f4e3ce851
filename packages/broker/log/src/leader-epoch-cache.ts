import type { LeaderEpoch, Offset } from '@gregor/base'
import { invariant, NO_EPOCH } from '@gregor/base'
import type { EpochStart } from './checkpoint.ts'
import type { EpochEnd } from './types.ts'

/**
 * The start offset of each leader epoch in a partition's log (KIP-101, KIP-279). There is one entry for each leader
 * change within the retained log.
 *
 * Invariant: epochs and start offsets strictly increase.
 */
export class LeaderEpochCache {
  #entries: EpochStart[]

  constructor(entries: readonly EpochStart[] = []) {
    this.#entries = []
    for (const entry of entries) this.assign(entry.epoch, entry.startOffset)
  }

  get entries(): readonly EpochStart[] {
    return this.#entries
  }

  /** Returns -1 if the cache is empty. */
  get latestEpoch(): LeaderEpoch {
    return this.#entries.at(-1)?.epoch ?? NO_EPOCH
  }

  /** Stores `startOffset` as the start of `epoch`, and drops conflicting entries. Returns whether anything changed. */
  assign(epoch: LeaderEpoch, startOffset: Offset): boolean {
    invariant(epoch >= 0 && startOffset >= 0, 'an epoch and its start offset must not be negative', {
      epoch,
      startOffset
    })
    const latest = this.#entries.at(-1)
    if (latest !== undefined && latest.epoch === epoch && latest.startOffset <= startOffset) return false
    while (this.#entries.length > 0 && contradicts(this.#entries.at(-1)!, epoch, startOffset)) this.#entries.pop()
    this.#entries.push({ epoch, startOffset })
    return true
  }

  /** Returns the epoch of the record at `offset`, or -1 if it is unknown. */
  epochForOffset(offset: Offset): LeaderEpoch {
    return epochAt(this.#entries, offset) ?? NO_EPOCH
  }

  /**
   * Returns the largest known epoch that is less than or equal to `epoch`, along with its end offset. The end offset is
   * the start offset of the next epoch, or the log end offset if there is no next epoch.
   */
  endOffsetForEpoch(epoch: LeaderEpoch, logEndOffset: Offset): EpochEnd | undefined {
    for (let index = this.#entries.length - 1; index >= 0; index--) {
      const entry = this.#entries[index]!
      if (entry.epoch > epoch) continue
      return { epoch: entry.epoch, endOffset: this.#entries[index + 1]?.startOffset ?? logEndOffset }
    }
    return undefined
  }

  /** Returns the first known epoch above `epoch` and its start offset. */
  nextEpoch(epoch: LeaderEpoch): EpochStart | undefined {
    return this.#entries.find((entry) => entry.epoch > epoch)
  }

  /** Drops epochs that begin at or after `endOffset`. Returns whether anything changed. */
  truncateFromEnd(endOffset: Offset): boolean {
    const before = this.#entries.length
    while (this.#entries.length > 0 && this.#entries.at(-1)!.startOffset >= endOffset) this.#entries.pop()
    return this.#entries.length !== before
  }

  /** Drops epochs that end at or before `startOffset`. No remaining epoch starts before `startOffset`. */
  truncateFromStart(startOffset: Offset): boolean {
    let kept = 0
    while (kept + 1 < this.#entries.length && this.#entries[kept + 1]!.startOffset <= startOffset) kept++
    const first = this.#entries[kept]
    if (first === undefined || first.startOffset >= startOffset) return false
    this.#entries = [{ epoch: first.epoch, startOffset }, ...this.#entries.slice(kept + 1)]
    return true
  }

  clear(): void {
    this.#entries = []
  }
}

/** Returns the epoch of the record at `offset`, or undefined if it precedes all of the ascending `entries`. */
export function epochAt(entries: readonly EpochStart[], offset: Offset): LeaderEpoch | undefined {
  return entries.findLast(({ startOffset }) => startOffset <= offset)?.epoch
}

function contradicts(entry: EpochStart, epoch: LeaderEpoch, startOffset: Offset): boolean {
  return entry.epoch >= epoch || entry.startOffset >= startOffset
}
