/** At `atMs`, the source had committed nothing at or beyond `endOffset`. */
interface Mark {
  readonly endOffset: number
  atMs: number
}

const MARKS_MAX = 256

/**
 * Finds the newest fetch whose high watermark is committed in the mirror. Any approximation errs toward an older fetch.
 */
export class RecoveryPoint {
  /** When that fetch was sent, or undefined if there has been none. */
  sentMs: number | undefined
  /** The fetches whose high watermark is not yet committed, in ascending order. */
  #marks: Mark[] = []
  #committedOffset = 0

  /** Notes the high watermark in the response to a fetch that was sent at `sentMs`. */
  observe(endOffset: number, sentMs: number): void {
    if (endOffset <= this.#committedOffset) return this.#reach(sentMs)
    const last = this.#marks.at(-1)
    // If the high watermark has moved backward, it comes from a new leader that does not yet know what is committed.
    if (last !== undefined && endOffset <= last.endOffset) last.atMs = Math.max(last.atMs, sentMs)
    else this.#marks.push({ endOffset, atMs: sentMs })
    if (this.#marks.length > MARKS_MAX) this.#marks = this.#marks.filter((_, index) => index % 2 === 0)
  }

  commit(offset: number): void {
    this.#committedOffset = offset
    while (this.#marks.length > 0 && this.#marks[0]!.endOffset <= offset) this.#reach(this.#marks.shift()!.atMs)
  }

  /** Forgets the high watermarks beyond `endOffset`, after the source has lost those records. */
  truncate(endOffset: number): void {
    this.#marks = this.#marks.filter((mark) => mark.endOffset <= endOffset)
    this.#committedOffset = Math.min(this.#committedOffset, endOffset)
  }

  #reach(atMs: number): void {
    this.sentMs = Math.max(this.sentMs ?? atMs, atMs)
  }
}
