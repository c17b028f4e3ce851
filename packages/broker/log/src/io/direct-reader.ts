import fs from 'node:fs'
import { BLOCK_BYTES } from '@gregor/base'
import { readSome, settled } from './descriptor-calls.ts'
import { fileSystemType } from './file-system-type.ts'
import { HUGE_PAGE_BYTES } from './huge-pages.ts'
import { isCached } from './page-cache.ts'
import { Stages } from './stages.ts'

/** Each read in progress needs a file descriptor and a huge page. */
const READS_MAX = 4

/** A whole huge page per read lets a consumer's default fetch of 1 MiB take one system call at any alignment. */
const defaults = { stages: new Stages(HUGE_PAGE_BYTES), isCached }

let reads = 0

/** Reads uncached parts of a file with O_DIRECT, so that they do not enter the page cache (ADR 0033). */
export class DirectReader {
  readonly #descriptor: number
  readonly #path: string
  readonly #ports: typeof defaults
  #isSupported: Promise<boolean> | undefined

  constructor(descriptor: number, ports = defaults) {
    this.#descriptor = descriptor
    // This path refers to the open file even if the file has been renamed or replaced.
    this.#path = `/proc/self/fd/${descriptor}`
    this.#ports = ports
  }

  /**
   * Fills the start of `target`, and resolves with the number of bytes read. The caller must read the rest through the
   * page cache. That read also reports any disk error.
   */
  async read(target: Uint8Array, position: number): Promise<number> {
    const { stages } = this.#ports
    // On ext4 and XFS, direct I/O and buffered I/O to the same file are coherent.
    this.#isSupported ??= fileSystemType(this.#path).then((type) => type !== undefined)
    if (!(await this.#isSupported) || reads >= READS_MAX) return 0
    // The last page is checked, because the kernel's readahead for an earlier read may have loaded the first ones.
    if (this.#ports.isCached(this.#descriptor, position + target.length - 1, 1) !== false) return 0
    const stage = stages.take()
    if (stage === undefined) return 0
    reads++
    try {
      return await this.#readThrough(stage, target, position)
    } catch {
      return 0
    } finally {
      reads--
      stages.put(stage)
    }
  }

  async #readThrough(stage: Uint8Array, target: Uint8Array, position: number): Promise<number> {
    // The file is already open, so opening it again does not wait for the disk. Closing it may, for example on XFS.
    const descriptor = fs.openSync(this.#path, fs.constants.O_RDONLY | fs.constants.O_DIRECT)
    try {
      let filled = 0
      while (filled < target.length) {
        const skipped = (position + filled) % BLOCK_BYTES
        const end = Math.min(skipped + target.length - filled, stage.length)
        const length = Math.ceil(end / BLOCK_BYTES) * BLOCK_BYTES
        const bytesRead = await readSome(descriptor, stage.subarray(0, length), 0, position + filled - skipped)
        const part = stage.subarray(skipped, Math.min(bytesRead, end))
        target.set(part, filled)
        filled += part.length
        if (bytesRead < end) break
      }
      return filled
    } finally {
      await settled((done) => fs.close(descriptor, done))
    }
  }
}
