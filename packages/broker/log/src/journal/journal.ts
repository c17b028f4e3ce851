import { join } from 'node:path'
import { asError, type FileHandle, type FileSystem, type Logger, transientErrorCode } from '@gregor/base'
import { forEachBounded } from '../concurrency.ts'
import { JOURNAL_SPARE_FILE, JOURNAL_SUFFIX, offsetFileName } from '../layout.ts'
import { encodeBlock, type JournalEntry } from './journal-block.ts'

/** Largest payload of a block, unless a single entry is larger. */
const BLOCK_BYTES_MAX = 32 * 1024 * 1024
/** Logs that are synced at the same time to release a file of the journal. */
const CHECKPOINT_CONCURRENCY = 2
/**
 * A new file grows by zeros ahead of the blocks, by this much or by a part of its size when that is less. A sync of
 * overwritten bytes costs less than half of one that must also make a new file size durable.
 */
const GROWTH_BYTES_MAX = 1024 * 1024
const GROWTHS_PER_FILE = 64

export interface JournalOptions {
  readonly fileSystem: FileSystem
  readonly logger: Logger
  /** The log dir. */
  readonly directory: string
  /** File size at which the next file is begun. */
  readonly fileBytesMax: number
  /** Repeats work while something is short. */
  readonly repeat: (work: () => Promise<void>) => Promise<void>
  /** Makes the journal's data of a log durable in the log's own files. Resolves with whether that worked. */
  readonly settle: (name: string) => Promise<boolean>
  /** Called when a block of `bytes` is durable. The file grew by `grownBytes`. */
  readonly onCommit: (bytes: number, grownBytes: number) => void
}

interface Waiting {
  readonly entry: JournalEntry
  readonly done: () => void
  readonly failed: (error: Error) => void
}

interface JournalFile {
  readonly path: string
  readonly handle: FileHandle
  /** Names of the logs that have entries in it. */
  readonly logs: Set<string>
  /** Where the next block goes. */
  sizeBytes: number
  /** Up to here the disk has allocated it. */
  preparedBytes: number
}

/**
 * The write-ahead log of a log dir: a sequential file for the batches of all its logs, so that one sync makes them all
 * durable. They are written to the logs' own files later, without a sync. When a journal file is full, another one is
 * begun. The full one is released once all its data is durable in the logs' own files, and the next file overwrites it. A
 * start after a crash copies the journal to the logs' files before it opens any of them (see replay.ts).
 *
 * Invariants: each block is durable before the next is written, so a crash can only tear the last one. An entry stays
 * valid until it is voided or the log has begun another segment. Behind the last block are zeros, or old blocks with
 * lower sequences.
 */
export class Journal {
  readonly #options: JournalOptions
  #waiting: Waiting[] = []
  #running: Promise<void> | undefined
  #file: JournalFile | undefined
  /** The previous file, while it is still needed. */
  #full: JournalFile | undefined
  #checkpoint: Promise<void> | undefined
  #sequence = 0
  /** A released file is kept, to be overwritten by the next one. */
  #hasSpare = false
  /** Logs whose batches may be in a file, also in a voided entry or in an old block of a reused file. */
  #written = new Set<string>()
  #isPurgeDue = false
  /** The last write failed. The next block must overwrite it, since it has the same sequence. */
  #hasFailedBlock = false
  #failure: Error | undefined
  #closed = false

  constructor(options: JournalOptions) {
    this.#options = options
  }

