import { invariant } from './invariant.ts'
import { type Write, Writes } from './writes.ts'
import type { Entry, Snapshot } from './types.ts'

/**
 * The tail of the log, which is not durable yet. Each entry is either being written or still waiting to be handed to
 * the driver.
 *
 * Invariants: entries[i].index = offset + i. Without a snapshot, everything below `offset` is durable. With a snapshot,
 * offset >= snapshot.index + 1, and the snapshot covers everything below `offset`.
 */
export class Unstable {
  offset: number
  entries: Entry[] = []
  snapshot: Snapshot | undefined = undefined
  /** The last log index that is covered by an acknowledged write. */
  durable: number
  private snapshotTaken = false
  private takenTo: number
  private readonly writes = new Writes()

  constructor(lastIndex: number) {
    this.offset = lastIndex + 1
    this.durable = lastIndex
    this.takenTo = lastIndex
  }

  lastIndex(): number {
    return this.offset + this.entries.length - 1
  }

  term(index: number): number | undefined {
    if (index === this.snapshot?.index) return this.snapshot.term
    return this.entries[index - this.offset]?.term
  }

  /** Overwrites the log starting at `entries[0].index`. */
  append(entries: readonly Entry[]): void {
    const first = entries[0]
    if (first === undefined) return
    const last = this.lastIndex()
    invariant(first.index <= last + 1, 'append leaves a gap', { index: first.index, last })
    if (first.index <= last) this.truncateFrom(first.index)
    for (const entry of entries) this.entries.push(entry)
  }

  private truncateFrom(index: number): void {
    const isCovered = this.snapshot !== undefined && index <= this.snapshot.index
    invariant(!isCovered, 'cannot truncate entries that are covered by a snapshot', { index })
    this.entries.length = Math.max(0, index - this.offset)
    this.offset = Math.min(this.offset, index)
    this.durable = Math.min(this.durable, index - 1)
    this.takenTo = Math.min(this.takenTo, index - 1)
    this.writes.overwrittenFrom(index)
  }

  /** Replaces the entire log with a snapshot. The snapshot covers the log's entries up to `committed`. */
  restore(snapshot: Snapshot, committed: number): void {
    this.snapshot = snapshot
    this.snapshotTaken = false
    this.entries = []
    this.offset = snapshot.index + 1
    this.takenTo = snapshot.index
    this.durable = Math.min(this.durable, committed)
    this.writes.overwrittenFrom(1)
  }

  hasWrites(): boolean {
    return this.takenTo < this.lastIndex() || (this.snapshot !== undefined && !this.snapshotTaken)
  }

  /** Returns what the driver must write with the next Ready. */
  nextWrites(): { readonly entries: readonly Entry[]; readonly snapshot: Snapshot | undefined } {
    return {
      entries: this.entries.slice(this.takenTo + 1 - this.offset),
      snapshot: this.snapshotTaken ? undefined : this.snapshot
    }
  }

  /** Notes that `hardState` and the result of nextWrites() were handed to the driver in Ready number `ready`. */
  writesTaken(ready: number, hardState: Write['hardState']): void {
    const { entries, snapshot } = this.nextWrites()
    if (entries.length === 0 && snapshot === undefined && hardState === undefined) return
    const stableTo = entries.at(-1)?.index ?? 0
    this.writes.begin({ ready, stableTo, snapshotIndex: snapshot?.index ?? 0, hardState })
    this.takenTo = this.lastIndex()
    this.snapshotTaken = this.snapshot !== undefined
  }

  /** Marks writes as durable. Returns any snapshot and hard state that they persisted. */
  writesEnded(ready: number): { readonly installed: Snapshot | undefined; readonly hardState: Write['hardState'] } {
    let installed: Snapshot | undefined
    let hardState: Write['hardState']
    for (const write of this.writes.end(ready)) {
      if (this.snapshot !== undefined && write.snapshotIndex === this.snapshot.index) {
        installed = this.snapshot
        this.durable = installed.index
        this.snapshot = undefined
      }
      // The entries that follow a pending snapshot do not have a durable predecessor yet. This is safe, because the
      // snapshot write completes first.
      if (write.stableTo > 0) this.durable = Math.max(this.durable, write.stableTo)
      hardState = write.hardState ?? hardState
    }
    this.forgetDurable()
    return { installed, hardState }
  }

  private forgetDurable(): void {
    if (this.durable < this.offset) return
    this.entries = this.entries.slice(this.durable + 1 - this.offset)
    this.offset = this.durable + 1
  }
}
