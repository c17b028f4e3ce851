import type { FileHandle } from '@gregor/base'
import { CorruptLogError } from '../errors.ts'
import type { LogServices } from '../log-state.ts'
import { checkCrcs } from '../read/read-files.ts'
import type { TailCache } from '../read/tail-cache.ts'
import { batchPieces } from '../segment/batch-pieces.ts'
import type { Segment } from '../segment/segment.ts'

export async function syncSegment(file: FileHandle, segment: Segment): Promise<void> {
  try {
    await file.sync()
  } catch (error) {
    segment.syncFailed = true
    throw error
  }
  segment.syncFailed = false
  segment.unsyncedFrom = undefined
}

/**
 * Rewrites everything that was written to a segment file since the last successful sync. After a failed sync, Linux
 * marks the cached pages as clean. It may then drop them, and a second sync succeeds without writing them (Rebello et
 * al., Can Applications Recover from fsync Failures?, ATC 2020).
 */
export async function rewriteSegment(services: LogServices, segment: Segment, tail: TailCache): Promise<void> {
  const { unsyncedFrom: from, writtenBytes: end, path } = segment
  if (from === undefined || from >= end) return
  // Copy the bytes, because the cache may reuse their memory during the write.
  const inMemory = Buffer.concat(tail.bytesOf(segment, from, end))
  if (inMemory.length === end - from) return services.files.use(path, 'write', (file) => file.write([inMemory], from))
  try {
    await copyInPlace(services, segment, { from, end })
  } catch (cause) {
    if (!(cause instanceof CorruptLogError)) throw cause
    throw new Error(
      `${cause.message}: the data was dropped after a failed sync; a restart will recover the durable data`,
      {
        cause
      }
    )
  }
}

/** Reads batches from a segment file, validates them, and writes them back at the same position. */
async function copyInPlace(
  services: LogServices,
  segment: Segment,
  range: { readonly from: number; readonly end: number }
): Promise<void> {
  const { path } = segment
  for await (const { batches, position } of batchPieces(services, segment, range)) {
    checkCrcs(batches, { path, position })
    await services.files.use(path, 'write', (file) => file.write([batches], position))
  }
}
