import type { Offset } from '@gregor/base'
import { baseOffsetOf, lastOffsetOf } from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import { canLocate, entryFor, isAscending } from '../index/offset-index.ts'
import { loadIndex, rebuildIndexes } from '../index/rebuild-indexes.ts'
import { type LogServices, type LogState, readerPlaceAt } from '../log-state.ts'
import { HEADER_SCAN, scanBatches } from '../segment/batch-scan.ts'
import type { Segment } from '../segment/segment.ts'

/** Finds the batch that contains `from`, or the next one. Returns undefined if the segment ends before `from`. */
export async function positionOf(
  state: LogState,
  services: LogServices,
  segment: Segment,
  from: Offset
): Promise<number | undefined> {
  // Even if the position is known, sendfile and direct reads need the index to find where the read should end.
  services.indexMemory.noteRead(segment.offsetIndex)
  const known = readerPlaceAt(state, segment, from)
  if (known !== undefined && known.position < segment.writtenBytes) return known.position
  const { offsetIndex, baseOffset } = segment
  if (!canLocate(offsetIndex, from, baseOffset)) await loadIndex(services, segment, offsetIndex, isAscending)
  let found = await locate(services, segment, from)
  if (found === 'misled') {
    await rebuildIndexes(services, segment)
    found = await locate(services, segment, from)
  }
  if (found === 'misled') throw new CorruptLogError(`${segment.path} does not match its offset index`)
  return found
}

/**
 * Looks up a batch in the current offset index. Returns 'misled' if the search could skip records:
 *
 * - No batch starts at the entry's position, or that batch ends after the entry's offset.
 * - No batch contains the entry's offset, or the batches are out of order.
 */
async function locate(services: LogServices, segment: Segment, from: Offset): Promise<number | undefined | 'misled'> {
  const entry = entryFor(segment.offsetIndex, from, segment.baseOffset)
  const start = entry?.position ?? 0
  const to = segment.writtenBytes
  if (start < 0 || (start > 0 && start >= segment.sizeBytes)) return 'misled'
  if (start >= to) return undefined
  const indexed = entry?.lastOffset ?? -1
  let misled = false
  let lastOffset = segment.baseOffset - 1
  const visit = (buffer: Buffer, at: number, position: number): boolean => {
    const baseOffset = baseOffsetOf(buffer, at)
    if (baseOffset <= lastOffset || (lastOffset < indexed && baseOffset > indexed)) misled = true
    lastOffset = lastOffsetOf(buffer, at)
    if (position === start && entry !== undefined && lastOffset > indexed) misled = true
    return !misled && lastOffset < from
  }
  const end = await services.files.use(segment.path, 'write', (file) =>
    scanBatches(file, { from: start, to, visit, ...HEADER_SCAN })
  )
  if (misled || lastOffset < indexed || (end.reason === 'broken' && start > 0)) return 'misled'
  if (end.reason === 'broken')
    throw new CorruptLogError(`${segment.path} has no record batch at position ${end.position}`)
  return end.reason === 'end' ? undefined : end.position
}
