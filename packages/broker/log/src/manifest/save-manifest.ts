import { join } from 'node:path'
import { identifyDirectory } from '../flush/save-log.ts'
import { MANIFEST_FILE } from '../layout.ts'
import type { LogServices, LogState } from '../log-state.ts'
import { listedMaxTimestamp, type Segment } from '../segment/segment.ts'
import { suspectsWithin } from '../unchecked/suspects.ts'
import { formatManifest, type ListedSegment, SMALL_LOG_BYTES } from './manifest.ts'

/** Makes later manifests list a segment up to `end`. Its batches and its index files must be durable that far. */
export function listSegment(segment: Segment, end: Pick<ListedSegment, 'nextOffset' | 'sizeBytes'> = segment): void {
  const { baseOffset, timeIndex, transactionIndex } = segment
  const { nextOffset, sizeBytes } = end
  const largest = segment.maxTimestamp?.timestampMs ?? listedMaxTimestamp(segment)
  const maxTimestampMs = sizeBytes === segment.sizeBytes ? largest : undefined
  const indexes = { times: timeIndex.written, transactions: transactionIndex.written }
  segment.listed = sizeBytes === 0 ? undefined : { baseOffset, nextOffset, sizeBytes, maxTimestampMs, ...indexes }
}

export function manifestText(state: LogState, without: readonly Segment[] = []): string {
  const leftOut = new Set(without)
  const segments = state.segments.flatMap((segment) => (leftOut.has(segment) ? [] : (segment.listed ?? [])))
  const hasMirrorHistory = state.mirrorHistory !== undefined
  const { logStartOffset, purgedBefore, compactedBefore } = state
  // The next startup treats all later batches as pending anyway.
  const listedEnd = segments.at(-1)?.nextOffset ?? state.segments[0]!.baseOffset
  const suspects = suspectsWithin(state.suspects, logStartOffset, listedEnd)
  return formatManifest({ logStartOffset, purgedBefore, compactedBefore, hasMirrorHistory, segments, suspects })
}

/**
 * Writes the manifest if it has changed. Needs exclusive access to the log's files.
 *
 * Invariant: the manifest never lists more than the files hold, so a crash cannot look like a removal. It is therefore
 * saved after files have grown, and `without` a segment before that segment is removed or replaced.
 */
export async function saveManifest(
  state: LogState,
  services: LogServices,
  without: readonly Segment[] = []
): Promise<void> {
  if (state.savedManifest === undefined && !needsManifest(state)) return
  const text = manifestText(state, without)
  if (text === state.savedManifest) return
  // If the write fails, the file may have either content.
  state.savedManifest = ''
  await identifyDirectory(state, services)
  await services.fileSystem.replaceFile(join(state.directory, MANIFEST_FILE), text)
  state.savedManifest = text
}

/** Startup can check a very small log without a manifest. This saves a write for each of thousands of idle logs. */
function needsManifest({ segments, logStartOffset, purgedBefore, mirrorHistory }: LogState): boolean {
  const { baseOffset, listed } = segments[0]!
  const hasEntries = listed !== undefined && (listed.times.count > 1 || listed.transactions.count > 0)
  const isLarge = (listed?.sizeBytes ?? 0) > SMALL_LOG_BYTES
  const hasRemoved = Math.max(baseOffset, logStartOffset, purgedBefore) > 0
  return segments.length > 1 || hasEntries || isLarge || hasRemoved || mirrorHistory !== undefined
}
