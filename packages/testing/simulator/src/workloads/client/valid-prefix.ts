import { batchesOf, hasValidCrc } from '@gregor/protocol'

/** Returns the batches up to the first bad checksum. A bit flip on the leader's disk can corrupt a batch. */
export function validPrefix(records: Buffer | null): Buffer {
  if (records === null) return Buffer.alloc(0)
  for (const { position } of batchesOf(records)) {
    if (!hasValidCrc(records, position)) return records.subarray(0, position)
  }
  return records
}
