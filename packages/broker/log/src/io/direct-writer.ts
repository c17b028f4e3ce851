import { BLOCK_BYTES, detachedCopy } from '@gregor/base'
import { alignChunks, bytesToNextBlock, DIRECT_BYTES_MIN, floorToBlock } from '../files/direct-io.ts'
import { isAligned } from './aligned-arena.ts'
import { countDirectWrite } from './bulk-writes.ts'
import { writeSome } from './descriptor-calls.ts'
import { DirectDescriptor } from './direct-descriptor.ts'
import { fileSystemType } from './file-system-type.ts'
import { HUGE_PAGE_BYTES } from './huge-pages.ts'
import { Stages } from './stages.ts'

const STAGE_BYTES = HUGE_PAGE_BYTES / 2

type Write = (chunks: readonly Uint8Array[], position: number) => Promise<void>

interface Target {
  readonly descriptor: number
  readonly stage: Uint8Array
}

interface Data {
  readonly chunks: readonly Uint8Array[]
  readonly bytes: number
  readonly position: number
}

const sharedStages = new Stages(STAGE_BYTES)

/**
 * Writes to a file with O_DIRECT. This takes a third of the CPU time of a buffered write, and it leaves the page cache
 * free for data that is being read. Falls back to buffered writes if direct I/O is unavailable. Like any other write, a
 * direct write is not durable until the file is synced (ADR 0024).
 */
export class DirectWriter {
  readonly #path: string
  readonly #direct: DirectDescriptor
  readonly #writeBuffered: Write
  readonly #stages: Stages
  #isCoherent: Promise<boolean> | undefined
  /** A copy of the incomplete block at the end of the previous write. */
  #lastBlock: Data | undefined

  constructor(descriptor: number, writeBuffered: Write, stages = sharedStages) {
    // This path refers to the open file even if the file has been renamed or replaced.
    this.#path = `/proc/self/fd/${descriptor}`
    this.#direct = new DirectDescriptor(this.#path, 'write')
    this.#writeBuffered = writeBuffered
    this.#stages = stages
  }

  /** The parts are written in sequence, because concurrent direct and buffered writes could leave stale cached pages. */
  async write(chunks: readonly Uint8Array[], position: number): Promise<void> {
    const bytes = lengthOf(chunks)
    const data = this.#withLastBlock({ chunks, bytes, position })
    this.forgetLastBlock()
    const isLarge = bytes >= DIRECT_BYTES_MIN
    // A small write that starts at a block boundary is usually the end of a large flush.
    if (!isLarge && position % BLOCK_BYTES !== 0) return this.#writeBuffered(chunks, position)
    const done = isLarge ? await this.#writeDirect(data) : 0
    if (done === 0) await this.#writeBuffered(chunks, position)
    else await this.#writeBuffered(slice(data.chunks, done, data.bytes), data.position + done)
    this.#lastBlock = lastBlockOf(data)
  }

  /** Call this before changing the file in any other way. The next write could otherwise restore outdated bytes. */
  forgetLastBlock(): void {
    this.#lastBlock = undefined
  }

  /** Call this before closing the file, because its descriptor may be reused for another file. */
  close(): void {
    this.#direct.close()
  }

  /** Extends an append back to a block boundary, so that its first block needs no separate disk write. */
  #withLastBlock(data: Data): Data {
    const last = this.#lastBlock
    if (last === undefined || last.position + last.bytes !== data.position) return data
    return { chunks: [...last.chunks, ...data.chunks], bytes: last.bytes + data.bytes, position: last.position }
  }

  /** Returns the number of bytes written, which is 0 if direct I/O is not available at the moment. */
  async #writeDirect(data: Data): Promise<number> {
    // On ext4 and XFS, direct I/O and buffered I/O to the same file are coherent.
    this.#isCoherent ??= fileSystemType(this.#path).then((type) => type !== undefined)
    const descriptor = (await this.#isCoherent) ? this.#direct.acquire() : undefined
    if (descriptor === undefined) return 0
    const stage = this.#stages.take()
    try {
      return stage === undefined ? 0 : await this.#writeAligned({ descriptor, stage }, data)
    } finally {
      if (stage !== undefined) this.#stages.put(stage)
      this.#direct.release(descriptor)
    }
  }

  /** Writes everything up to the last block boundary, and returns the number of bytes written. */
  async #writeAligned({ descriptor, stage }: Target, { chunks, bytes, position }: Data): Promise<number> {
    let done = bytesToNextBlock(position)
    if (done > 0) await this.#writeBuffered(slice(chunks, 0, done), position)
    const end = done + floorToBlock(bytes - done)
    while (done < end) {
      const blocks = alignChunks(slice(chunks, done, end), stage, isAligned)
      const length = lengthOf(blocks)
      countDirectWrite(length)
      const written = await this.#writeBlocks(descriptor, blocks, position + done)
      done += written
      // After a short write, the final buffered write either writes the remaining data or reports the error.
      if (written < length) break
    }
    return done
  }

  async #writeBlocks(descriptor: number, blocks: readonly Uint8Array[], position: number): Promise<number> {
    try {
      return await writeSome(descriptor, blocks, position)
    } catch (error) {
      // The disk requires a larger alignment.
      if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error
      this.#direct.close()
      return 0
    }
  }
}

const lengthOf = (chunks: readonly Uint8Array[]): number => chunks.reduce((sum, chunk) => sum + chunk.length, 0)

function lastBlockOf({ chunks, bytes, position }: Data): Data | undefined {
  const start = bytes - ((position + bytes) % BLOCK_BYTES)
  if (start === bytes) return undefined
  const copy = detachedCopy(Buffer.concat(slice(chunks, start, bytes)))
  return { chunks: [copy], bytes: copy.length, position: position + start }
}

/** Treats the chunks as one contiguous buffer, and returns views of the bytes from `start` to `end`. */
function slice(chunks: readonly Uint8Array[], start: number, end: number): Uint8Array[] {
  const views: Uint8Array[] = []
  let at = 0
  for (const chunk of chunks) {
    const [from, to] = [Math.max(start - at, 0), Math.min(end - at, chunk.length)]
    if (from < to) views.push(chunk.subarray(from, to))
    at += chunk.length
  }
  return views
}
