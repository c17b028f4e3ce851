import { basename, join } from 'node:path'
import { type FileHandle, Offset } from '@gregor/base'
import { batchBytesOf, lastOffsetOf } from '@gregor/protocol'
import type { Throttler } from '../compact/throttler.ts'
import type { DiskSpace } from '../dirs/disk-space.ts'
import { ignoreMissing } from '../errors.ts'
import { CLEANED_SUFFIX, DELETED_SUFFIX, MANIFEST_FILE, PARTITION_METADATA_FILE } from '../layout.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { manifestText } from '../manifest/save-manifest.ts'
import { checkCrcs } from '../read/read-files.ts'
import { batchPieces } from '../segment/batch-pieces.ts'
import { type Segment, segmentFiles } from '../segment/segment.ts'

/** Suffixes of files that are not currently part of the log. */
const EXCLUDED_SUFFIXES = [DELETED_SUFFIX, CLEANED_SUFFIX, '.tmp']

export interface CopyTarget {
  readonly directory: string
  /** The free space of the log dir that contains `directory`. */
  readonly diskSpace: DiskSpace
}

/**
 * Copies the files of a live log to a directory in another log dir. Closed segments are copied once. If a segment is
 * truncated, compacted or deleted in the meantime, its copy is redone or dropped. `complete` copies the remainder while
 * it has exclusive access to the files.
 */
export class LogCopy {
  readonly directory: string
  readonly #state: LogState
  readonly #services: LogServices
  readonly #diskSpace: DiskSpace
  #endOffset = Offset(0)

  constructor(state: LogState, services: LogServices, { directory, diskSpace }: CopyTarget) {
    this.#state = state
    this.#services = services
    this.directory = directory
    this.#diskSpace = diskSpace
    for (const segment of state.segments) forgetCopy(segment)
  }

