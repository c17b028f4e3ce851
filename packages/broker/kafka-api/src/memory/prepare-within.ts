import type { Result } from '@gregor/base'
import { type BatchRules, ErrorCode, type RecordsFault } from '@gregor/protocol'
import type { PrepareBatch } from '@gregor/replication'
import type { MemoryPool } from './memory-pool.ts'

/** The protocol's `prepareBatch` outside of the event loop, one batch at a time. Rejects when the worker failed. */
export type PrepareBatchInWorker = (
  batch: Buffer,
  rules: BatchRules,
  unpackedBytesMax: number
) => Promise<Result<Buffer, RecordsFault>>

/** Nearly all batches decompress to less than this, which is not counted. */
const SMALL_BYTES = 4 * 1024 * 1024

/**
 * Limits the size of decompressed batches by the memory for requests, half of which is for the recompressed batch. While a large
 * batch is decompressed it takes the whole pool, and other requests are read afterwards.
 */
export function prepareWithin(requests: MemoryPool, prepare: PrepareBatchInWorker): PrepareBatch {
  return async (batch, rules) => {
    if (batch.length <= SMALL_BYTES) {
      const prepared = await prepare(batch, rules, SMALL_BYTES)
      if (prepared.ok || prepared.error.code !== ErrorCode.MESSAGE_TOO_LARGE) return prepared
    }
    requests.take(requests.bytesMax)
    try {
      return await prepare(batch, rules, Math.floor(requests.bytesMax / 2))
    } finally {
      requests.release(requests.bytesMax)
    }
  }
}
