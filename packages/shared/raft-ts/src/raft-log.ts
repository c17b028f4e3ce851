import { invariant } from './invariant.ts'
import type { LogStorage } from './log-storage.ts'
import { entryBytes, SizedQueue, sliceWithin, totalBytes } from './sized-queue.ts'
import { Unstable } from './unstable.ts'
import type { Entry, Snapshot } from './types.ts'

/** Bytes read at a time when scanning the log. */
const SCAN_BYTES_MAX = 1024 * 1024

export interface Position {
  readonly index: number
  readonly term: number
}

/**
 * The entire log: the storage view plus the unstable tail.
 *
 * Invariants: applied <= handedOut <= committed <= lastIndex. Also handedOut <= durable, except while a snapshot is
 * waiting to be written. Such a snapshot counts as handed out.
 */
export class RaftLog {
  readonly unstable: Unstable
  committed: number
  /** The last index that was handed to the driver to be applied. */
  handedOut: number
  applied: number
  private readonly storage: LogStorage
  private readonly applying = new SizedQueue()

  constructor(storage: LogStorage, start: { readonly committed: number; readonly applied: number }) {
    this.storage = storage
    this.unstable = new Unstable(storage.lastIndex())
    this.committed = start.committed
    this.handedOut = start.applied
    this.applied = start.applied
  }

  firstIndex(): number {
    const { snapshot } = this.unstable
    return snapshot === undefined ? this.storage.firstIndex() : snapshot.index + 1
  }

  lastIndex(): number {
    return this.unstable.lastIndex()
  }

  /** The last index that is durable on this member. */
  get durable(): number {
    return this.unstable.durable
  }

  /** Returns undefined if the entry is compacted or beyond the end of the log. */
  term(index: number): number | undefined {
    const { snapshot, offset } = this.unstable
    if (index >= offset || snapshot !== undefined) return this.unstable.term(index)
    return this.storage.term(index)
  }

  lastTerm(): number {
    const term = this.term(this.lastIndex())
    invariant(term !== undefined, 'the term of the last entry is unknown', { lastIndex: this.lastIndex() })
    return term
  }

  matches({ index, term }: Position): boolean {
    return this.term(index) === term
  }

  /** Whether a log that ends at `last` is at least as up to date as this log (Raft §5.4.1). */
  isCoveredBy(last: Position): boolean {
    const lastTerm = this.lastTerm()
    return last.term > lastTerm || (last.term === lastTerm && last.index >= this.lastIndex())
  }

  /** Returns the entries in the range [from, to), up to `bytesMax` bytes. Always returns at least one entry. */
  slice(from: number, to: number, bytesMax: number): readonly Entry[] {
    if (from >= to) return []
    const { offset } = this.unstable
    if (from >= offset) return this.unstableSlice(from, to, bytesMax)
    const stableTo = Math.min(to, offset)
    const stable = this.storage.entries(from, stableTo, bytesMax)
    if (stable.length < stableTo - from || stableTo === to) return stable
    const bytesLeft = bytesMax - totalBytes(stable)
    const next = this.unstable.entries[0]
    if (next === undefined || entryBytes(next) > bytesLeft) return stable
    return [...stable, ...this.unstableSlice(offset, to, bytesLeft)]
  }

  private unstableSlice(from: number, to: number, bytesMax: number): readonly Entry[] {
    const { offset, entries } = this.unstable
    return sliceWithin(entries, { from: from - offset, to: to - offset, bytesMax })
  }

  /** Returns the first of `entries` that this log does not have, or undefined if it has all of them. */
  firstMissing(entries: readonly Entry[]): Entry | undefined {
    return entries.find((entry) => !this.matches(entry))
  }

  /** Overwrites the log starting at `entries[0].index`. Committed entries never change (Raft §5.4). */
  append(entries: readonly Entry[]): void {
    const first = entries[0]
    if (first === undefined) return
    const { committed } = this
    invariant(first.index > committed, 'a committed entry would be overwritten', { index: first.index, committed })
    this.unstable.append(entries)
  }

  /**
   * Returns the last position at or before `index` whose term is at most `term`. Another log whose entry at `index` has
   * that term cannot match this log beyond that position. For index 0, the result is (0, 0).
   */
  lastOfTerm({ index, term }: Position): Position {
    for (let at = Math.min(index, this.lastIndex()); at > 0; at -= 1) {
      const known = this.term(at)
      if (known === undefined) return { index: at, term: 0 }
      if (known <= term) return { index: at, term: known }
    }
    return { index: 0, term: 0 }
  }

  /** Advances the commit index. The commit index never decreases (R8). */
  commitTo(index: number): void {
    if (index <= this.committed) return
    const lastIndex = this.lastIndex()
    invariant(index <= lastIndex, 'the commit index is beyond the end of the log', { index, lastIndex })
    this.committed = index
  }

  /** Replaces the entire log with a snapshot. Writing the snapshot also restores the state machine. */
  restore(snapshot: Snapshot): void {
    invariant(snapshot.index > this.committed, 'the snapshot is not ahead of the commit index', {
      index: snapshot.index
    })
    this.unstable.restore(snapshot, this.committed)
    this.committed = snapshot.index
    this.handedOut = snapshot.index
    this.applying.clear()
  }

  /** Whether a snapshot is waiting to be written. */
  isRestoring(): boolean {
    return this.unstable.snapshot !== undefined
  }

  /** The latest snapshot that can be sent to other members. */
  snapshot(): Snapshot | undefined {
    return this.storage.snapshot()
  }

  private applicableTo(): number {
    return this.isRestoring() ? 0 : Math.min(this.committed, this.durable)
  }

  hasCommitted(bytesMax: number): boolean {
    return this.handedOut < this.applicableTo() && this.applying.bytes < bytesMax
  }

  /**
   * Returns the next entries that are committed and locally durable (B5). Returns nothing while at least `bytesMax`
   * bytes are still waiting to be applied.
   */
  handOut(bytesMax: number): readonly Entry[] {
    if (!this.hasCommitted(bytesMax)) return []
    const entries = this.slice(this.handedOut + 1, this.applicableTo() + 1, bytesMax - this.applying.bytes)
    this.handedOut += entries.length
    this.applying.add(this.handedOut, totalBytes(entries))
    return entries
  }

  appliedTo(index: number): void {
    const { handedOut } = this
    invariant(index <= handedOut, 'the applied index is beyond the last entry that was handed out', {
      index,
      handedOut
    })
    this.applied = Math.max(this.applied, index)
    this.applying.freeUpTo(index)
  }

  /** Returns the `config` entries between `from` (inclusive) and `to` (exclusive). */
  configEntries(from: number, to: number): readonly Entry[] {
    const found: Entry[] = []
    for (let at = from; at < to;) {
      const entries = this.slice(at, to, SCAN_BYTES_MAX)
      invariant(entries.length > 0, 'the storage returned no entries for a non-empty range', { from: at, to })
      for (const entry of entries) if (entry.kind === 'config') found.push(entry)
      at += entries.length
    }
    return found
  }
}
