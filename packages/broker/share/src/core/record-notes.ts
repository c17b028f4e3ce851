import { noteBytes, NOTES_BYTES_MAX, type RecordNote, type StateBatch } from '@gregor/coordinator'
import type { OffsetRange } from './record-range.ts'

/** Longer error texts are truncated. */
const TEXT_BYTES_MAX = 4096

const BLANK = { failedAttempt: 0, errorText: '', cause: '', undeliveredAttempt: 0 }

type Attempt = OffsetRange & { readonly deliveryCount: number }

/** The notes on the unfinished records of a share partition. They are saved along with the records' states. */
export class RecordNotes {
  /** Oldest first. */
  readonly #byOffset = new Map<number, RecordNote>()
  readonly #unsaved = new Set<number>()
  #bytes = 0
  #revision = 0

  constructor(saved: readonly RecordNote[]) {
    for (const note of saved) {
      this.#put(note)
      this.#revision = Math.max(this.#revision, note.revision)
    }
  }

  /** Stores the error that a worker reported for the current attempt. */
  setError(range: Attempt, text: string): void {
    const error = { failedAttempt: range.deliveryCount, errorText: truncated(text) }
    this.#change(range, () => error)
  }

  /**
   * Stores the reason why the current attempt ended without an acknowledgement, and appends any error from an earlier
   * attempt.
   */
  setUnacknowledged(range: Attempt, why: string): void {
    const failedAttempt = range.deliveryCount
    this.#change(range, (offset) => {
      const earlier = this.textOf(offset, failedAttempt)
      return { failedAttempt, errorText: earlier === undefined ? why : `${why}\n${earlier}` }
    })
  }

  setCause(range: OffsetRange, cause: string): void {
    this.#change(range, () => ({ cause }))
  }

  /** Notes that the current attempt, which may have been saved already, never reached a worker. */
  setUndelivered(range: Attempt): void {
    this.#change(range, () => ({ undeliveredAttempt: range.deliveryCount }))
  }

  /** Reverts `setUndelivered` when the attempt is made again. */
  setDelivered(range: OffsetRange): void {
    if (this.#byOffset.size === 0) return
    this.#change(range, (offset) =>
      this.#byOffset.get(offset)?.undeliveredAttempt ? { undeliveredAttempt: 0 } : undefined
    )
  }

  textOf(offset: number, lastAttempt: number): string | undefined {
    const { failedAttempt, errorText } = this.#byOffset.get(offset) ?? BLANK
    if (errorText === '') return undefined
    return failedAttempt === lastAttempt ? errorText : `attempt ${failedAttempt}: ${errorText}`
  }

  causeOf(offset: number): string | undefined {
    return this.#byOffset.get(offset)?.cause || undefined
  }

  forget({ firstOffset, lastOffset }: OffsetRange): void {
    for (let offset = firstOffset; offset <= lastOffset && this.#byOffset.size > 0; offset++) this.#delete(offset)
  }

  takeUnsaved(): RecordNote[] {
    const notes = Array.from(this.#unsaved, (offset) => this.#byOffset.get(offset)!)
    this.#unsaved.clear()
    return notes
  }

  notSaved(notes: readonly RecordNote[]): void {
    for (const { offset } of notes) if (this.#byOffset.has(offset)) this.#unsaved.add(offset)
  }

  #change(
    { firstOffset, lastOffset }: OffsetRange,
    changeAt: (offset: number) => Partial<RecordNote> | undefined
  ): void {
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      const change = changeAt(offset)
      if (change === undefined) continue
      this.#put({ ...(this.#byOffset.get(offset) ?? BLANK), ...change, offset, revision: ++this.#revision })
      this.#unsaved.add(offset)
    }
  }

  #put(note: RecordNote): void {
    this.#delete(note.offset)
    this.#byOffset.set(note.offset, note)
    this.#bytes += noteBytes(note)
    if (this.#bytes <= NOTES_BYTES_MAX) return
    for (const oldest of this.#byOffset.keys()) {
      this.#delete(oldest)
      if (this.#bytes <= NOTES_BYTES_MAX) return
    }
  }

  #delete(offset: number): void {
    const note = this.#byOffset.get(offset)
    if (note === undefined) return
    this.#byOffset.delete(offset)
    this.#unsaved.delete(offset)
    this.#bytes -= noteBytes(note)
  }
}

/** Returns the saved batches, with the attempts that never reached a worker taken off their delivery counts. */
export function withoutUndelivered(batches: readonly StateBatch[], notes: readonly RecordNote[]): StateBatch[] {
  const left = notes.filter((note) => note.undeliveredAttempt > 0).sort((one, other) => other.offset - one.offset)
  const parts: StateBatch[] = []
  for (const batch of batches) {
    let { firstOffset } = batch
    while ((left.at(-1)?.offset ?? Infinity) <= batch.lastOffset) {
      const { offset, undeliveredAttempt } = left.pop()!
      if (offset < firstOffset || undeliveredAttempt !== batch.deliveryCount) continue
      if (offset > firstOffset) parts.push({ ...batch, firstOffset, lastOffset: offset - 1 })
      parts.push({ ...batch, firstOffset: offset, lastOffset: offset, deliveryCount: undeliveredAttempt - 1 })
      firstOffset = offset + 1
    }
    if (firstOffset <= batch.lastOffset) parts.push({ ...batch, firstOffset })
  }
  return parts
}

function truncated(text: string): string {
  if (Buffer.byteLength(text) <= TEXT_BYTES_MAX) return text
  // Truncation may split the last character.
  return `${Buffer.from(text)
    .toString('utf8', 0, TEXT_BYTES_MAX - 3)
    .replace(/\uFFFD$/, '')}…`
}
