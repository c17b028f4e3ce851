import type { Offset } from '@gregor/base'
import { DIRECT_BYTES_MIN, floorToBlock } from '../files/direct-io.ts'
import type { LogServices, LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'
import { bypassesPageCache } from './cache-bypass.ts'

/** A flush is not extended beyond this size, so that its first batch is not delayed indefinitely. */
export const EXTENDED_BYTES_MAX = 4 * 1024 * 1024

/**
 * Whether a synced flush can take the batches that arrive while it writes. A direct write waits for the disk, so a busy
 * log usually has more batches by the time it completes, and those can share the sync (ADR 0024).
 */
export function isExtensible(state: LogState, services: LogServices, segment: Segment): boolean {
  return (
    isLarge(segment.writtenBytes, segment.sizeBytes) &&
    state.identified &&
    segment.nameDurable &&
    !segment.syncFailed &&
    bypassesPageCache(state, services)
  )
}

/** The part of a segment that a flush still has to write. */
export interface FlushRange {
  readonly from: number
  readonly to: number
  readonly nextOffset: Offset
}

export function rangeFrom({ sizeBytes, nextOffset }: Segment, from: number): FlushRange {
  return { from, to: sizeBytes, nextOffset }
}

/**
 * Writes whole blocks for as long as large appends keep arriving, and returns the rest of the flush. The rest may start
 * inside a batch, so all the bytes count as unwritten until the caller has written it.
 */
export function writeLeadingBlocks(state: LogState, services: LogServices, segment: Segment): Promise<FlushRange> {
  let rest = rangeFrom(segment, segment.writtenBytes)
  return services.files.use(segment.path, 'write', async (file) => {
    segment.unsyncedFrom ??= rest.from
    state.fileWriteMs = services.clock.monotonicMs()
    while (isLarge(rest.from, rest.to)) {
      const end = floorToBlock(rest.to)
      await file.write(state.tail.bytesOf(segment, rest.from, end), rest.from, 'uncached')
      const takesMore = state.failure === undefined && segment.sizeBytes - segment.writtenBytes <= EXTENDED_BYTES_MAX
      rest = takesMore ? rangeFrom(segment, end) : { ...rest, from: end }
    }
    return rest
  })
}

const isLarge = (from: number, to: number): boolean => floorToBlock(to) - from >= DIRECT_BYTES_MIN
