import { batchesOf, hasValidCrc } from '@gregor/protocol'

/** Returns the batches before the first one with a bad checksum, which a bit flip on the leader's disk can cause. */
export function validPrefix(records: Buffer | null): Buffer {
  if (records === null) return Buffer.alloc(0)
  for (const { position } of batchesOf(records)) {
    if (!hasValidCrc(records, position)) return records.subarray(0, position)
  }
  return records
}
