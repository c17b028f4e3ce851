import { DueHeap } from './due-heap.ts'
import { KeyOrder } from './key-order.ts'
import type { Now } from './now.ts'
import { RangeList } from './range-list.ts'
import { type OffsetRange, type RangeState, RecordRange, sizeOf } from './record-range.ts'

/**
 * Tracks a share partition's in-flight records and what each one is waiting for. A record is in flight from the time
 * the leader reads it until it is completed. Completed records take no space, so a slow record does not block later
 * ones.
 */
export class RecordWindow {
  readonly open = new RangeList()
  readonly available = new RangeList()
  readonly acquired = new RangeList()
  readonly archiving = new RangeList()
  readonly keys = new KeyOrder()
  /** Ordered by wall-clock time. */
  readonly scheduled = new DueHeap<RecordRange>()
  /** Ordered by monotonic time. */
  readonly backoff = new DueHeap<RecordRange>()
  readonly counts: Record<Exclude<RangeState, 'done'>, number> = {
    available: 0,
    acquired: 0,
    saving: 0,
    scheduled: 0,
    backoff: 0,
    blocked: 0,
    archiving: 0
  }

  /** The number of unfinished records that are neither acquired nor available. */
  get waitingRecords(): number {
    const { saving, scheduled, backoff, blocked, archiving } = this.counts
    return saving + scheduled + backoff + blocked + archiving
  }

  get openRecords(): number {
    return this.waitingRecords + this.counts.available + this.counts.acquired
  }

  /** All state changes go through this method. A new range has the state 'done' until the first call. */
  move(range: RecordRange, state: RangeState): void {
    if (range.state === 'done') this.open.add(range)
    else this.counts[range.state] -= sizeOf(range)
    this.#listOf(range.state)?.delete(range)
    range.state = state
    this.#listOf(state)?.add(range)
    if (state === 'done') this.open.delete(range)
    else this.counts[state] += sizeOf(range)
  }

  /** Makes a range available once its delay is over, unless an earlier record with the same key blocks it. */
  offer(range: RecordRange): void {
    const isBlocked = range.key !== undefined && this.keys.oldest(range.key) !== range
    this.move(range, isBlocked ? 'blocked' : 'available')
  }

  /** Unblocks the next record with the same key. */
  endTurn(range: RecordRange): void {
    const next = this.keys.remove(range)
    if (next?.state === 'blocked') this.move(next, 'available')
  }

  /** Calls `offer` for up to `rangesMax` ranges that are due. */
  offerDue(now: Now, rangesMax: number): void {
    for (let left = rangesMax; left > 0; left--) {
      const range = this.scheduled.takeDue(now.wallMs) ?? this.backoff.takeDue(now.monotonicMs)
      if (range === undefined) return
      this.offer(range)
    }
  }

  /** Splits off the part of a range that lies within `bounds`. Do not pass a delayed or unsaved range. */
  carve(range: RecordRange, bounds: OffsetRange): RecordRange {
    const part = range.firstOffset < bounds.firstOffset ? this.#split(range, bounds.firstOffset) : range
    if (part.lastOffset > bounds.lastOffset) this.#split(part, bounds.lastOffset + 1)
    return part
  }

  /** Drops all records below `offset`, except those that must be dead-lettered. Returns how many were dropped. */
  dropBelow(offset: number, isDead: (range: RecordRange) => boolean): number {
    const before = this.openRecords
    const waitedForTime = this.counts.scheduled + this.counts.backoff
    for (const range of this.open.between(0, offset - 1)) {
      if (isDead(range)) continue
      if (range.lastOffset < offset) {
        this.move(range, 'done')
        this.endTurn(range)
      } else if (range.state !== 'done') {
        this.counts[range.state] -= offset - range.firstOffset
        range.firstOffset = offset
      }
    }
    if (this.counts.scheduled + this.counts.backoff !== waitedForTime)
      for (const heap of [this.scheduled, this.backoff]) heap.keep(({ state }) => state !== 'done')
    return before - this.openRecords
  }

  /** Splits a range and returns the part that starts at `offset`. */
  #split(range: RecordRange, offset: number): RecordRange {
    const rest = new RecordRange(offset, range.lastOffset, range.deliveryCount)
    rest.state = range.state
    rest.lock = range.lock
    rest.expiresWallMs = range.expiresWallMs
    range.lastOffset = offset - 1
    this.open.add(rest)
    this.#listOf(rest.state)?.add(rest)
    return rest
  }

  #listOf(state: RangeState): RangeList | undefined {
    if (state === 'available') return this.available
    if (state === 'acquired') return this.acquired
    return state === 'archiving' ? this.archiving : undefined
  }
}
