import { DIRECT_BYTES_MIN, floorToBlock } from '../files/direct-io.ts'
import type { LogServices, LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'
import { bypassesPageCache } from './cache-bypass.ts'

/** A flush of this size takes no further batches, so that its first batch is not delayed indefinitely. */
const EXTENDED_BYTES_MAX = 2 * 1024 * 1024

/**
 * Whether a synced flush can take the batches that arrive while it writes. A direct write waits for the disk, so a busy
 * log usually has more batches by the time it completes, and those can share the sync (ADR 0024).
 */
export function isExtensible(state: LogState, services: LogServices, segment: Segment): boolean {
  return (
    hasBlocksAfter(segment, segment.writtenBytes) &&
    state.identified &&
    segment.nameDurable &&
    !segment.syncFailed &&
    bypassesPageCache(state, services)
  )
}

/**
 * Writes whole blocks for as long as large appends keep arriving, and returns the file position that it has reached.
 * That position may be inside a batch, so the bytes count as unwritten until the caller has written the rest.
 */
export function writeLeadingBlocks(state: LogState, services: LogServices, segment: Segment): Promise<number> {
  return services.files.use(segment.path, 'write', async (file) => {
    let position = segment.writtenBytes
    segment.unsyncedFrom ??= position
    state.fileWriteMs = services.clock.monotonicMs()
    while (hasBlocksAfter(segment, position)) {
      const end = floorToBlock(segment.sizeBytes)
      await file.write(state.tail.bytesOf(segment, position, end), position, 'uncached')
      position = end
    }
    return position
  })
}

function hasBlocksAfter(segment: Segment, position: number): boolean {
  const end = floorToBlock(segment.sizeBytes)
  return end - position >= DIRECT_BYTES_MIN && end - segment.writtenBytes < EXTENDED_BYTES_MAX
}
