import { join } from 'node:path'
import type { Offset } from '@gregor/base'
import { allEnded } from '../concurrency.ts'
import { offsetFileName, SNAPSHOT_SUFFIX } from '../layout.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { listSegment, saveManifest } from '../manifest/save-manifest.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { persistIndexes, saveEpochs, writeSnapshot } from './save-log.ts'

/**
 * A position in the active segment. All batches, index entries and epochs below the mark are durable, so crash recovery
 * does not check them. The mark is stored as a producer snapshot at that offset. Marks are set at regular intervals, so
 * that recovery time does not grow with segment.bytes.
 */
export interface RecoveryMark {
  readonly endOffset: Offset
  readonly sizeBytes: number
  readonly snapshot: Buffer
}

export function isMarkDue(state: LogState, services: LogServices): boolean {
  const segment = activeSegment(state)
  const bytes = segment.sizeBytes - segment.markedBytes
  return bytes > 0 && (bytes >= services.markBytes || state.markRequested)
}

/** Returns a mark for the current end of the log, if one is due. */
export function dueMark(state: LogState, services: LogServices): RecoveryMark | undefined {
  if (!isMarkDue(state, services)) return undefined
  const segment = activeSegment(state)
  state.markRequested = false
  const snapshot = encodeProducerSnapshot([...state.producers.entries()])
  return { endOffset: segment.nextOffset, sizeBytes: segment.sizeBytes, snapshot }
}

/** Creates a recovery mark and removes the previous one. The batches below the mark must be durable. */
export async function placeMark(state: LogState, services: LogServices, mark: RecoveryMark): Promise<void> {
  const segment = state.segments.find(
    (other) => other.baseOffset < mark.endOffset && other.nextOffset >= mark.endOffset
  )
  if (segment === undefined) return
  await allEnded([persistIndexes(segment, services, { sync: true }), saveEpochs(state, services)])
  await services.fileSystem.syncDirectory(state.directory)
  listSegment(segment, { nextOffset: mark.endOffset, sizeBytes: mark.sizeBytes })
  await allEnded([writeSnapshot(state, services, mark), saveManifest(state, services)])
  const previous = state.markOffset
  segment.markedBytes = mark.sizeBytes
  state.markOffset = mark.endOffset
  if (previous < 0 || previous === mark.endOffset || state.segments.some(({ baseOffset }) => baseOffset === previous))
    return
  await services.fileSystem.remove(join(state.directory, offsetFileName(previous, SNAPSHOT_SUFFIX)))
}
