import { entryFor } from '../index/offset-index.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

/** Direct I/O has no readahead, so smaller reads would spend too much time waiting for the disk. */
const UNCACHED_BYTES_MIN = 512 * 1024
/** A direct read blocks writes to its file, so it is only used if there has been no write for this long. */
export const WRITER_IDLE_MS = 5000

/**
 * Returns the length of a read that may bypass the page cache, which is allowed while a single reader makes the first
 * pass over an idle segment (ADR 0033). Once a part of the segment is read again, this always returns undefined, so
 * that readers can share the cached data.
 */
export function continueFirstPass(
  state: LogState,
  services: LogServices,
  { segment, position }: { readonly segment: Segment; readonly position: number },
  maxBytes: number
): number | undefined {
  if (maxBytes < UNCACHED_BYTES_MIN || segment.firstPassPosition === Infinity) return undefined
  if (!isIdle(state, services, segment)) return undefined
  const length = batchEndBefore(state, segment, position + maxBytes) - position
  if (length < UNCACHED_BYTES_MIN) return undefined
  const isFirstPass = position > segment.firstPassPosition
  segment.firstPassPosition = isFirstPass ? position : Infinity
  return isFirstPass ? length : undefined
}

function isIdle(state: LogState, { clock }: LogServices, segment: Segment): boolean {
  // After a failed sync, the page cache may hold data that is not on the disk.
  if (segment.syncFailed || state.closing.some((closing) => closing.segment === segment)) return false
  return segment !== activeSegment(state) || clock.monotonicMs() - state.fileWriteMs >= WRITER_IDLE_MS
}

/** A read that ended inside a batch would leave the next read to fetch the start of that batch from the disk again. */
function batchEndBefore(state: LogState, segment: Segment, positionMax: number): number {
  if (positionMax >= segment.writtenBytes) return segment.writtenBytes
  return entryFor(segment.offsetIndex, state.logEndOffset, segment.baseOffset, positionMax)?.position ?? 0
}
