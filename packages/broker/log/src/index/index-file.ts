import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { detachedCopy, invariant, type Offset } from '@gregor/base'
import { CorruptLogError } from '../errors.ts'
import type { FilePool } from '../files/file-pool.ts'
import { offsetFileName } from '../layout.ts'
import { IndexEntries } from './index-entries.ts'

export interface IndexKind {
  readonly suffix: string
  readonly entryBytes: number
}

/** The first entries of an index file, as they were written. */
export interface IndexPrefix {
  readonly count: number
  /** The CRC-32 of the entries, or undefined if it is unknown. */
  readonly checksum: number | undefined
}

export const NO_ENTRIES: IndexPrefix = { count: 0, checksum: 0 }

/**
 * An index of a segment. New entries are kept in memory until they are written to the file. Entries in the file are
 * loaded on demand. An index can always be rebuilt from its segment, so it is only synced when the segment is closed.
 */
export class IndexFile {
  #directory: string
  readonly #baseOffset: Offset
  readonly #kind: IndexKind
  /** Number of entries in the file. */
  #persisted = 0
  /** The newer entries that are not in the file yet. */
  #pending: IndexEntries
  /** All entries of the file, or undefined if they are not loaded. */
  #loaded: IndexEntries | undefined
  #loading: Promise<void> | undefined
  /** True if the file is invalid. `loaded` then holds the rebuilt entries, which must stay in memory. */
  #isRebuilt = false
  /** The part of the file whose checksum is known. Each load verifies it. */
  #known = NO_ENTRIES

  /** `persisted` is the number of entries in the file. */
  constructor(segment: { readonly directory: string; readonly baseOffset: Offset }, kind: IndexKind, persisted = 0) {
    this.#directory = segment.directory
    this.#baseOffset = segment.baseOffset
    this.#kind = kind
    this.#persisted = persisted
    this.#pending = new IndexEntries(kind.entryBytes)
    if (persisted === 0) this.#loaded = new IndexEntries(kind.entryBytes)
  }

  get path(): string {
    return join(this.#directory, offsetFileName(this.#baseOffset, this.#kind.suffix))
  }

  moveTo(directory: string): void {
    this.#directory = directory
  }

  get entryBytes(): number {
    return this.#kind.entryBytes
  }

  get count(): number {
    return this.#persisted + this.#pending.count
  }

  get pendingCount(): number {
    return this.#pending.count
  }

  get pending(): IndexEntries {
    return this.#pending
  }

  get loaded(): IndexEntries | undefined {
    return this.#loaded
  }

  get isRebuilt(): boolean {
    return this.#isRebuilt
  }

  /** Describes all entries that are in the file. */
  get written(): IndexPrefix {
    return this.#known.count === this.#persisted ? this.#known : { count: this.#persisted, checksum: undefined }
  }

  /** Makes `load` reject the file unless it starts with these entries. */
  expect(prefix: IndexPrefix): void {
    if (prefix.checksum !== undefined && prefix.count <= this.#persisted) this.#known = prefix
  }

  /** Whether the entries are known to start with `prefix`. A prefix without a checksum only has to fit. */
  startsWith({ count, checksum }: IndexPrefix): boolean {
    if (count > this.#persisted || checksum === undefined || count === 0) return count <= this.#persisted
    if (this.#loaded === undefined) return count === this.#known.count && checksum === this.#known.checksum
    return crc32(this.#loaded.bytes.subarray(0, count * this.entryBytes)) === checksum
  }

  get memoryBytes(): number {
    return this.#pending.capacityBytes + (this.#loaded?.capacityBytes ?? 0)
  }

  push(fill: (buffer: Buffer, at: number) => void): void {
    this.#pending.push(fill)
  }

  /** Drops the in-memory copy of the entries that are already in the file. */
  unload(): void {
    if (this.#persisted > 0 && !this.#isRebuilt) this.#loaded = undefined
  }

  /** Loads the entries from the file. Resolves with false if they were already loaded. */
  async load(files: FilePool): Promise<boolean> {
    if (this.#loaded !== undefined) return false
    this.#loading ??= this.#read(files).finally(() => (this.#loading = undefined))
    await this.#loading
    return true
  }

  async #read(files: FilePool): Promise<void> {
    for (;;) {
      const count = this.#persisted
      const bytes = Buffer.alloc(count * this.entryBytes)
      const filled = await files.use(this.path, 'write', (file) => file.read(bytes, 0))
      if (count !== this.#persisted) continue
      if (filled < bytes.length) throw new CorruptLogError(`${this.path} ends after ${filled} of ${bytes.length} bytes`)
      this.#verify(bytes)
      this.#loaded = new IndexEntries(this.entryBytes, bytes)
      return
    }
  }

  #verify(bytes: Buffer): void {
    const knownBytes = this.#known.count * this.entryBytes
    if (knownBytes > 0 && crc32(bytes.subarray(0, knownBytes)) !== this.#known.checksum)
      throw new CorruptLogError(`${this.path} does not match its checksum`)
    if (knownBytes < bytes.length) this.#extendKnown(bytes.subarray(knownBytes))
  }

  #extendKnown(entries: Buffer): void {
    const { count, checksum } = this.#known
    this.#known = { count: count + entries.length / this.entryBytes, checksum: crc32(entries, checksum) }
  }

  /** Replaces an invalid file's entries with those from `rebuilt`, up to but not including the first pending entry. */
  replaceLoaded(rebuilt: IndexFile, isPending: (buffer: Buffer, at: number) => boolean): void {
    const entries = new IndexEntries(this.entryBytes)
    entries.append(rebuilt.pending)
    entries.truncate(entries.countUntil(isPending))
    this.#loaded = entries
    this.#isRebuilt = true
  }

  /** Calls `write` to append the pending entries to the file. They stay pending until the write succeeds. */
  async persist(write: (entries: Buffer, position: number) => Promise<void>): Promise<void> {
    const written = this.#pending
    const { count } = written
    await write(Buffer.from(written.bytes), this.#persisted * this.entryBytes)
    if (count === 0) return
    const rest = new IndexEntries(this.entryBytes, detachedCopy(written.bytes.subarray(count * this.entryBytes)))
    written.truncate(count)
    if (this.#known.count === this.#persisted) this.#extendKnown(written.bytes)
    this.#loaded?.append(written)
    this.#persisted += count
    this.#pending = rest
  }

  /** Keeps the first `count` entries. The caller truncates the file. All entries must be in memory. */
  truncate(count: number): void {
    this.recall()
    this.#pending.truncate(count)
  }

  /** Marks all entries as pending so that the caller can rewrite the file. The entries must be in memory. */
  recall(): void {
    invariant(this.#loaded !== undefined, 'the entries must be loaded before the index file is rewritten', {
      index: this.path
    })
    const all = this.#loaded
    all.append(this.#pending)
    this.clear()
    this.#pending = all
  }

  /** Drops all entries, without reading the file. The caller rewrites the file. */
  clear(): void {
    this.#loaded = new IndexEntries(this.entryBytes)
    this.#pending = new IndexEntries(this.entryBytes)
    this.#persisted = 0
    this.#known = NO_ENTRIES
    this.#isRebuilt = false
  }
}
