import { BLOCK_BYTES } from '@gregor/base'
import { bytesToNextBlock } from '../files/direct-io.ts'
import { isAligned } from './aligned-arena.ts'
import { readSome } from './descriptor-calls.ts'
import { DirectDescriptor } from './direct-descriptor.ts'
import { fileSystemType } from './file-system-type.ts'
import { HUGE_PAGE_BYTES } from './huge-pages.ts'
import type { PageCacheProbe } from './page-cache.ts'
import { Stages } from './stages.ts'

/** Each read in progress needs a descriptor that a direct write could use, and may need a huge page. */
export const READS_MAX = 4

type Pages = Pick<PageCacheProbe, 'isCached'>

/** A whole huge page per read lets a consumer's default fetch of 1 MiB take one system call at any alignment. */
const defaultMemory = { stages: new Stages(HUGE_PAGE_BYTES), isAligned }

let reads = 0

/** Reads uncached parts of a file with O_DIRECT, so that they do not enter the page cache (ADR 0033). */
export class DirectReader {
  readonly #path: string
  readonly #direct: DirectDescriptor
  readonly #pages: Pages
  readonly #memory: typeof defaultMemory
  #isSupported: Promise<boolean> | undefined

  constructor(descriptor: number, pages: Pages, memory = defaultMemory) {
    // This path refers to the open file even if the file has been renamed or replaced.
    this.#path = `/proc/self/fd/${descriptor}`
    this.#direct = new DirectDescriptor(this.#path, 'read')
    this.#pages = pages
    this.#memory = memory
  }

  /**
   * Fills the start of `target`, and resolves with the number of bytes read. The caller must read the rest through the
   * page cache. That read also reports any disk error.
   */
  async read(target: Uint8Array, position: number): Promise<number> {
    // On ext4 and XFS, direct I/O and buffered I/O to the same file are coherent.
    this.#isSupported ??= fileSystemType(this.#path).then((type) => type !== undefined)
    if (!(await this.#isSupported) || reads >= READS_MAX) return 0
    // The last page is checked, because the kernel's readahead for an earlier read may have loaded the first ones.
    if (this.#pages.isCached(position + target.length - 1, 1) !== false) return 0
    const descriptor = this.#direct.acquire()
    if (descriptor === undefined) return 0
    reads++
    try {
      if (this.#needsNoCopy(target, position)) return await readSome(descriptor, target, 0, position)
      return await this.#readThroughStage(descriptor, target, position)
    } catch {
      return 0
    } finally {
      reads--
      this.#direct.release(descriptor)
    }
  }

  close(): void {
    this.#direct.close()
  }

  #needsNoCopy({ buffer, byteOffset, length }: Uint8Array, position: number): boolean {
    const isWholeBlocks = position % BLOCK_BYTES === 0 && length % BLOCK_BYTES === 0
    return isWholeBlocks && byteOffset % BLOCK_BYTES === 0 && this.#memory.isAligned(buffer)
  }

  async #readThroughStage(descriptor: number, target: Uint8Array, position: number): Promise<number> {
    const stage = this.#memory.stages.take()
    if (stage === undefined) return 0
    try {
      let filled = 0
      while (filled < target.length) {
        const skipped = (position + filled) % BLOCK_BYTES
        const end = Math.min(skipped + target.length - filled, stage.length)
        const blocks = stage.subarray(0, end + bytesToNextBlock(end))
        const bytesRead = await readSome(descriptor, blocks, 0, position + filled - skipped)
        const part = stage.subarray(skipped, Math.min(bytesRead, end))
        target.set(part, filled)
        filled += part.length
        if (bytesRead < end) break
      }
      return filled
    } finally {
      this.#memory.stages.put(stage)
    }
  }
}
