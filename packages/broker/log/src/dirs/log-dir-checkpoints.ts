import { join } from 'node:path'
import { entryOf, type FileSystem, type Logger, type Offset } from '@gregor/base'
import { formatOffsetCheckpoint, parseOffsetCheckpoint } from '../checkpoint.ts'
import { Coalesced } from '../concurrency.ts'
import { readText } from '../files/read-text.ts'
import { CLEANER_OFFSET_FILE, HIGH_WATERMARK_FILE, LOG_START_FILE, RECOVERY_POINT_FILE } from '../layout.ts'
import type { FilePartitionLog } from '../partition-log.ts'

/** The checkpointed offsets of one log. A field is undefined if the checkpoint has no entry for the log. */
export interface SavedOffsets {
  recoveryPoint: Offset | undefined
  logStartOffset: Offset | undefined
  highWatermark: Offset | undefined
  /** The offset up to which the log is compacted, or undefined if compaction never changed it. */
  cleanedOffset: Offset | undefined
}

/** The names that Kafka uses for the checkpoint files. */
const FILES: Readonly<Record<keyof SavedOffsets, string>> = {
  recoveryPoint: RECOVERY_POINT_FILE,
  logStartOffset: LOG_START_FILE,
  highWatermark: HIGH_WATERMARK_FILE,
  cleanedOffset: CLEANER_OFFSET_FILE
}

const noOffsets: SavedOffsets = {
  recoveryPoint: undefined,
  logStartOffset: undefined,
  highWatermark: undefined,
  cleanedOffset: undefined
}

/** Saved offsets by partition directory name. */
type SavedByName = Map<string, SavedOffsets>

/** Reads the checkpoints of a log dir, skipping damaged files. */
export async function loadSavedOffsets(
  { fileSystem, logger }: { readonly fileSystem: FileSystem; readonly logger: Logger },
  dir: string
): Promise<SavedByName> {
  const saved: SavedByName = new Map()
  for (const key of ['recoveryPoint', 'logStartOffset', 'highWatermark', 'cleanedOffset'] as const) {
    const path = join(dir, FILES[key])
    const text = await readText(fileSystem, path)
    const offsets = text === undefined ? undefined : parseOffsetCheckpoint(text)
    if (text !== undefined && offsets === undefined) logger.warn({ path }, 'ignoring a damaged checkpoint')
    for (const [name, offset] of offsets ?? []) savedOf(saved, name)[key] = offset
  }
  return saved
}

function savedOf(saved: SavedByName, name: string): SavedOffsets {
  return entryOf(saved, name, () => ({ ...noOffsets }))
}

export interface LogDirCheckpointsOptions {
  readonly fileSystem: FileSystem
  readonly path: string
  /** The open logs, by partition directory name. */
  readonly logs: ReadonlyMap<string, FilePartitionLog>
  readonly saved: SavedByName
}

/** Writes the checkpoints of a log dir. Each write replaces the entire file. Concurrent callers share one write. */
export class LogDirCheckpoints {
  readonly #options: LogDirCheckpointsOptions
  readonly #recoveryPoints = new Coalesced(() => this.#writeRecoveryPoints())
  readonly #highWatermarks = new Coalesced(() => this.#writeHighWatermarks())
  readonly #cleanedOffsets = new Coalesced(() => this.#write('cleanedOffset'))
  /** The logs that entered the high watermark checkpoint before their first write. */
  readonly #listed = new WeakSet<FilePartitionLog>()
  /** Whether an offset has moved since the last write. */
  recoveryPointsChanged = false
  highWatermarksChanged = false

  constructor(options: LogDirCheckpointsOptions) {
    this.#options = options
  }

