import { allocateAlignedPages } from './aligned-pages.ts'
import { allocateHugePage, HUGE_PAGE_BYTES } from './huge-pages.ts'

/** Huge pages are preferred, because ordinary pages can lower a virtual disk's throughput. */
const allocateAligned = (): Uint8Array | undefined => allocateHugePage() ?? allocateAlignedPages(HUGE_PAGE_BYTES)

/** Aligned buffers for direct I/O. */
export class Stages {
  readonly #stageBytes: number
  readonly #allocate: () => Uint8Array | undefined
  readonly #unused: Uint8Array[] = []

  constructor(stageBytes: number, allocate = allocateAligned) {
    this.#stageBytes = stageBytes
    this.#allocate = allocate
  }

  /** Returns undefined if aligned memory is not available. */
  take(): Uint8Array | undefined {
    const page = this.#unused.length === 0 ? this.#allocate() : undefined
    if (page === undefined) return this.#unused.pop()
    for (let at = 0; at < page.length; at += this.#stageBytes) {
      this.#unused.push(page.subarray(at, at + this.#stageBytes))
    }
    return this.#unused.pop()
  }

  put(stage: Uint8Array): void {
    this.#unused.push(stage)
  }
}
