import { asError } from '@gregor/base'
import type { Entry, MemoryLog, Ready, Snapshot } from 'raft-ts'
import type { QuorumOrigin, RaftStorage, RaftWrite } from './raft-storage.ts'

export interface RaftWriterOptions {
  readonly storage: RaftStorage
  readonly log: MemoryLog
  /** Prepares the state machine for a snapshot from the leader. Returns the function that installs the snapshot. */
  readonly load: (snapshot: Snapshot) => Promise<() => void>
  /** Called once these Readies and all earlier ones are durable and have been added to the in-memory log. */
  readonly onWritten: (readies: readonly Ready[]) => void
  readonly onFailure: (error: Error) => void
}

interface OriginChange {
  readonly origin: QuorumOrigin
  readonly done: () => void
}

interface Compaction {
  readonly snapshot: Snapshot
  readonly keepEntries: number
}

/** Writes Readies in order, one write at a time. Readies that arrive during a write go into the next batch. */
export class RaftWriter {
  readonly #options: RaftWriterOptions
  #waiting: Ready[] = []
  #compaction: Compaction | undefined
  #originChange: OriginChange | undefined
  #running: Promise<void> | undefined
  #failed = false

  constructor(options: RaftWriterOptions) {
    this.#options = options
  }

  add(ready: Ready): void {
    this.#waiting.push(ready)
    this.#start()
  }

  /** Replaces the first part of the log with `snapshot`, which is a snapshot of the local state. */
  compact(snapshot: Snapshot, keepEntries: number): void {
    this.#compaction = { snapshot, keepEntries }
    this.#start()
  }

  /** Replaces the stored origin. Calls `done` once the new origin is durable. */
  changeOrigin(change: OriginChange): void {
    this.#originChange = change
    this.#start()
  }

  /** Resolves when no write is in progress. */
  async idle(): Promise<void> {
    await this.#running
  }

  #start(): void {
    if (this.#running !== undefined || this.#failed) return
    this.#running = this.#run()
      .catch((error: unknown) => {
        // Any later write would leave a gap after the failed one.
        this.#failed = true
        this.#waiting = []
        this.#options.onFailure(asError(error))
      })
      .finally(() => {
        this.#running = undefined
        if (this.#hasWork()) this.#start()
      })
  }

  async #run(): Promise<void> {
    const { storage, log, load, onWritten } = this.#options
    // Continue asynchronously, because the caller is still processing the Ready.
    await Promise.resolve()
    while (this.#hasWork()) {
      const readies = takeUpToSnapshot(this.#waiting)
      if (readies.length > 0) {
        await storage.write(merge(readies))
        const { snapshot } = readies[0]!
        const install = snapshot && (await load(snapshot))
        for (const ready of readies) log.persist(ready)
        install?.()
        onWritten(readies)
      }
      await this.#compact()
      await this.#writeOrigin()
    }
  }

  #hasWork(): boolean {
    return this.#waiting.length > 0 || this.#compaction !== undefined || this.#originChange !== undefined
  }

  async #writeOrigin(): Promise<void> {
    const change = this.#originChange
    this.#originChange = undefined
    if (change === undefined) return
    const { origin, done } = change
    await this.#options.storage.write({ origin, snapshot: undefined, entries: [], hardState: undefined, sync: true })
    done()
  }

  async #compact(): Promise<void> {
    const { storage, log } = this.#options
    const compaction = this.#compaction
    this.#compaction = undefined
    if (compaction === undefined || compaction.snapshot.index <= log.snapshot().index) return
    log.compact(compaction)
    await storage.compact(compaction.snapshot, log.firstIndex())
  }
}

/** A Ready with a snapshot starts a new write, because the snapshot replaces everything before it. */
function takeUpToSnapshot(waiting: Ready[]): Ready[] {
  const next = waiting.findIndex((ready, index) => index > 0 && ready.snapshot !== undefined)
  return waiting.splice(0, next === -1 ? waiting.length : next)
}

function merge(readies: readonly Ready[]): RaftWrite {
  return {
    snapshot: readies[0]!.snapshot,
    entries: readies.reduce<readonly Entry[]>((entries, ready) => overwrite(entries, ready.entries), []),
    hardState: readies.findLast((ready) => ready.hardState !== undefined)?.hardState,
    sync: readies.some((ready) => ready.mustSync)
  }
}

/** Merges a later write into this one. The later write replaces all entries at or after its first index. */
function overwrite(entries: readonly Entry[], later: readonly Entry[]): readonly Entry[] {
  const first = later[0]
  if (first === undefined) return entries
  return [...entries.filter(({ index }) => index < first.index), ...later]
}
