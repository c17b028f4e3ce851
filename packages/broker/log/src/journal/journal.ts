import { join } from 'node:path'
import { asError, BLOCK_BYTES, type FileHandle, type FileSystem, type Logger, transientErrorCode } from '@gregor/base'
import { forEachBounded } from '../concurrency.ts'
import { bytesToNextBlock } from '../files/direct-io.ts'
import { JOURNAL_SPARE_FILE, JOURNAL_SUFFIX, offsetFileName } from '../layout.ts'
import { encodeBlock, type JournalEntry } from './journal-block.ts'

/** The maximum payload size of a block. Only a single large entry may exceed it. */
const BLOCK_BYTES_MAX = 32 * 1024 * 1024
/** How many logs are synced concurrently when a journal file is being released. */
const CHECKPOINT_CONCURRENCY = 2
/**
 * A new file is preallocated in steps, by filling it with zeros. Each step is this size or a fraction of the maximum
 * file size, whichever is smaller. A sync that only overwrites existing data costs less than half as much as a sync
 * that must also persist a new file size.
 */
const GROWTH_BYTES_MAX = 1024 * 1024
const GROWTHS_PER_FILE = 64
const ZERO_PAGE = Buffer.alloc(BLOCK_BYTES)

export interface JournalOptions {
  readonly fileSystem: FileSystem
  readonly logger: Logger
  readonly directory: string
  /** File size at which the journal rolls to the next file. */
  readonly fileBytesMax: number
  /** Runs `work`, and retries it if it fails because of a resource shortage. */
  readonly repeat: (work: () => Promise<void>) => Promise<void>
  /** Makes a log's journaled data durable in the log's own files. Resolves with whether it succeeded. */
  readonly settle: (name: string) => Promise<boolean>
  /** Called when a block of size `bytes` is durable. `grownBytes` is the amount by which the file grew. */
  readonly onCommit: (bytes: number, grownBytes: number) => void
}

export interface JournalWriter {
  /** Called once, when the entry is durable or its write has failed. Must not throw. */
  written(error: Error | undefined): void
}

interface Waiting {
  readonly entry: JournalEntry
  readonly writer: JournalWriter
}

interface JournalFile {
  readonly path: string
  readonly handle: FileHandle
  /** Names of the logs that have entries in this file. */
  readonly logs: Set<string>
  /** Position of the next block. */
  sizeBytes: number
  /** Size of the preallocated part of the file. */
  preparedBytes: number
}

/**
 * The write-ahead log of a log dir. The batches of all logs in the dir go into one sequential file, so that a single
 * sync makes them all durable. The batches are written to the logs' own files later, without a sync. When a journal
 * file is full, a new one is started. The full file is released once all its data is durable in the logs' own files,
 * and is then reused as the next file. Crash recovery replays the journal into the logs' files before opening any log
 * (see replay.ts).
 *
 * Invariants: each block is durable before the next is written, so a crash can only tear the last block. An entry stays
 * valid until a later entry invalidates it or the log rolls a new segment. The last block is followed by zeros, or by
 * old blocks with lower sequence numbers.
 */
export class Journal {
  readonly #options: JournalOptions
  #waiting: Waiting[] = []
  #running: Promise<void> | undefined
  #file: JournalFile | undefined
  /** The previous journal file, which is kept until it is no longer needed. */
  #full: JournalFile | undefined
  #checkpoint: Promise<void> | undefined
  /** Resumes a checkpoint that is waiting for a log that cannot be synced. */
  #resumeCheckpoint: (() => void) | undefined
  #sequence = 0
  /** True if a released file is available for reuse. */
  #hasSpare = false
  /**
   * The logs that may still have batches in a journal file. This includes batches in invalidated entries and in the old
   * blocks of a reused file.
   */
  #written = new Set<string>()
  #isPurgeDue = false
  /** True if the last write failed. The next block reuses the sequence number and must overwrite the failed block. */
  #hasFailedBlock = false
  #failure: Error | undefined
  #closed = false

  constructor(options: JournalOptions) {
    this.#options = options
  }