  /** Offset after the last copied batch. */
  get endOffset(): Offset {
    const { logStartOffset, logEndOffset } = this.#state
    return Offset(Math.min(Math.max(this.#endOffset, logStartOffset), logEndOffset))
  }

  get sizeBytes(): number {
    return this.#state.segments.reduce((bytes, { copiedBytes }) => bytes + copiedBytes, 0)
  }

  /** Number of bytes in the log's files that have not been copied yet. */
  get missingBytes(): number {
    return this.#state.segments.reduce((bytes, segment) => bytes + segment.writtenBytes - segment.copiedBytes, 0)
  }

  /** Whether a sync of the log failed, in which case the OS may have dropped data from its files. */
  get isDoubtful(): boolean {
    return this.#state.segments.some(({ syncFailed }) => syncFailed)
  }

  /**
   * Copies the current contents of the files, or as much as fits without using the target disk's reserve. Rejects with a
   * StoppedError if the throttler was stopped.
   */
  async advance(throttler: Throttler): Promise<void> {
    const { segments, closing } = this.#state
    for (const segment of segments.slice()) {
      if (this.#diskSpace.isShort) return
      if (segment.isCopied) continue
      const isSame = this.#watch(segment)
      try {
        const { copiedBytes } = segment
        await this.#copyBatches(segment, { isSame, throttler })
        // Also sync the copy of the active segment, so that `complete` does not have to wait long for the disk.
        if (segment.copiedBytes > copiedBytes) await this.#syncBatches(segment, segment.copiedBytes)
        const isOpen = segment === activeSegment(this.#state) || closing.some((other) => other.segment === segment)
        if (isOpen || !isSame() || segment.copiedBytes < segment.sizeBytes) continue
        // The log may have been truncated since its last batch was copied.
        await this.#syncBatches(segment, segment.sizeBytes)
        for (const path of segmentFiles(segment).slice(1)) await this.#copyFile(path)
        segment.isCopied = isSame()
      } catch (error) {
        // The segment was truncated, removed or replaced in the meantime.
        if (isSame()) throw error
      }
    }
  }

  /**
   * Makes the copy identical to the log, including any data that is in the journal, and makes it durable. Requires
   * exclusive access to the files.
   */
  async complete(): Promise<void> {
    const { fileSystem } = this.#services
    const { directory, segments } = this.#state
    const listed = await fileSystem.list(directory)
    const names = new Set(listed.filter((name) => !EXCLUDED_SUFFIXES.some((suffix) => name.endsWith(suffix))))
    const done = new Set<string>()
    for (const segment of segments) {
      if (!segment.isCopied && names.has(basename(segment.path))) await this.#completeBatches(segment)
      const copied = segment.isCopied ? segmentFiles(segment) : [segment.path]
      for (const path of copied) done.add(basename(path))
    }
    for (const name of names) if (!done.has(name)) await this.#copyFile(join(directory, name))
    await this.#keepOnly(names)
    // The manifest in the old directory may be outdated if its disk is full.
    if (this.#state.savedManifest !== undefined)
      await fileSystem.replaceFile(join(this.directory, MANIFEST_FILE), manifestText(this.#state))
    await fileSystem.syncDirectory(this.directory)
  }

  /** Frees the space of files that were copied before a restart, or whose segments have been deleted or replaced. */
  removeObsolete(): Promise<void> {
    const copied = this.#state.segments.filter(({ isCopied, copiedBytes }) => isCopied || copiedBytes > 0)
    return this.#keepOnly(new Set(copied.flatMap((segment) => segmentFiles(segment).map((path) => basename(path)))))
  }

  async #keepOnly(names: ReadonlySet<string>): Promise<void> {
    const { fileSystem, files } = this.#services
    for (const name of await fileSystem.list(this.directory)) {
      if (names.has(name) || name === PARTITION_METADATA_FILE) continue
      await files.forget(join(this.directory, name))
      await fileSystem.remove(join(this.directory, name))
    }
  }

  /** Returns a function that returns true as long as the segment file has not been truncated or replaced. */
  #watch(segment: Segment): () => boolean {
    const state = this.#state
    const { generation, truncating, swaps } = state
    return () => {
      const isInPlace = state.swaps === swaps && state.swapping === undefined && state.segments.includes(segment)
      return isInPlace && state.generation === generation && !truncating && !state.truncating
    }
  }

  /** Copies and validates the remaining batches in a segment file. Only a throttled copy stops at the disk's reserve. */
  async #copyBatches(
    segment: Segment,
    { isSame, throttler }: { readonly isSame: () => boolean; readonly throttler?: Throttler }
  ): Promise<void> {
    const { copiedBytes: from, path } = segment
    for await (const { batches, position } of batchPieces(this.#services, segment, { from })) {
      if (!isSame()) return
      checkCrcs(batches, { path, position })
      await this.#write(segment.path, (file) => file.write([batches], position))
      this.#diskSpace.take(batches.length)
      if (!isSame()) return
      segment.copiedBytes = position + batches.length
      this.#endOffset = Offset(lastOffsetIn(batches) + 1)
      if (throttler === undefined) continue
      if (throttler.spend(batches.length)) await throttler.rest()
      if (this.#diskSpace.isShort) return
    }
  }

  async #completeBatches(segment: Segment): Promise<void> {
    await this.#copyBatches(segment, { isSame: () => true })
    const { writtenBytes, durableBytes } = segment
    const journaled = this.#state.tail.bytesOf(segment, writtenBytes, durableBytes)
    if (journaled.length > 0) await this.#write(segment.path, (file) => file.write(journaled, writtenBytes))
    await this.#syncBatches(segment, Math.max(writtenBytes, durableBytes))
  }

  /** Truncates any bytes that an earlier attempt left after the last batch, and then syncs the copy. */
  async #syncBatches(segment: Segment, endBytes: number): Promise<void> {
    try {
      await this.#write(segment.path, async (file) => {
        await file.truncate(endBytes)
        await file.sync()
      })
    } catch (error) {
      // The disk may have dropped data that was written before the failed sync.
      segment.copiedBytes = 0
      throw error
    }
  }

  /** Copies a small file with a single write. Does nothing if the file does not exist. */
  async #copyFile(path: string): Promise<void> {
    const content = await ignoreMissing(this.#services.fileSystem.readFile(path))
    if (content === undefined) return
    await this.#write(path, async (file) => {
      await file.truncate(0)
      if (content.length > 0) await file.write([content], 0)
      await file.sync()
    })
  }

  #write(path: string, work: (file: FileHandle) => Promise<void>): Promise<void> {
    return this.#services.files.use(join(this.directory, basename(path)), 'create', work)
  }
}

function forgetCopy(segment: Segment): void {
  segment.copiedBytes = 0
  segment.isCopied = false
}

function lastOffsetIn(batches: Buffer): number {
  let last = 0
  for (let at = 0; at < batches.length; at += batchBytesOf(batches, at)) last = at
  return lastOffsetOf(batches, last)
}
