import { invariant } from './invariant.ts'
import type { InitialState, LogStorage } from './log-storage.ts'
import { sliceWithin } from './sized-queue.ts'
import type { Ready } from './ready.ts'
import { type ConfState, type Entry, type HardState, noNode, type Snapshot } from './types.ts'

/** The initial contents of a MemoryLog: the state loaded from storage, or just the members of a new group. */
export interface MemoryLogOptions {
  /**
   * The initial membership of the group. All initial members must use the same value. Omit this option on a member that
   * will be added later. The membership is stored as an empty snapshot at index 1 and term 1, so that it is sent to
   * members that join later. As a result, entries start at index 2. Pass this option at every start until a real
   * snapshot exists.
   */
  readonly confState?: ConfState | undefined
  readonly hardState?: HardState | undefined
  /** Replaces the log up to and including the snapshot's index. */
  readonly snapshot?: Snapshot | undefined
  /** Contiguous entries. They may start before the snapshot's index if `compact` was called with `keepEntries`. */
  readonly entries?: readonly Entry[] | undefined
}

const emptyConf: ConfState = { voters: [], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }

/** An in-memory LogStorage. The driver populates it on restart, and calls `persist` after each Ready is durable. */
export class MemoryLog implements LogStorage {
  private hardState: HardState
  private latest: Snapshot
  /** The position of the entry before `kept[0]`. */
  private before: { readonly index: number; readonly term: number }
  private kept: Entry[]

  constructor(options: MemoryLogOptions) {
    const { entries = [] } = options
    this.latest = options.snapshot ?? firstSnapshot(options.confState ?? emptyConf)
    this.hardState = options.hardState ?? { term: this.latest.term, vote: noNode, commit: this.latest.index }
    this.before = startBefore(entries, this.latest)
    this.kept = []
    this.append(entries.filter((entry) => entry.index > this.before.index))
    const lastIndex = this.lastIndex()
    invariant(lastIndex >= this.latest.index, 'the log ends before its snapshot', { lastIndex })
  }

  initialState(): InitialState {
    return { hardState: this.hardState, confState: this.latest.confState, confStateIndex: this.latest.index }
  }

  firstIndex(): number {
    return this.before.index + 1
  }

  lastIndex(): number {
    return this.before.index + this.kept.length
  }

  term(index: number): number | undefined {
    if (index === this.before.index) return this.before.term
    return this.kept[index - this.before.index - 1]?.term
  }

  entries(from: number, to: number, bytesMax: number): readonly Entry[] {
    const [firstIndex, lastIndex] = [this.firstIndex(), this.lastIndex()]
    const details = { from, to, firstIndex, lastIndex }
    invariant(from >= firstIndex && to <= lastIndex + 1, 'the requested entries are outside the log', details)
    return sliceWithin(this.kept, { from: from - firstIndex, to: to - firstIndex, bytesMax })
  }

  snapshot(): Snapshot {
    return this.latest
  }

  /** Applies the writes of a Ready, in the order that the Ready prescribes. */
  persist(ready: Pick<Ready, 'snapshot' | 'entries' | 'hardState'>): void {
    if (ready.snapshot !== undefined) this.install(ready.snapshot)
    this.append(ready.entries)
    if (ready.hardState !== undefined) this.hardState = ready.hardState
  }

  /** Removes the entries at or above `entries[0].index`, then appends `entries`. */
  append(entries: readonly Entry[]): void {
    const first = entries[0]
    if (first === undefined) return
    const [firstIndex, lastIndex] = [this.firstIndex(), this.lastIndex()]
    const details = { index: first.index, firstIndex, lastIndex }
    invariant(first.index >= firstIndex && first.index <= lastIndex + 1, 'append leaves a gap in the log', details)
    this.kept.length = first.index - firstIndex
    for (const entry of entries) {
      const after = this.lastIndex()
      invariant(entry.index === after + 1, 'the appended entries are not contiguous', { index: entry.index, after })
      this.kept.push(entry)
    }
  }

  /** Replaces the whole log. */
  install(snapshot: Snapshot): void {
    this.latest = snapshot
    this.before = { index: snapshot.index, term: snapshot.term }
    this.kept = []
  }

  /**
   * Replaces the log with a snapshot of the local state machine. The last `keepEntries` entries before the snapshot are
   * retained for members that are slightly behind. The entry at the snapshot's index must already have been applied.
   * The snapshot's confState must be the node's membership at that index.
   */
  compact(options: { readonly snapshot: Snapshot; readonly keepEntries?: number }): void {
    const { snapshot, keepEntries = 0 } = options
    if (snapshot.index <= this.latest.index) return
    const index = Math.max(snapshot.index - keepEntries, this.before.index)
    const term = this.term(index)
    const matches = term !== undefined && this.term(snapshot.index) === snapshot.term
    invariant(matches, 'the snapshot does not match this log', { index: snapshot.index, term: snapshot.term })
    this.kept = this.kept.slice(index - this.before.index)
    this.before = { index, term }
    this.latest = snapshot
  }
}

function firstSnapshot(confState: ConfState): Snapshot {
  const position = confState.voters.length === 0 ? 0 : 1
  return { index: position, term: position, confState, data: new Uint8Array(0) }
}

function startBefore(entries: readonly Entry[], snapshot: Snapshot): { readonly index: number; readonly term: number } {
  const first = entries[0]
  // The term of the entry before `first` is known only if the snapshot ends at that entry. Otherwise, `first` itself is
  // used as the predecessor, and the retained entries start after it.
  if (first === undefined || first.index > snapshot.index) return { index: snapshot.index, term: snapshot.term }
  return { index: first.index, term: first.term }
}
