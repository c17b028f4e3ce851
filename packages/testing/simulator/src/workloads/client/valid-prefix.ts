import { batchesOf, hasValidCrc } from '@gregor/protocol'

/** The batches before the first that does not match its checksum: a bit of the leader's disk was flipped. */
export function validPrefix(records: Buffer | null): Buffer {
  if (records === null) return Buffer.alloc(0)
  for (const { position } of batchesOf(records)) {
    if (!hasValidCrc(records, position)) return records.subarray(0, position)
  }
  return records
}
