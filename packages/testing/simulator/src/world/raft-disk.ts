import { type QuorumOrigin, type RaftStorage, type RaftWrite, type StoredRaft } from '@gregor/controller'
import type { Entry, HardState, Snapshot } from 'raft-ts'
import { Violation } from '../types.ts'
import type { SeededRandom } from './random.ts'

interface Content {
  readonly hardState: HardState | undefined
  readonly snapshot: Snapshot | undefined
  readonly entries: readonly Entry[]
  /** How the member on this disk was initialized, or undefined if it is uninitialized. */
  readonly origin: QuorumOrigin | undefined
  /** The sequence number of the write that produced this state. */
  readonly number: number
}

const nothing: Content = { hardState: undefined, snapshot: undefined, entries: [], origin: undefined, number: 0 }

/** The maximum number of writes that a damaged log can lose. */
const EARLIER_MAX = 8

/**
 * Models the metadata log as a database with one sequential write-ahead file, like LevelDB. After a power failure, the
 * disk has the synced data and a prefix of the unsynced data. Damage at the tail rolls the database back to an earlier,
 * consistent state. That loss can be detected only through a marker that is stored next to the log.
 */
export class RaftDisk {
  #content = nothing
  /** This field holds the state at the last sync. The next field holds each state that has not been synced yet. */
  #durable = nothing
  #unsynced: Content[] = []
  /** Earlier durable states, newest last. */
  #earlier: Content[] = []
  /** The sequence number of the last synced write. */
  #mark = 0
  #unreadable = false
  losses = 0

  get durableVote(): HardState | undefined {
    return this.#durable.hardState
  }

  get content(): Content {
    return this.#content
  }

  /** A description of how durable data was lost, or undefined if nothing was lost. */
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

  /** Simulates a flipped bit while no process has the log open. */
  damage(random: SeededRandom): void {
    const earlier = random.chance(0.5) ? random.pick(this.#earlier) : undefined
    if (earlier === undefined) this.#unreadable = true
    else this.#content = earlier
  }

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
  /** Resolves when the disk completes the operation. Rejects on a disk error. Never settles if the process has died. */
  readonly wait: (kind: 'read' | 'write' | 'sync') => Promise<void>
  readonly onWritten: (write: RaftWrite) => void
}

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

/** `entries` overwrites the stored entries, starting at the index of its first entry. */
function appended(stored: readonly Entry[], entries: readonly Entry[]): readonly Entry[] {
  const first = entries[0]
  if (first === undefined) return stored
  for (let at = 1; at < entries.length; at++) {
    if (entries[at]!.index !== first.index + at)
      throw new Violation('R3', `the entries to write have a gap at index ${entries[at]!.index}`)
  }
  const last = stored.at(-1)
  if (last === undefined || last.index < first.index) return [...stored, ...entries]
  return [...stored.filter(({ index }) => index < first.index), ...entries]
}
