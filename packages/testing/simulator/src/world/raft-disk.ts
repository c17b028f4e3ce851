import { type QuorumOrigin, type RaftStorage, type RaftWrite, type StoredRaft } from '@gregor/controller'
import type { Entry, HardState, Snapshot } from 'raft-ts'
import { Violation } from '../types.ts'
import type { SeededRandom } from './random.ts'

interface Content {
  readonly hardState: HardState | undefined
  readonly snapshot: Snapshot | undefined
  readonly entries: readonly Entry[]
  /** How the member on it began; undefined = none has. */
  readonly origin: QuorumOrigin | undefined
  /** Of the write that left it. */
  readonly number: number
}

const nothing: Content = { hardState: undefined, snapshot: undefined, entries: [], origin: undefined, number: 0 }

/** How far back the end of a damaged log may lie. */
const EARLIER_MAX = 8

/**
 * The metadata log's place on a disk: a database that writes ahead to one sequential file, as LevelDB does. A power cut
 * leaves what was synced and a part, from the front, of what came after. Damage at its end leaves an earlier state, which
 * is whole in itself: that it is not the last one only the mark beside the log tells.
 */
export class RaftDisk {
  #content = nothing
  /** As of the last sync, and each state since. */
  #durable = nothing
  #unsynced: Content[] = []
  /** What was durable before, the newest last. */
  #earlier: Content[] = []
  /** Number of the last synced write. */
  #mark = 0
  #unreadable = false
  /** How often a log on it began anew, since the one before was lost. */
  losses = 0

  get durableVote(): HardState | undefined {
    return this.#durable.hardState
  }

  get content(): Content {
    return this.#content
  }

  /** Why what is there is not what was promised. */
  get lost(): string | undefined {
    if (this.#unreadable) return 'the metadata log is damaged'
    return this.#content.number < this.#mark ? 'the metadata log has lost durable entries' : undefined
  }

  put(change: Omit<Content, 'number'>, sync: boolean): void {
    const content = { ...change, number: Math.max(this.#content.number, this.#mark) + 1 }
    this.#content = content
    if (sync) {
      this.#earlier = [...this.#earlier, this.#durable].slice(-EARLIER_MAX)
      this.#durable = content
      this.#mark = content.number
      this.#unsynced = []
    } else this.#unsynced.push(content)
  }

  /** A bit of it is flipped, while nobody has it open. */
  damage(random: SeededRandom): void {
    const earlier = random.chance(0.5) ? random.pick(this.#earlier) : undefined
    if (earlier === undefined) this.#unreadable = true
    else this.#content = earlier
  }

  /** What was lost is set aside. */
  reinitialize(): void {
    this.#forget()
    this.losses++
  }

  powerCut(random: SeededRandom): void {
    if (this.lost !== undefined) return
    const kept = random.int(this.#unsynced.length + 1)
    this.#content = kept === 0 ? this.#durable : this.#unsynced[kept - 1]!
    this.#durable = this.#content
    this.#unsynced = []
  }

  /** The result puts the present state back. */
  backUp(): () => void {
    const [content, mark, unreadable] = [this.#content, this.#mark, this.#unreadable]
    return () => {
      this.#forget()
      this.#content = this.#durable = content
      this.#mark = mark
      this.#unreadable = unreadable
    }
  }

  wipe(): void {
    this.#forget()
    this.#mark = 0
  }

  #forget(): void {
    this.#content = nothing
    this.#durable = nothing
    this.#unsynced = []
    this.#earlier = []
    this.#unreadable = false
  }
}

export interface SimRaftStorageOptions {
  readonly disk: RaftDisk
  readonly expectExisting: boolean
  /** Resolves when the disk has got that far, or rejects as the disk does. Never, for a dead process. */
  readonly wait: (kind: 'read' | 'write' | 'sync') => Promise<void>
  readonly onWritten: (write: RaftWrite) => void
}

/** One process's way to its metadata log. */
export class SimRaftStorage implements RaftStorage {
  readonly #options: SimRaftStorageOptions
  #lost = false

  constructor(options: SimRaftStorageOptions) {
    this.#options = options
  }

  async load(): Promise<StoredRaft> {
    const { disk, expectExisting, wait } = this.#options
    await wait('read')
    const isGone = disk.content.origin === undefined && expectExisting
    const reason = disk.lost ?? (isGone ? 'the metadata log is gone' : undefined)
    if (reason === undefined) return disk.content
    this.#lost = true
    return { ...nothing, lost: { reason, remedy: 'restore it' } }
  }

  async write(write: RaftWrite): Promise<void> {
    const { disk, wait, onWritten } = this.#options
    await wait(write.sync ? 'sync' : 'write')
    if (this.#lost) disk.reinitialize()
    this.#lost = false
    const { content } = disk
    const kept = write.snapshot === undefined ? content.entries : []
    disk.put(
      {
        origin: write.origin ?? content.origin,
        hardState: write.hardState ?? content.hardState,
        snapshot: write.snapshot ?? content.snapshot,
        entries: appended(kept, write.entries)
      },
      write.sync
    )
    onWritten(write)
  }

  async compact(snapshot: Snapshot, firstIndex: number): Promise<void> {
    const { disk, wait } = this.#options
    await wait('sync')
    const entries = disk.content.entries.filter(({ index }) => index >= firstIndex)
    disk.put({ ...disk.content, snapshot, entries }, true)
  }

  async close(): Promise<void> {}
}

/** The first of `entries` truncates what is stored from there on. */
function appended(stored: readonly Entry[], entries: readonly Entry[]): readonly Entry[] {
  const first = entries[0]
  if (first === undefined) return stored
  for (let at = 1; at < entries.length; at++) {
    if (entries[at]!.index !== first.index + at)
      throw new Violation('R3', `a write of entries with a gap at ${entries[at]!.index}`)
  }
  const last = stored.at(-1)
  if (last === undefined || last.index < first.index) return [...stored, ...entries]
  return [...stored.filter(({ index }) => index < first.index), ...entries]
}
