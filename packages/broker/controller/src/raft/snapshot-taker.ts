import type { InSlices } from '@gregor/metadata'
import type { Logger, Random, Scheduler, Timer } from '@gregor/base'
import { type MemoryLog, type Snapshot, type SnapshotMeta, totalBytes } from 'raft-ts'
import type { StateMachine } from './state-machine.ts'

export interface SnapshotTakerOptions {
  readonly stateMachine: StateMachine
  /** The maximum number of bytes of log entries between two snapshots. */
  readonly snapshotIntervalBytes: number
  readonly onTaken: (snapshot: Snapshot, keepEntries: number) => void
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
}

/**
 * How many of the entries that precede a snapshot are retained, at most. A member that lags slightly can use these
 * entries to catch up without the snapshot. Their total size is also capped at the snapshot interval.
 */
const ENTRIES_KEPT_MAX = 1_000
/**
 * Each node shortens each interval by a random amount, up to this fraction, so that nodes take snapshots at different
 * times.
 */
const INTERVAL_SPREAD = 1 / 4
const SPREAD_STEPS = 1_024
const SLICE_PAUSE_MS = 1

/** Decides when to take a snapshot, and encodes it incrementally while the node continues to apply entries. */
export class SnapshotTaker {
  readonly #options: SnapshotTakerOptions
  #bytesLeft = 0
  #nextSlice: Timer | undefined

  constructor(options: SnapshotTakerOptions) {
    this.#options = options
    this.reset()
  }

  /** Abandons the snapshot in progress and starts a new interval. */
  reset(): void {
    const { snapshotIntervalBytes, random } = this.#options
    this.#nextSlice?.cancel()
    this.#nextSlice = undefined
    this.#bytesLeft = snapshotIntervalBytes * (1 - (INTERVAL_SPREAD * random.int(SPREAD_STEPS)) / SPREAD_STEPS)
  }

  applied(bytes: number): void {
    this.#bytesLeft -= bytes
  }

  /** Starts a snapshot if one is due. `position` describes the last applied entry. */
  takeIfDue(log: MemoryLog, position: SnapshotMeta): void {
    if (this.#bytesLeft > 0 || this.#nextSlice !== undefined) return
    this.reset()
    this.#encode(this.#options.stateMachine.snapshot(), position, this.#entriesToKeep(log, position.index))
  }

  #encode(work: InSlices<Uint8Array>, position: SnapshotMeta, keepEntries: number): void {
    const { scheduler, logger, onTaken } = this.#options
    this.#nextSlice = scheduler.after(SLICE_PAUSE_MS, () => {
      const step = work.next()
      if (step.done !== true) return this.#encode(work, position, keepEntries)
      this.#nextSlice = undefined
      logger.info({ index: position.index, bytes: step.value.length }, 'taking a snapshot of the metadata')
      onTaken({ ...position, data: step.value }, keepEntries)
    })
  }

  #entriesToKeep(log: MemoryLog, lastIndex: number): number {
    const first = log.firstIndex()
    let kept = 0
    for (let bytes = 0; kept < ENTRIES_KEPT_MAX && lastIndex - kept >= first; kept++) {
      const index = lastIndex - kept
      bytes += totalBytes(log.entries(index, index + 1, Number.MAX_SAFE_INTEGER))
      if (bytes > this.#options.snapshotIntervalBytes) break
    }
    return kept
  }
}
