import type { IndexFile } from './index-file.ts'

/** Limits the memory that loaded indexes use. The least recently used index is unloaded first. */
export class IndexMemory {
  readonly #bytesMax: number
  /** The size that each index had when it was last used. The least recently used index comes first. */
  readonly #used = new Map<IndexFile, number>()
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get memoryBytes(): number {
    return this.#bytes
  }

  touch(index: IndexFile): void {
    this.forget(index)
    this.#used.set(index, index.memoryBytes)
    this.#bytes += index.memoryBytes
    for (const [oldest, bytes] of this.#used) {
      if (this.#bytes <= this.#bytesMax || oldest === index) return
      oldest.unload()
      this.#used.delete(oldest)
      this.#bytes -= bytes
    }
  }

  /** Like `touch`, for an index whose size has not changed. Never unloads another index. */
  noteRead(index: IndexFile): void {
    const bytes = this.#used.get(index)
    if (bytes === undefined) return
    this.#used.delete(index)
    this.#used.set(index, bytes)
  }

  forget(index: IndexFile): void {
    this.#bytes -= this.#used.get(index) ?? 0
    this.#used.delete(index)
  }
}
