import { type Result, Semaphore } from '@gregor/base'
import { type BatchRules, ErrorCode, type RecordsFault } from '@gregor/protocol'
import type { PrepareBatch } from '@gregor/replication'
import type { MemoryPool } from './memory-pool.ts'

/** Runs `prepareBatch` off the event loop, one batch at a time. Rejects if the worker fails. */
export type PrepareBatchInWorker = (
  batch: Buffer,
  rules: BatchRules,
  unpackedBytesMax: number
) => Promise<Result<Buffer, RecordsFault>>

/** Nearly all batches decompress to less than this size. Such batches do not count against the pool. */
export const SMALL_BYTES = 4 * 1024 * 1024

/**
 * Limits the decompressed size of a batch to half of the request pool, which a large batch takes while it is being
 * checked. Large batches take turns, so that other requests keep the other half, and a small batch waits for at most one
 * large one.
 */
export function prepareWithin(requests: MemoryPool, prepare: PrepareBatchInWorker): PrepareBatch {
  const bytesMax = Math.floor(requests.bytesMax / 2)
  const turns = new Semaphore(1)
  return async (batch, rules) => {
    if (batch.length <= SMALL_BYTES) {
      const prepared = await prepare(batch, rules, SMALL_BYTES)
      if (prepared.ok || prepared.error.code !== ErrorCode.MESSAGE_TOO_LARGE) return prepared
    }
    return turns.run(async () => {
      requests.borrow(bytesMax)
      try {
        return await prepare(batch, rules, bytesMax)
      } finally {
        requests.giveBack(bytesMax)
      }
    })
  }
}
