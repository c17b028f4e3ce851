import type { BatchHeader } from '@gregor/protocol'
import type { ScanOrder } from '../answers.ts'
import type { Span } from './range.ts'

/** One fetch asks for this much at most, which the event loop handles in far less than 5 ms. A larger batch comes whole. */
export const SLICE_BYTES = 256 << 10

interface Fetched {
  readonly bytes: Buffer
  /** Without markers and aborted transactions. */
  readonly batches: readonly BatchHeader[]
  /** Of the log. The first batch may have deleted records before it. */
  readonly startOffset: number
  /** Always beyond the offset that was asked for, also where records are gone. */
  readonly nextOffset: number
}

export type FetchBatches = (partition: number, offset: number, bytesMax: number) => Promise<Fetched>

/** The batches that have the records of a span, as they are stored. */
export interface Slice {
  readonly span: Span
  readonly bytes: Buffer
  /** Where each batch begins. Thousands of headers would take milliseconds to send to the worker. */
  readonly positions: readonly number[]
}

const FIRST_STEP = 64
/** A step back aims at this part of a fetch, since records differ in size. */
const FILL = 0.8
const GROWTH_MAX = 8

/** Cuts slices off one end of spans. */
export class Slicer {
  readonly #fetch: FetchBatches
  /** By partition: how many offsets a fetch is expected to cover for each byte that it asks for. */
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

  /** Logs are only read forwards. So this steps back by a guess, and by a smaller one if the fetch falls short of the end. */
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
