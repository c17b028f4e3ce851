import { type AbortedTransaction, batchesOf, createAbortedFilter, isControl, recordsOf } from '@gregor/protocol'

const RECORD_BYTES_MAX = 1 << 24

export interface ReadRecords {
  readonly records: Buffer
  readonly aborted: readonly AbortedTransaction[]
}

/** Describes the batches that a consumer with read_committed skips. */
export function abortedBatchesOf({ records, aborted }: ReadRecords): string[] {
  if (aborted.length === 0) return []
  const skipped = Array.from(batchesOf(records)).filter(createAbortedFilter(records, aborted))
  return skipped.map(({ baseOffset }) => `an aborted batch at offset ${baseOffset}`)
}

/** Describes the table that a consumer with read_committed builds from a compacted log. */
export function tableOf({ records, aborted }: ReadRecords): string[] {
  const isAborted = createAbortedFilter(records, aborted)
  const offsets = new Map<string, number>()
  for (const header of batchesOf(records)) {
    if (isAborted(header) || isControl(header.attributes)) continue
    const options = { at: header.position, decompressedBytesMax: RECORD_BYTES_MAX }
    for (const { key, value, offset } of recordsOf(records, options)) {
      const name = JSON.stringify(key?.toString('latin1'))
      if (value === null) offsets.delete(name)
      else offsets.set(name, offset)
    }
  }
  return Array.from(offsets, ([key, offset]) => `a value for the key ${key} at offset ${offset}`)
}