  get names(): string[] {
    return [...this.#options.saved.keys()]
  }

  get(name: string): Readonly<SavedOffsets> | undefined {
    return this.#options.saved.get(name)
  }

  /** Saves recovery points and log start offsets together, because crash recovery relies on both. */
  saveRecoveryPoints(): Promise<void> {
    return this.#recoveryPoints.run()
  }

  saveHighWatermarks(): Promise<void> {
    return this.#highWatermarks.run()
  }

  /** Ensures that a new log has a durable entry. One write covers all logs that are open. */
  async list(name: string): Promise<void> {
    const log = this.#options.logs.get(name)
    if (log !== undefined && !this.#listed.has(log)) await this.saveHighWatermarks()
  }

  saveCleanedOffset(name: string, offset: Offset): Promise<void> {
    savedOf(this.#options.saved, name).cleanedOffset = offset
    return this.#cleanedOffsets.run()
  }

  /**
   * Lowers any saved offsets that are beyond a log's end. This must happen before the log grows, or its new records
   * would count as durable, committed and compacted after a restart.
   */
  async lowerTo(name: string, logEndOffset: Offset): Promise<void> {
    const saved = this.#options.saved.get(name)
    if (saved === undefined) return
    if ((saved.cleanedOffset ?? 0) > logEndOffset) await this.saveCleanedOffset(name, logEndOffset)
    if ((saved.recoveryPoint ?? 0) > logEndOffset) {
      saved.recoveryPoint = logEndOffset
      await this.saveRecoveryPoints()
    }
    if ((saved.highWatermark ?? 0) <= logEndOffset) return
    saved.highWatermark = logEndOffset
    await this.saveHighWatermarks()
  }

  /** Saves the offsets of a log that is not open. For a move from another log dir, call it before the final rename. */
  async put(name: string, offsets: SavedOffsets): Promise<void> {
    this.#options.saved.set(name, { ...offsets })
    await Promise.all([this.saveRecoveryPoints(), this.saveHighWatermarks()])
    if (offsets.cleanedOffset !== undefined) await this.#cleanedOffsets.run()
  }

  /** Removes a log from the checkpoints. Entries with offset 0 may remain, because they cannot affect a new log. */
  async forget(name: string): Promise<void> {
    const { saved } = this.#options
    const { recoveryPoint = 0, logStartOffset = 0, highWatermark = 0, cleanedOffset } = saved.get(name) ?? noOffsets
    const wasCompacted = cleanedOffset !== undefined
    const hadRecords = recoveryPoint > 0 || logStartOffset > 0 || highWatermark > 0
    saved.delete(name)
    if (hadRecords) await Promise.all([this.saveRecoveryPoints(), this.saveHighWatermarks()])
    if (wasCompacted) await this.#cleanedOffsets.run()
  }

  async #writeRecoveryPoints(): Promise<void> {
    this.recoveryPointsChanged = false
    const { logs, saved } = this.#options
    for (const [name, log] of logs) {
      const offsets = savedOf(saved, name)
      offsets.recoveryPoint = log.recoveryPoint
      offsets.logStartOffset = log.logStartOffset
    }
    await this.#write('logStartOffset')
    for (const [name, log] of logs) {
      const start = saved.get(name)?.logStartOffset
      if (start !== undefined) log.startSaved(start)
    }
    await this.#write('recoveryPoint')
  }

  async #writeHighWatermarks(): Promise<void> {
    this.highWatermarksChanged = false
    const { logs, saved } = this.#options
    for (const [name, log] of logs) savedOf(saved, name).highWatermark = log.highWatermark
    const unwritten = [...logs.values()].filter((log) => log.isUnwritten)
    await this.#write('highWatermark')
    for (const log of unwritten) this.#listed.add(log)
  }

  async #write(key: keyof SavedOffsets): Promise<void> {
    const { fileSystem, path, saved } = this.#options
    const offsets = new Map<string, Offset>()
    for (const [name, { [key]: offset }] of saved) if (offset !== undefined) offsets.set(name, offset)
    await fileSystem.replaceFile(join(path, FILES[key]), formatOffsetCheckpoint(offsets))
  }
}
