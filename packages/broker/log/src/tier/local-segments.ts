import { type Offset, TimestampMs } from '@gregor/base'
import { CorruptLogError } from '../errors.ts'
import { isTiered } from '../log-config.ts'
import { logName, type LogServices, type LogState, withStableFiles } from '../log-state.ts'
import { producersAt } from '../producers/load-producers.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { loadMaxTimestamp } from '../segment/resume-segment.ts'
import type { Segment } from '../segment/segment.ts'
import { hiddenTimestampMs } from '../unchecked/suspects.ts'
import type { LocalSegment, LogPrefix, SegmentContent } from './types.ts'

export async function describeSegments(state: LogState, services: LogServices): Promise<LocalSegment[]> {
  const described: LocalSegment[] = []
  // Retention may change the list in the meantime.
  for (const segment of state.segments.slice()) {
    const declaredMs = segment.sizeBytes === 0 ? -1 : await loadMaxTimestamp(services, segment)
    const { baseOffset, nextOffset: endOffset, sizeBytes, createdMs } = segment
    const maxTimestampMs = TimestampMs(Math.max(declaredMs, hiddenTimestampMs(state.suspects, baseOffset, endOffset)))
    described.push({ baseOffset, endOffset, sizeBytes, maxTimestampMs, createdMs, isClosed: isClosed(state, segment) })
  }
  // If the log was compacted in the past, there may be gaps between its segments.
  return described.map((segment, index) => ({
    ...segment,
    endOffset: described[index + 1]?.baseOffset ?? segment.endOffset
  }))
}

export async function prefixAt(state: LogState, services: LogServices, endOffset: Offset): Promise<LogPrefix> {
  const checkIsLocal = (): void => {
    if (state.segments.some(({ baseOffset }) => baseOffset === endOffset)) return
    throw new Error(`no segment of ${logName(state)} starts at offset ${endOffset} any more`)
  }
  checkIsLocal()
  const producers = await producersAt(state, services, endOffset)
  // Check again, because the segment and its snapshot may have been deleted in the meantime.
  checkIsLocal()
  const epochs = state.epochs.entries.filter(({ startOffset }) => startOffset < endOffset)
  return { endOffset, epochs, producerSnapshot: encodeProducerSnapshot([...producers.entries()]) }
}

export async function contentOf(state: LogState, services: LogServices, baseOffset: Offset): Promise<SegmentContent> {
  const at = state.segments.findIndex((segment) => segment.baseOffset === baseOffset)
  const segment = state.segments[at]
  if (segment === undefined || !isClosed(state, segment)) {
    throw new Error(`${logName(state)} has no closed segment at offset ${baseOffset}`)
  }
  const { generation } = state
  const { sizeBytes } = segment
  const prefix = await prefixAt(state, services, state.segments[at + 1]!.baseOffset)
  const readFile = async (target: Uint8Array, position: number): Promise<void> => {
    if (state.generation !== generation || !state.segments.includes(segment)) {
      throw new Error(`the segment ${segment.path} was deleted or truncated`)
    }
    const bytes = await services.files.use(segment.path, 'write', (file) => file.read(target, position))
    if (bytes < target.length)
      throw new CorruptLogError(`${segment.path} ends after ${position + bytes} of ${sizeBytes} bytes`)
  }
  return {
    ...prefix,
    sizeBytes,
    read: (target, position) => withStableFiles(state, () => readFile(target, position))
  }
}

/**
 * Returns the base offset of the last segment that starts at or below `tierEndOffset`. If there is no such segment,
 * uses the base offset of the first segment.
 */
export function copyStartOf({ config, segments, tierEndOffset, logStartOffset }: LogState): Offset | undefined {
  if (!isTiered(config)) return undefined
  const { baseOffset } = segments.findLast((segment) => segment.baseOffset <= tierEndOffset) ?? segments[0]!
  return baseOffset > logStartOffset ? baseOffset : undefined
}

function isClosed({ segments, closing }: LogState, segment: Segment): boolean {
  return segment !== segments.at(-1) && closing.every((one) => one.segment !== segment)
}
