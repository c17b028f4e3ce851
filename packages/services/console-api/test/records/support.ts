import { batchesOf, buildRecordBatch, lastOffsetOf, type NewRecord } from '@gregor/protocol'
import type { Sift } from '../../src/records/read/scan.ts'
import { type FetchBatches, type Slice, Slicer } from '../../src/records/read/slices.ts'
import { createDecoder } from '../../src/records/work/decode.ts'
import { batchesIn, rowOf, sift } from '../../src/records/work/sift.ts'

export type TestRecord = Partial<NewRecord> & { readonly offset: number }

export function batchOf(records: readonly TestRecord[]): Buffer {
  const baseOffset = records[0]!.offset
  return buildRecordBatch({
    baseOffset,
    records: records.map(({ offset, ...own }) => ({
      key: null,
      value: null,
      timestamp: offset,
      offsetDelta: offset - baseOffset,
      ...own
    }))
  })
}

export function sliceOf(...stored: readonly Buffer[]): Slice {
  const bytes = Buffer.concat(stored)
  const batches = [...batchesOf(bytes)]
  return {
    bytes,
    positions: batches.map(({ position }) => position),
    span: { partition: 0, from: batches[0]!.baseOffset, to: batches.at(-1)!.lastOffset + 1 }
  }
}

/** Creates a fetcher that serves the given batches for each partition. One fetch returns up to `batchesMax` batches. */
export function fetcherOf(logs: readonly (readonly Buffer[])[], batchesMax: number, startOffset = 0): FetchBatches {
  return (partition, offset) => {
    if (offset < startOffset)
      return Promise.resolve({ bytes: Buffer.alloc(0), batches: [], startOffset, nextOffset: startOffset })
    const slice = sliceOf(...logs[partition]!.filter((batch) => lastOffsetOf(batch) >= offset).slice(0, batchesMax))
    return Promise.resolve({ bytes: slice.bytes, batches: batchesIn(slice), startOffset, nextOffset: slice.span.to })
  }
}

/** Creates a `Sift` function that matches every record that has a value. */
export function sifterOf(fetch: FetchBatches): Sift {
  const slicer = new Slicer(fetch)
  const decode = createDecoder({ key: 'auto', value: 'auto' }, () => undefined)
  return async ({ span, rowsMax }, order) =>
    sift(await slicer.next(span, order), {
      order,
      rowsMax,
      batchBytesMax: 1 << 20,
      render: (partition, record) => rowOf(partition, record, decode),
      matches: ({ value }) => value !== null
    })
}
