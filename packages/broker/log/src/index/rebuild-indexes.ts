import { readBatchHeader } from '@gregor/protocol'
import { CorruptLogError, mayBeDamage } from '../errors.ts'
import type { LogServices } from '../log-state.ts'
import { emptiedSegment, indexBatch, scanSegment } from '../segment/scan-segment.ts'
import { indexMaxTimestamp, type Segment } from '../segment/segment.ts'
import type { IndexFile } from './index-file.ts'
import { readEntryPosition } from './offset-index.ts'
import { readTimeEntry } from './time-index.ts'

/** The number of log bytes between two index entries. This is Kafka's default for index.interval.bytes. */
const INTERVAL_BYTES = 4096

/** Loads an offset index or a time index. Rebuilds it if it is invalid, or if its file was removed or cut short. */
export async function loadIndex(
  services: LogServices,
  segment: Segment,
  index: IndexFile,
  isValid: (index: IndexFile) => boolean
): Promise<void> {
  let isUsable = false
  try {
    isUsable = !(await index.load(services.files)) || isValid(index)
  } catch (error) {
    if (!mayBeDamage(error)) throw error
  }
  if (!isUsable) await rebuildIndexes(services, segment)
  services.indexMemory.touch(index)
}

/**
 * Rebuilds a segment's invalid indexes in memory by reading its batches. Pending entries are correct, so they are kept.
 * Resolves with a new segment object that is built from the batches. Rejects with a CorruptLogError if the batches are
 * damaged.
 */
export async function rebuildIndexes(services: LogServices, segment: Segment): Promise<Segment> {
  services.logger.warn({ segment: segment.path }, 'an index does not match its segment; rebuilding it in memory')
  const rebuilt = emptiedSegment(segment)
  const visit = (buffer: Buffer, at: number): void => {
    const header = readBatchHeader(buffer, at)
    if (header.baseOffset < rebuilt.nextOffset) {
      throw new CorruptLogError(`${segment.path} has an offset that is out of order at position ${rebuilt.sizeBytes}`)
    }
    indexBatch(rebuilt, header, INTERVAL_BYTES)
  }
  await scanSegment(services, segment, { from: 0, visit })
  indexMaxTimestamp(rebuilt)
  const position = segment.offsetIndex.pending.at(0)
  const time = segment.timeIndex.pending.at(0)
  const firstPosition = position === undefined ? Infinity : readEntryPosition(position.buffer, position.at)
  const firstOffset = time === undefined ? Infinity : readTimeEntry(time.buffer, time.at, segment.baseOffset).offset
  segment.offsetIndex.replaceLoaded(rebuilt.offsetIndex, (buffer, at) => readEntryPosition(buffer, at) >= firstPosition)
  segment.timeIndex.replaceLoaded(
    rebuilt.timeIndex,
    (buffer, at) => readTimeEntry(buffer, at, segment.baseOffset).offset >= firstOffset
  )
  return rebuilt
}
