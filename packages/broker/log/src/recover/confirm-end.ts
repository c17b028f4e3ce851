import { Offset } from '@gregor/base'
import { CorruptLogError } from '../errors.ts'
import type { LogServices } from '../log-state.ts'
import { findEnd } from '../segment/resume-segment.ts'
import type { Segment } from '../segment/segment.ts'
import { checkSegment } from './recover-segment.ts'

/**
 * Checks the end offset that the last segment has taken from a snapshot. Returns a lower offset if later segments have
 * been removed. A damaged segment keeps the snapshot's offset, so that no offset is assigned twice. A read or the
 * scrubber reports that damage later.
 */
export async function confirmEnd(services: LogServices, segment: Segment): Promise<Offset> {
  const { nextOffset: expected, baseOffset, sizeBytes } = segment
  // The last batch usually has the largest timestamp, so most logs need no further reads.
  if (segment.maxTimestamp?.offset === expected - 1) return expected
  try {
    if ((await findEnd(services, segment)) >= expected) return expected
  } catch (error) {
    if (error instanceof CorruptLogError) return expected
    throw error
  }
  const check = await services.files.use(segment.path, 'write', (file) =>
    checkSegment(file, { baseOffset, sizeBytes, gaps: true, onBatch: () => {} })
  )
  return check.rest === 'none' ? Offset(check.nextOffset) : expected
}