  /** Whether to use the journal now: not after a failure, nor when it grows faster than the logs' own files follow. */
  get isOpen(): boolean {
    if (this.#failure !== undefined || this.#closed) return false
    return (this.#file?.sizeBytes ?? 0) < 2 * this.#options.fileBytesMax
  }

  /**
   * Resolves when the entry is durable. Rejects when something is short, such as room: the caller may try again. After a
   * failure of the disk all calls reject.
   */
  append(entry: JournalEntry): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    return new Promise((resolve, reject) => {
      this.#waiting.push({ entry, done: resolve, failed: reject })
      this.#running ??= this.#run()
    })
  }

  /** Voids the entries of a log, durably: before its files are truncated or replaced. */
  async forget(log: { readonly name: string; readonly topicId: JournalEntry['topicId'] }): Promise<void> {
    if (![this.#full, this.#file].some((file) => file?.logs.has(log.name) === true)) return
    await this.#options.repeat(() => this.append({ kind: 'void', ...log }))
    this.#full?.logs.delete(log.name)
    this.#file?.logs.delete(log.name)
  }

  mayHold(name: string): boolean {
    return this.#written.has(name)
  }

  /** Removes all present files once their data is durable elsewhere, so that erased records do not survive in them. */
  purge(): void {
    this.#isPurgeDue = true
    this.#running ??= this.#run()
  }

  /** Closes the journal. Its files stay. */
  async close(): Promise<void> {
    this.#closed = true
    await this.#running
    await this.#checkpoint
    await this.#file?.handle.close()
  }

  async #run(): Promise<void> {
    // Logs whose flushes began together share a block. The others of them are here after one microtask, where another turn of
    // the event loop would hold up the write.
    await Promise.resolve()
    while (this.#waiting.length > 0) {
      const group = takeBlock(this.#waiting)
      try {
        await this.#commit(group.map(({ entry }) => entry))
        this.#hasFailedBlock = false
        for (const { done } of group) done()
      } catch (error) {
        this.#hasFailedBlock = true
        if (transientErrorCode(error) !== undefined) for (const { failed } of group) failed(asError(error))
        else this.#fail(asError(error), group)
      }
      this.#beginPurge()
    }
    this.#beginPurge()
    this.#running = undefined
  }

  /** Only between two blocks, and when no earlier file is being released. */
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

  #fail(error: Error, group: readonly Waiting[]): void {
    this.#failure = error
    this.#options.logger.error({ folder: this.#options.directory, error }, 'the journal failed and is no longer used')
    for (const { failed } of [...group, ...this.#waiting.splice(0)]) failed(error)
  }

  async #commit(entries: readonly JournalEntry[]): Promise<void> {
    const sequence = this.#sequence + 1
    const file = await this.#fileFor(sequence)
    const chunks = encodeBlock(sequence, entries)
    for (const { kind, name } of entries)
      if (kind === 'data') for (const names of [file.logs, this.#written]) names.add(name)
    const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0)
    const end = file.sizeBytes + bytes
    const growth = this.#growthBehind(file, end)
    if (growth > 0) chunks.push(Buffer.alloc(growth))
    await file.handle.write(chunks, file.sizeBytes)
    const isNew = file.sizeBytes === 0
    if (isNew) await this.#options.fileSystem.syncDirectory(this.#options.directory)
    const prepared = Math.max(file.preparedBytes, end + growth)
    this.#options.onCommit(bytes, prepared - file.preparedBytes)
    file.preparedBytes = prepared
    file.sizeBytes = end
    this.#sequence = sequence
  }

  /** Number of zeros to write behind a block that ends at `end`, to allocate space for the next ones. */
  #growthBehind(file: JournalFile, end: number): number {
    if (end <= file.preparedBytes) return 0
    return Math.min(GROWTH_BYTES_MAX, Math.floor(this.#options.fileBytesMax / GROWTHS_PER_FILE))
  }

  async #fileFor(sequence: number): Promise<JournalFile> {
    const { fileSystem, directory, fileBytesMax } = this.#options
    const current = this.#file
    if (current !== undefined && (current.sizeBytes < fileBytesMax || this.#full !== undefined)) return current
    const path = join(directory, offsetFileName(sequence, JOURNAL_SUFFIX))
    // The new name need not be durable yet: nobody relies on the file before its folder is synced.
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

  /** Releases a full file once its data is durable elsewhere. It stays when a log cannot be synced. */
  async #settle(file: JournalFile, { keepsSpare }: { readonly keepsSpare: boolean }): Promise<void> {
    const { fileSystem, directory, logger, repeat, settle } = this.#options
    try {
      await file.handle.close()
      let settled = true
      await forEachBounded(file.logs, CHECKPOINT_CONCURRENCY, async (name) => {
        settled = (await settle(name)) && settled
      })
      if (!settled || this.#closed) return
      await repeat(() => fileSystem.rename(file.path, join(directory, JOURNAL_SPARE_FILE)))
      if (!keepsSpare) await fileSystem.remove(join(directory, JOURNAL_SPARE_FILE))
      // Only now: until the file is durably gone, the logs in it must still be voided.
      await fileSystem.syncDirectory(directory)
      this.#hasSpare = keepsSpare
      this.#full = undefined
      if (this.#isPurgeDue) this.purge()
    } catch (error) {
      logger.error({ path: file.path, error }, 'cannot release a full journal file: it is kept until the next start')
    }
  }
}

/** Takes the entries of the next block from the queue, at least one. */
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
