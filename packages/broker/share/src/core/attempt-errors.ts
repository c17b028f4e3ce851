import type { OffsetRange } from './record-range.ts'

/** Longer error texts are truncated. */
const TEXT_BYTES_MAX = 4096
/** The memory budget of one share partition. Once it is used up, the oldest errors are forgotten. */
const TOTAL_BYTES_MAX = 4 << 20
const ENTRY_BYTES = 100

interface AttemptError {
  readonly attempt: number
  readonly text: string
}

/** The most recent error of each unfinished record, for its dead letter. Errors are not persisted. */
export class AttemptErrors {
  readonly #byOffset = new Map<number, AttemptError>()
  #bytes = 0

  /** Stores the error that a worker reported for the current attempt. */
  set(range: OffsetRange & { readonly deliveryCount: number }, text: string): void {
    const error = { attempt: range.deliveryCount, text: truncated(text) }
    for (let offset = range.firstOffset; offset <= range.lastOffset; offset++) this.#put(offset, error)
  }

  /**
   * Stores the reason why the current attempt ended without an acknowledgement, and appends any error from an earlier
   * attempt.
   */
  setUnacknowledged(range: OffsetRange & { readonly deliveryCount: number }, why: string): void {
    const attempt = range.deliveryCount
    for (let offset = range.firstOffset; offset <= range.lastOffset; offset++) {
      const earlier = this.textOf(offset, attempt)
      this.#put(offset, { attempt, text: earlier === undefined ? why : `${why}\n${earlier}` })
    }
  }

  textOf(offset: number, lastAttempt: number): string | undefined {
    const error = this.#byOffset.get(offset)
    if (error === undefined || error.attempt === lastAttempt) return error?.text
    return `attempt ${error.attempt}: ${error.text}`
  }

  forget({ firstOffset, lastOffset }: OffsetRange): void {
    for (let offset = firstOffset; offset <= lastOffset && this.#byOffset.size > 0; offset++) this.#delete(offset)
  }

  #put(offset: number, error: AttemptError): void {
    this.#delete(offset)
    this.#byOffset.set(offset, error)
    this.#bytes += bytesOf(error)
    if (this.#bytes <= TOTAL_BYTES_MAX) return
    for (const oldest of this.#byOffset.keys()) {
      this.#delete(oldest)
      if (this.#bytes <= TOTAL_BYTES_MAX) return
    }
  }

  #delete(offset: number): void {
    const error = this.#byOffset.get(offset)
    if (error === undefined) return
    this.#byOffset.delete(offset)
    this.#bytes -= bytesOf(error)
  }
}

const bytesOf = ({ text }: AttemptError): number => ENTRY_BYTES + text.length

function truncated(text: string): string {
  if (Buffer.byteLength(text) <= TEXT_BYTES_MAX) return text
  // Truncation may split the last character.
  return `${Buffer.from(text)
    .toString('utf8', 0, TEXT_BYTES_MAX - 3)
    .replace(/\uFFFD$/, '')}…`
}
