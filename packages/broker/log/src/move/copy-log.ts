import { basename, join } from 'node:path'
import { type FileHandle, Offset } from '@gregor/base'
import { batchBytesOf, lastOffsetOf } from '@gregor/protocol'
import type { Throttler } from '../compact/throttler.ts'
import { errorCode } from '../errors.ts'
import { CLEANED_SUFFIX, DELETED_SUFFIX, PARTITION_METADATA_FILE } from '../layout.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { checkCrcs } from '../read/read-files.ts'
import { batchPieces } from '../segment/batch-pieces.ts'
import { type Segment, segmentFiles } from '../segment/segment.ts'

/** Files that are not part of the log, or not any more. */
const EXCLUDED_SUFFIXES = [DELETED_SUFFIX, CLEANED_SUFFIX, '.tmp']

/**
 * Copies the files of a log to a folder in another log dir while the log is in use. Closed segments are copied once; what
 * is truncated, compacted or deleted meanwhile is copied again or dropped. The last part is copied by `complete`, while
 * nothing else changes the files.
 */
export class LogCopy {
  readonly directory: string
  readonly #state: LogState
  readonly #services: LogServices
  #endOffset = Offset(0)

  constructor(state: LogState, services: LogServices, directory: string) {
    this.#state = state
    this.#services = services
    this.directory = directory
    for (const segment of state.segments) forgetCopy(segment)
  }

  /** Offset after the last batch that is copied. */
  get endOffset(): Offset {
    const { logStartOffset, logEndOffset } = this.#state
    return Offset(Math.min(Math.max(this.#endOffset, logStartOffset), logEndOffset))
  }

  get sizeBytes(): number {
    return this.#state.segments.reduce((bytes, { copiedBytes }) => bytes + copiedBytes, 0)
  }

  /** Bytes in the files of the log that are not copied yet. */
  get missingBytes(): number {
    return this.#state.segments.reduce((bytes, segment) => bytes + segment.writtenBytes - segment.copiedBytes, 0)
  }

  /** Whether a sync of the log failed, so that the system may have dropped what its files should have. */
  get isDoubtful(): boolean {
    return this.#state.segments.some(({ syncFailed }) => syncFailed)
  }

  /** Copies what is in the files now. Rejects with a StoppedError when the throttler was stopped. */
  async advance(throttler: Throttler): Promise<void> {
    const { segments, closing } = this.#state
    for (const segment of segments.slice()) {
      if (segment.isCopied) continue
      const isSame = this.#watch(segment)
      try {
        const { copiedBytes } = segment
        await this.#copyBatches(segment, { isSame, throttler })
        // Also that of an open segment: `complete` must not wait for the disk for long.
        if (segment.copiedBytes > copiedBytes) await this.#syncBatches(segment, segment.copiedBytes)
        const isOpen = segment === activeSegment(this.#state) || closing.some((other) => other.segment === segment)
        if (isOpen || !isSame() || segment.copiedBytes < segment.sizeBytes) continue
        // The log may have been truncated since its last batch was copied.
        await this.#syncBatches(segment, segment.sizeBytes)
        for (const path of segmentFiles(segment).slice(1)) await this.#copyFile(path)
        segment.isCopied = isSame()
      } catch (error) {
        // The segment was truncated, removed or replaced meanwhile.
        if (isSame()) throw error
      }
    }
  }

  /**
   * Makes the copy equal to the log, and durable: with what is durable in the journal only, and without files that the log
   * no longer has. To be called while nothing else changes the files of the log.
   */
  async complete(): Promise<void> {
    const { fileSystem, files } = this.#services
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
    for (const name of await fileSystem.list(this.directory)) {
      if (names.has(name) || name === PARTITION_METADATA_FILE) continue
      await files.forget(join(this.directory, name))
      await fileSystem.remove(join(this.directory, name))
    }
    await fileSystem.syncDirectory(this.directory)
  }

  /** Returns whether the file of a segment has kept its content since. */
  #watch(segment: Segment): () => boolean {
    const state = this.#state
    const { generation, truncating, swaps } = state
    return () => {
      const isInPlace = state.swaps === swaps && state.swapping === undefined && state.segments.includes(segment)
      return isInPlace && state.generation === generation && !truncating && !state.truncating
    }
  }

  /** Copies the rest of the batches that are in the file of a segment, and checks them. */
  async #copyBatches(
    segment: Segment,
    { isSame, throttler }: { readonly isSame: () => boolean; readonly throttler?: Throttler }
  ): Promise<void> {
    const { copiedBytes: from, path } = segment
    for await (const { batches, position } of batchPieces(this.#services, segment, { from })) {
      if (!isSame()) return
      checkCrcs(batches, { path, position })
      await this.#write(segment.path, (file) => file.write([batches], position))
      if (!isSame()) return
      segment.copiedBytes = position + batches.length
      this.#endOffset = Offset(lastOffsetIn(batches) + 1)
      if (throttler?.spend(batches.length) === true) await throttler.rest()
    }
  }

  async #completeBatches(segment: Segment): Promise<void> {
    await this.#copyBatches(segment, { isSame: () => true })
    const { writtenBytes, durableBytes } = segment
    const journaled = this.#state.tail.bytesOf(segment, writtenBytes, durableBytes)
    if (journaled.length > 0) await this.#write(segment.path, (file) => file.write(journaled, writtenBytes))
    await this.#syncBatches(segment, Math.max(writtenBytes, durableBytes))
  }

  /** Cuts what an earlier copy left behind the batches, and makes them durable. */
  async #syncBatches(segment: Segment, endBytes: number): Promise<void> {
    try {
      await this.#write(segment.path, async (file) => {
        await file.truncate(endBytes)
        await file.sync()
      })
    } catch (error) {
      // The disk may have dropped what was written before a sync that failed.
      segment.copiedBytes = 0
      throw error
    }
  }

  /** Copies a small file as a whole, unless it is missing. */
  async #copyFile(path: string): Promise<void> {
    let content: Buffer
    try {
      content = await this.#services.fileSystem.readFile(path)
    } catch (error) {
      if (errorCode(error) === 'ENOENT') return
      throw error
    }
    await this.#write(path, async (file) => {
      await file.truncate(0)
      if (content.length > 0) await file.write([content], 0)
      await file.sync()
    })
  }

  /** Writes to the copy of a file. */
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
