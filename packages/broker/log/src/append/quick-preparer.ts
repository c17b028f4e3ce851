import type { Clock, Result } from '@gregor/base'
import {
  attributesOf,
  type BatchRules,
  CompressionCodec,
  compressionOf,
  prepareBatchQuickly,
  type RecordsFault
} from '@gregor/protocol'

/** How long a burst of compressed batches may hold up the event loop. */
const BURST_MS = 10

/**
 * Prepares batches on the event loop, which for a small batch is cheaper than passing it to another thread. One request
 * can hold thousands of small batches that decompress to gigabytes in total, so decompression gets at most half of the
 * event loop's time.
 */
export class QuickPreparer {
  readonly #clock: Clock
  /** Grows while a batch is being decompressed, and shrinks at the same rate at all other times. */
  #debtMs = 0
  #endMs = -Infinity

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns undefined if the batch must be prepared in another thread. */
  prepare(batch: Buffer, rules: BatchRules): Result<Buffer, RecordsFault> | undefined {
    if (compressionOf(attributesOf(batch)) === CompressionCodec.NONE) return prepareBatchQuickly(batch, rules)
    const startMs = this.#clock.monotonicMs()
    const debtMs = Math.max(this.#debtMs - (startMs - this.#endMs), 0)
    if (debtMs > BURST_MS) return undefined
    const prepared = prepareBatchQuickly(batch, rules)
    this.#endMs = this.#clock.monotonicMs()
    this.#debtMs = debtMs + (this.#endMs - startMs)
    return prepared
  }
}
