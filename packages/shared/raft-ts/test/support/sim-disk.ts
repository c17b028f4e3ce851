import {
  type ConfState,
  type Entry,
  type HardState,
  MemoryLog,
  noNode,
  type Ready,
  type Snapshot
} from '../../src/index.ts'

type Writable = Pick<Ready, 'snapshot' | 'entries' | 'hardState' | 'mustSync'>

function firstState(confState: ConfState): { readonly hardState: HardState; readonly snapshot: Snapshot } {
  const empty = new MemoryLog({ confState })
  return { hardState: empty.initialState().hardState, snapshot: empty.snapshot() }
}

/**
 * The part of a member's state that survives a crash. Each Ready is stored either in full or not at all, and Readies
 * are stored in order. A commit index that was not synced may be lost.
 */
export class SimDisk {
  hardState: HardState
  snapshot: Snapshot
  entries: Entry[] = []
  /** The hard state that remains if a power failure discards the buffered writes. */
  private synced: HardState
  /** The contents of the previous disk at the time it was lost. */
  private lost: SimDisk | undefined

  private readonly confState: ConfState

  constructor(confState: ConfState) {
    this.confState = confState
    const { hardState, snapshot } = firstState(confState)
    this.hardState = hardState
    this.snapshot = snapshot
    this.synced = hardState
  }

  write(ready: Writable): void {
    if (ready.snapshot !== undefined) {
      this.snapshot = ready.snapshot
      this.entries = []
    }
    const first = ready.entries[0]
    if (first !== undefined) {
      this.entries = [...this.entries.filter((entry) => entry.index < first.index), ...ready.entries]
    }
    this.hardState = ready.hardState ?? this.hardState
    if (ready.mustSync) this.synced = this.hardState
  }

  /** Stores the snapshot that a member takes when it compacts its log. */
  compact(snapshot: Snapshot, keepEntries: number): void {
    this.snapshot = snapshot
    this.entries = this.entries.filter((entry) => entry.index > snapshot.index - keepEntries)
  }

  replace({ hardState, entries }: { readonly hardState: HardState; readonly entries: readonly Entry[] }): void {
    this.hardState = hardState
    this.synced = hardState
    this.entries = [...entries]
  }

  wipe(): void {
    const { hardState, snapshot } = firstState(this.confState)
    Object.assign(this, { hardState, snapshot, entries: [], synced: hardState })
  }

  /** Replaces a member's lost disk while the group is running. The new disk contains nothing but a term. */
  replaceBy({ term }: { readonly term: number }): void {
    const { snapshot, entries } = this
    this.lost = Object.assign(new SimDisk(this.confState), { snapshot, entries, lost: this.lost })
    this.snapshot = new MemoryLog({}).snapshot()
    this.hardState = { term, vote: noNode, commit: 0 }
    this.entries = []
    this.synced = this.hardState
  }

  loseUnsynced(): void {
    this.hardState = this.synced
  }

  lastIndex(): number {
    return Math.max(this.entries.at(-1)?.index ?? 0, this.snapshot.index)
  }

  /** Whether the entry is durable on this disk, in the log or in the snapshot. */
  holds({ index, term }: { readonly index: number; readonly term: number }): boolean {
    return index <= this.snapshot.index || this.entries.some((entry) => entry.index === index && entry.term === term)
  }

  /**
   * Whether the entry is on this disk, or was on an earlier disk that has been lost. Either way, the member's
   * acknowledgement was valid.
   */
  held(entry: { readonly index: number; readonly term: number }): boolean {
    return this.holds(entry) || this.lost?.held(entry) === true
  }

  load(): MemoryLog {
    const { hardState, snapshot, entries } = this
    return new MemoryLog({ hardState, snapshot, entries })
  }
}
