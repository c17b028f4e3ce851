import type { BatchHeader } from '@gregor/protocol'
import type { ScanOrder } from '../responses.ts'
import type { Span } from './range.ts'

/** The event loop handles a fetch of this size in well under 5 ms. A larger batch is still returned in full. */
export const SLICE_BYTES = 256 << 10

interface Fetched {
  readonly bytes: Buffer
  /** Excludes transaction markers and aborted batches. */
  readonly batches: readonly BatchHeader[]
  /** The log start offset. The first batch may contain deleted records below this offset. */
  readonly startOffset: number
  /** Always greater than the requested offset, even if the records there have been deleted. */
  readonly nextOffset: number
}

export type FetchBatches = (partition: number, offset: number, bytesMax: number) => Promise<Fetched>

export interface Slice {
  readonly span: Span
  readonly bytes: Buffer
  /**
   * The byte position of each batch. Positions are sent instead of parsed headers, because copying thousands of headers
   * to the worker would take milliseconds.
   */
  readonly positions: readonly number[]
}

const FIRST_STEP = 64
/** When reading backward, the reader aims to fill only this fraction of a fetch, because record sizes vary. */
const FILL = 0.8
const GROWTH_MAX = 8

export class Slicer {
  readonly #fetch: FetchBatches
  /** The estimated number of offsets per fetched byte, by partition. */
  readonly #stepsPerByte = new Map<number, number>()

  constructor(fetch: FetchBatches) {
    this.#fetch = fetch
  }

  next(span: Span, order: ScanOrder, bytesMax = SLICE_BYTES): Promise<Slice> {
    return order === 'oldest' ? this.#first(span, bytesMax) : this.#last(span, bytesMax)
  }

  async #first(span: Span, bytesMax: number): Promise<Slice> {
    const fetched = await this.#fetch(span.partition, span.from, bytesMax)
    return sliceOf(fetched, { ...span, to: Math.min(span.to, fetched.nextOffset) })
  }

  /** Logs can only be read forward, so step back by an estimated distance. If that is too far, try a shorter step. */
  async #last(span: Span, bytesMax: number): Promise<Slice> {
    const { partition, to } = span
    for (let step = (this.#stepsPerByte.get(partition) ?? FIRST_STEP / bytesMax) * bytesMax; ;) {
      const offset = Math.max(span.from, to - Math.ceil(step))
      const fetched = await this.#fetch(partition, offset, bytesMax)
      if (fetched.nextOffset < to) {
        step = Math.min(to - fetched.nextOffset, FILL * (fetched.nextOffset - offset))
        continue
      }
      if (fetched.startOffset >= to) return sliceOf(fetched, span)
      const from = Math.max(span.from, fetched.startOffset, Math.min(offset, fetched.batches[0]?.baseOffset ?? offset))
      const slice = sliceOf(fetched, { partition, from, to })
      this.#stepsPerByte.set(partition, (to - from) * Math.min(GROWTH_MAX / bytesMax, FILL / slice.bytes.length))
      return slice
    }
  }
}

function sliceOf(fetched: Fetched, span: Span): Slice {
  const batches = fetched.batches.filter(({ baseOffset }) => baseOffset < span.to)
  const last = batches.at(-1)
  return {
    span,
    positions: batches.map(({ position }) => position),
    bytes: fetched.bytes.subarray(0, last === undefined ? 0 : last.position + last.sizeBytes)
  }
}
