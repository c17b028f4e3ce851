import { Offset } from '@gregor/base'
import type { BatchHeader } from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import type { LogServices } from '../log-state.ts'
import { findEnd } from '../segment/resume-segment.ts'
import type { Segment } from '../segment/segment.ts'
import { checkSegment } from './recover-segment.ts'

/**
 * Compares the end of the last segment with the offset of the newest snapshot, and returns the segment's end offset.
 * That offset is lower if records have been removed, and higher if a later snapshot has been removed. Returns undefined
 * if the end is unknown because the segment is damaged.
 */
export async function confirmEnd(
  services: LogServices,
  segment: Segment,
  snapshot: Offset
): Promise<Offset | undefined> {
  try {
    if ((await findEnd(services, segment)) === snapshot) return snapshot
  } catch (error) {
    if (error instanceof CorruptLogError) return undefined
    throw error
  }
  // The checksum does not cover base offsets. If no batch ends at the snapshot, a higher end may be a flipped bit.
  let batchEndsAtSnapshot = false
  const onBatch = (_buffer: Buffer, { lastOffset }: BatchHeader): void => {
    batchEndsAtSnapshot ||= lastOffset + 1 === snapshot
  }
  const { baseOffset, sizeBytes } = segment
  const { rest, nextOffset } = await services.files.use(segment.path, 'write', (file) =>
    checkSegment(file, { baseOffset, sizeBytes, gaps: true, onBatch })
  )
  return rest === 'none' && (nextOffset < snapshot || batchEndsAtSnapshot) ? Offset(nextOffset) : undefined
}