  /** False after a failure, or while the journal is growing faster than its data can be written to the logs. */
  get isOpen(): boolean {
    if (this.#failure !== undefined || this.#closed) return false
    // Once the previous file has been released, the next block starts a new file.
    return this.#full === undefined || (this.#file?.sizeBytes ?? 0) < 2 * this.#options.fileBytesMax
  }

  /** Resolves when the entry is durable. The caller may retry after a resource shortage, but not after a disk error. */
  append(entry: JournalEntry): Promise<void> {
    return new Promise((resolve, reject) => {
      this.add(entry, { written: (error) => (error === undefined ? resolve() : reject(error)) })
    })
  }

  /** Like `append`, but uses a callback instead of a promise. */
  add(entry: JournalEntry, writer: JournalWriter): void {
    if (this.#failure !== undefined) return writer.written(this.#failure)
    this.#waiting.push({ entry, writer })
    this.#running ??= this.#run()
  }

  /** Durably invalidates the entries of a log. Call this before its files are truncated or replaced. */
  async forget(log: { readonly name: string; readonly topicId: JournalEntry['topicId'] }): Promise<void> {
    if (![this.#full, this.#file].some((file) => file?.logs.has(log.name) === true)) return
    await this.#options.repeat(() => this.append({ kind: 'void', ...log }))
    this.#full?.logs.delete(log.name)
    this.#file?.logs.delete(log.name)
  }

  /** Call this after a log has left the log dir, because a full journal file may have been kept for that log. */
  noteLogRemoved(): void {
    this.#resumeCheckpoint?.()
  }

  mayHold(name: string): boolean {
    return this.#written.has(name)
  }

  /**
   * Removes all current journal files once their data is durable elsewhere, so that no copies of deleted records remain
   * in the journal.
   */
  purge(): void {
    this.#isPurgeDue = true
    this.#running ??= this.#run()
  }

  /** Closes the journal without removing its files. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#running
    this.#resumeCheckpoint?.()
    await this.#checkpoint
    await this.#file?.handle.close()
  }

  async #run(): Promise<void> {
    // Logs that started their flushes together share a block. They all reach this point within one microtask, so the
    // write does not need to wait for the next event-loop iteration.
    await Promise.resolve()
    while (this.#waiting.length > 0) {
      const group = takeBlock(this.#waiting)
      let failure: Error | undefined
      try {
        await this.#commit(group.map(({ entry }) => entry))
      } catch (error) {
        failure = asError(error)
        if (transientErrorCode(error) === undefined) this.#fail(failure)
      }
      this.#hasFailedBlock = failure !== undefined
      for (const { writer } of group) writer.written(failure)
      this.#beginPurge()
    }
    this.#beginPurge()
    this.#running = undefined
  }

  /** A purge can start only between two blocks, and only if no earlier journal file is being released. */
  #beginPurge(): void {
    const file = this.#file
    if (!this.#isPurgeDue || this.#full !== undefined || this.#failure !== undefined || this.#closed) return
    if (this.#hasFailedBlock) return
    this.#isPurgeDue = false
    if (file === undefined) return
    this.#full = file
    this.#file = undefined
    this.#hasSpare = false
    this.#written = new Set()
    this.#checkpoint = this.#settle(file, { keepsSpare: false })
  }

  #fail(error: Error): void {
    this.#failure = error
    this.#options.logger.error({ folder: this.#options.directory, error }, 'the journal failed and is no longer used')
    for (const { writer } of this.#waiting.splice(0)) writer.written(error)
  }

  async #commit(entries: readonly JournalEntry[]): Promise<void> {
    const sequence = this.#sequence + 1
    const file = this.#usableFile() ?? (await this.#fileFor(sequence))
    const chunks = encodeBlock(sequence, entries)
    for (const { kind, name } of entries) {
      if (kind !== 'data' || file.logs.has(name)) continue
      file.logs.add(name)
      this.#written.add(name)
    }
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0)
    const end = file.sizeBytes + bytes
    const growth = this.#growthBehind(file, end)
    const zeros = growth > 0 ? Buffer.alloc(growth) : pagePadding(file, end)
    if (zeros.length > 0) chunks.push(zeros)
    await file.handle.write(chunks, file.sizeBytes)
    const isNew = file.sizeBytes === 0
    if (isNew) await this.#options.fileSystem.syncDirectory(this.#options.directory)
    const prepared = Math.max(file.preparedBytes, end + growth)
    this.#options.onCommit(bytes, prepared - file.preparedBytes)
    file.preparedBytes = prepared
    file.sizeBytes = end
    this.#sequence = sequence
  }

  /** Returns how many zero bytes to write after a block that ends at `end`. They preallocate space for later blocks. */
  #growthBehind(file: JournalFile, end: number): number {
    if (end <= file.preparedBytes) return 0
    return Math.min(GROWTH_BYTES_MAX, Math.floor(this.#options.fileBytesMax / GROWTHS_PER_FILE))
  }

  /**
   * The current file, or undefined if a new one is needed. Even if the current file is full, it stays in use until the
   * previous file has been released.
   */
  #usableFile(): JournalFile | undefined {
    const isFull = (this.#file?.sizeBytes ?? 0) >= this.#options.fileBytesMax
    return isFull && this.#full === undefined ? undefined : this.#file
  }

  async #fileFor(sequence: number): Promise<JournalFile> {
    const { fileSystem, directory } = this.#options
    const current = this.#file
    const path = join(directory, offsetFileName(sequence, JOURNAL_SUFFIX))
    // The rename does not have to be durable yet, because nothing relies on the file until its directory has been
    // synced.
    if (this.#hasSpare) await fileSystem.rename(join(directory, JOURNAL_SPARE_FILE), path)
    this.#hasSpare = false
    const handle = await fileSystem.open(path, 'durable')
    this.#file = { path, handle, logs: new Set(), sizeBytes: 0, preparedBytes: await handle.size() }
    if (current !== undefined) {
      this.#full = current
      this.#checkpoint = this.#settle(current, { keepsSpare: true })
    }
    return this.#file
  }

  /** Releases a full journal file once its data is durable in the logs. */
  async #settle(file: JournalFile, { keepsSpare }: { readonly keepsSpare: boolean }): Promise<void> {
    const { fileSystem, directory, logger, repeat } = this.#options
    try {
      await file.handle.close()
      await this.#settleLogs(file.logs)
      if (this.#closed) return
      await repeat(() => fileSystem.rename(file.path, join(directory, JOURNAL_SPARE_FILE)))
      if (!keepsSpare) await fileSystem.remove(join(directory, JOURNAL_SPARE_FILE))
      // Sync the directory before dropping the reference to the file. Until the file's removal is durable, a truncation
      // must still invalidate the entries in that file.
      await fileSystem.syncDirectory(directory)
      this.#hasSpare = keepsSpare
      this.#full = undefined
      if (this.#isPurgeDue) this.purge()
    } catch (error) {
      logger.error(
        { path: file.path, error },
        'cannot release a full journal file, so the file is kept until the next startup'
      )
    }
  }

  /**
   * Resolves when the logs are synced or the journal is closed. A log that has failed or is being deleted cannot be
   * synced, so this waits for its removal.
   */
  async #settleLogs(names: ReadonlySet<string>): Promise<void> {
    const pending = new Set(names)
    while (pending.size > 0 && !this.#closed) {
      const resumed = new Promise<void>((resolve) => (this.#resumeCheckpoint = resolve))
      await forEachBounded([...pending], CHECKPOINT_CONCURRENCY, async (name) => {
        if (await this.#options.settle(name)) pending.delete(name)
      })
      if (pending.size > 0) await resumed
    }
  }
}

/**
 * Returns the zeros from `end` to the end of its page, or no bytes if they would make the file grow. A reused file has
 * often left the page cache, and the kernel must read an uncached page before it can overwrite only part of it.
 */
function pagePadding(file: JournalFile, end: number): Buffer {
  const bytes = bytesToNextBlock(end)
  return ZERO_PAGE.subarray(0, end + bytes <= file.preparedBytes ? bytes : 0)
}

/** Dequeues the entries for the next block. Always takes at least one. */
function takeBlock(waiting: Waiting[]): Waiting[] {
  let bytes = 0
  let count = 0
  for (const { entry } of waiting) {
    if (entry.kind === 'data') for (const chunk of entry.chunks) bytes += chunk.length
    if (count > 0 && bytes > BLOCK_BYTES_MAX) break
    count++
  }
  return waiting.splice(0, count)
}
