import type { FileHandle } from '@gregor/base'
import { batchBytesOf, hasValidCrc } from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import type { LogServices } from '../log-state.ts'
import { wrongChecksum } from '../read/read-files.ts'
import type { TailCache } from '../read/tail-cache.ts'
import { batchPieces } from '../segment/batch-pieces.ts'
import type { Segment } from '../segment/segment.ts'

/** Makes durable what was written to the file of a segment. */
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
 * Writes to the file of a segment again what it got since the last sync that succeeded. After a sync that failed, Linux takes
 * the pages in its cache for clean: it may drop them, and a second sync succeeds without writing them (Rebello et al., Can
 * Applications Recover from fsync Failures?, ATC 2020).
 */
export async function rewriteSegment(services: LogServices, segment: Segment, tail: TailCache): Promise<void> {
  const { unsyncedFrom: from, writtenBytes: end, path } = segment
  if (from === undefined || from >= end) return
  const inMemory = tail.bytesOf(segment, from, end)
  const bytes = inMemory.reduce((sum, chunk) => sum + chunk.length, 0)
  if (bytes === end - from) return services.files.use(path, 'write', (file) => file.write(inMemory, from))
  try {
    await copyInPlace(services, segment, { from, end })
  } catch (cause) {
    if (!(cause instanceof CorruptLogError)) throw cause
    throw new Error(`${cause.message}: it was dropped after a failed sync; a restart will recover the durable data`, {
      cause
    })
  }
}

/** Reads batches from the file of a segment, checks them, and writes them again to the same place. */
async function copyInPlace(
  services: LogServices,
  segment: Segment,
  range: { readonly from: number; readonly end: number }
): Promise<void> {
  const { path } = segment
  for await (const { batches, position } of batchPieces(services, segment, range)) {
    for (let at = 0; at < batches.length; at += batchBytesOf(batches, at))
      if (!hasValidCrc(batches, at)) throw wrongChecksum(path, position + at)
    await services.files.use(path, 'write', (file) => file.write([batches], position))
  }
}
