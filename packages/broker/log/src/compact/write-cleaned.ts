import { type FileHandle, Offset } from '@gregor/base'
import { batchesOf } from '@gregor/protocol'
import { pushAbortedEntries } from '../index/transaction-index.ts'
import { CLEANED_SUFFIX } from '../layout.ts'
import type { LogServices } from '../log-state.ts'
import { wrongChecksum } from '../read/read-files.ts'
import { batchPieces } from '../segment/batch-pieces.ts'
import { emptiedSegment, indexBatch } from '../segment/scan-segment.ts'
import { indexMaxTimestamp, type Segment } from '../segment/segment.ts'
import type { RunningPass } from './compaction-pass.ts'
import type { Throttler } from './throttler.ts'

/** The number of bytes to write between syncs. Flushing these bytes may delay other syncs on the same disk. */
const SYNC_BYTES = 4 * 1024 * 1024

interface CleaningOptions {
  readonly pass: RunningPass
  readonly indexIntervalBytes: number
  readonly throttler: Throttler
}

export interface CleanedGroup {
  readonly cleaned: Segment
  /** The offset after the last tombstone or end marker that was purged from the group, or 0. */
  readonly purgedBefore: Offset
}

/** Compacts a group of segments into one synced file. Returns undefined if there is nothing to remove or merge. */
export async function cleanGroup(
  services: LogServices,
  group: readonly Segment[],
  { pass, indexIntervalBytes, throttler }: CleaningOptions
): Promise<CleanedGroup | undefined> {
  const output = new CleanedFile(services, group[0]!, indexIntervalBytes)
  let purgedBefore = Offset(0)
  try {
    if (isWorthMerging(group)) await output.open()
    for (const segment of group) {
      for await (const { batches, position } of batchPieces(services, segment)) {
        const readBytes = batches.length
        const cleaned = await pass.clean(batches)
        if (!cleaned.ok) throw wrongChecksum(segment.path, position + cleaned.error)
        const { left, changed, aborted } = cleaned.value
        if (cleaned.value.purgedBefore > 0) purgedBefore = cleaned.value.purgedBefore
        pushAbortedEntries(output.segment.transactionIndex, aborted)
        if (changed && !output.isOpen) {
          await output.open()
          await copyUpTo(output, services, group, { segment, position })
        }
        if (output.isOpen) await output.write(left)
        if (throttler.spend(readBytes + (output.isOpen ? left.length : 0))) await throttler.rest()
      }
    }
    return output.isOpen ? { cleaned: await output.finish(group.at(-1)!.nextOffset), purgedBefore } : undefined
  } finally {
    await output.close()
  }
}

/**
 * True if no segment makes up more than half of the group. Merging only such groups ensures that each byte is copied
 * only a few times.
 */
function isWorthMerging(group: readonly Segment[]): boolean {
  const sizes = group.map(({ sizeBytes }) => sizeBytes)
  return group.length > 1 && 2 * Math.max(...sizes) <= sizes.reduce((sum, size) => sum + size, 0)
}

/** Copies the unchanged batches that precede the first change. */
async function copyUpTo(
  output: CleanedFile,
  services: LogServices,
  group: readonly Segment[],
  end: { readonly segment: Segment; readonly position: number }
): Promise<void> {
  for (const segment of group) {
    const upTo = segment === end.segment ? end.position : undefined
    for await (const { batches } of batchPieces(services, segment, { end: upTo })) await output.write(batches)
    if (segment === end.segment) return
  }
}

/**
 * The compacted copy of a group of segments. If the copy does not fit, it has taken all the free space that other files
 * need. Its writes therefore fail instead of waiting for space, and an unfinished copy is removed.
 */
class CleanedFile {
  readonly segment: Segment
  readonly #path: string
  readonly #services: LogServices
  readonly #indexIntervalBytes: number
  #file: FileHandle | undefined
  #unsyncedBytes = 0
  #isFinished = false

  constructor(services: LogServices, first: Segment, indexIntervalBytes: number) {
    this.#services = services
    this.#indexIntervalBytes = indexIntervalBytes
    this.segment = emptiedSegment(first)
    this.#path = this.segment.path + CLEANED_SUFFIX
  }

  get isOpen(): boolean {
    return this.#file !== undefined
  }

  async open(): Promise<void> {
    this.#file = await this.#services.fileSystem.open(this.#path, 'create')
    this.#services.impatient.add(this.#path)
    await this.#file.truncate(0)
  }

  async write(batches: Uint8Array): Promise<void> {
    const file = this.#file!
    const position = this.segment.sizeBytes
    const written = Buffer.from(batches.buffer, batches.byteOffset, batches.length)
    for (const header of batchesOf(written)) indexBatch(this.segment, header, this.#indexIntervalBytes)
    await file.write([written], position)
    this.#unsyncedBytes += batches.length
    if (this.#unsyncedBytes < SYNC_BYTES) return
    this.#unsyncedBytes = 0
    await file.sync()
  }

  async finish(nextOffset: Offset): Promise<Segment> {
    await this.#file!.sync()
    await this.#services.fileSystem.syncDirectory(this.segment.directory)
    this.segment.nextOffset = nextOffset
    indexMaxTimestamp(this.segment)
    this.#isFinished = true
    return this.segment
  }

  async close(): Promise<void> {
    if (this.#file === undefined) return
    const { fileSystem, impatient } = this.#services
    impatient.delete(this.#path)
    await this.#file.close()
    // The pass reports the original error. If the file cannot be removed now, the next startup removes it.
    if (!this.#isFinished) await fileSystem.remove(this.#path).catch(() => undefined)
  }
}
