import { join } from 'node:path'
import { Offset, TimestampMs } from '@gregor/base'
import { BATCH_HEADER_BYTES, baseOffsetOf, lastOffsetOf, maxTimestampOf } from '@gregor/protocol'
import { identifyDirectory, replaceIndexes, saveEpochs } from '../flush/save-log.ts'
import { countBefore, readEntryPosition } from '../index/offset-index.ts'
import { loadIndex } from '../index/rebuild-indexes.ts'
import { countUpTo, isInOrder, readTimeEntry } from '../index/time-index.ts'
import { countAbortedBefore } from '../index/transaction-index.ts'
import { offsetFileName, parseOffsetFileName, SNAPSHOT_SUFFIX } from '../layout.ts'
import { activeSegment, localStartOf, type LogServices, type LogState, segmentIndexOf } from '../log-state.ts'
import { listSegment, saveManifest } from '../manifest/save-manifest.ts'
import { loadTransactionIndex } from '../producers/aborted-transactions.ts'
import { loadProducers } from '../producers/load-producers.ts'
import { ProducerStateManager } from '../producers/producer-state-manager.ts'
import { positionOf } from '../read/locate-batch.ts'
import { readExactly } from '../segment/batch-scan.ts'
import { removeSegment } from '../segment/remove-segment.ts'
import { scanSegment } from '../segment/scan-segment.ts'
import { indexesOf, NO_TIMESTAMP, Segment } from '../segment/segment.ts'

export interface CutOptions {
  /**
   * Saves the log's offsets in the checkpoints. Called after the log has been truncated in memory, but before any
   * files are changed.
   */
  readonly saveCheckpoints: () => Promise<void>
}

/**
 * Removes everything at and above `offset`. The entire log must have been written to its files. The newest files are
 * removed first, so that a crash leaves a prefix of the log. After the restart, that prefix is truncated again based on
 * the leader's epochs.
 */
export async function truncateLog(
  state: LogState,
  services: LogServices,
  offset: Offset,
  options: CutOptions
): Promise<void> {
  if (offset >= state.logEndOffset) {
    // Epochs without records are dropped too. Otherwise the leader would request the same truncation forever.
    if (state.epochs.truncateFromEnd(offset)) state.epochsChanged = true
    return saveEpochs(state, services)
  }
  const { segment, ...cut } = await findCutAfterBatch(state, services, offset)
  if (cut.offset < localStartOf(state)) {
    // The truncation also removes the batch that contains the log start offset, so no local records remain. Reset the
    // log, because we cannot tell which tiered records are still valid.
    return resetLog(state, services, Offset(Math.min(offset, state.logStartOffset)), options)
  }
  const removed = cutMemory(state, services, segment, cut.offset)
  const isUnlisted = (segment.listed?.nextOffset ?? 0) > cut.offset
  if (isUnlisted) segment.listed = undefined
  await options.saveCheckpoints()
  await saveManifest(state, services)
  for (const later of removed.toReversed()) await removeSegment(services, later)
  if (cut.position < segment.sizeBytes) await cutSegment(state, services, segment, cut)
  if (isUnlisted) listSegment(segment)
  state.purgedBefore = Offset(Math.min(state.purgedBefore, cut.offset))
  state.compactedBefore = Offset(Math.min(state.compactedBefore, cut.offset))
  await saveManifest(state, services)
  const snapshots = await removeSnapshotsBeyond(state, services)
  state.producers = await loadProducers(state, services, snapshots)
  await saveEpochs(state, services)
}

interface Cut {
  readonly position: number
  readonly offset: Offset
}

/**
 * A log must not end in a compaction gap. No reader could reach such an end offset, and crash recovery would treat
 * files that end before that offset as damaged. The truncation point therefore moves back to the last batch before the
 * gap.
 */
async function findCutAfterBatch(
  state: LogState,
  services: LogServices,
  offset: Offset
): Promise<Cut & { readonly segment: Segment }> {
  const segment = state.segments[segmentIndexOf(state, offset)]!
  const cut = await findCut(state, services, segment, offset)
  if (cut.offset <= localStartOf(state) || (await holds(state, services, Offset(cut.offset - 1))))
    return { segment, ...cut }
  for (const earlier of state.segments.slice(0, segmentIndexOf(state, offset) + 1).toReversed()) {
    let end: Offset | undefined
    const visit = (buffer: Buffer, at: number): void => {
      if (lastOffsetOf(buffer, at) < cut.offset) end = Offset(lastOffsetOf(buffer, at) + 1)
    }
    await scanSegment(services, earlier, { from: 0, visit })
    if (end !== undefined) return { segment: earlier, ...(await findCut(state, services, earlier, end)) }
  }
  return { segment, position: 0, offset: Offset(-1) }
}

async function holds(state: LogState, services: LogServices, offset: Offset): Promise<boolean> {
  const segment = state.segments[segmentIndexOf(state, offset)]!
  const position = await positionOf(state, services, segment, offset)
  return position !== undefined && (await baseOffsetAt(services, segment, position)) <= offset
}

async function baseOffsetAt(services: LogServices, segment: Segment, position: number): Promise<number> {
  return baseOffsetOf(
    await services.files.use(segment.path, 'write', (file) => readExactly(file, position, BATCH_HEADER_BYTES))
  )
}

/** Finds where to truncate. The batch that contains the offset is removed completely. */
async function findCut(state: LogState, services: LogServices, segment: Segment, offset: Offset): Promise<Cut> {
  const position = offset <= segment.baseOffset ? 0 : await positionOf(state, services, segment, offset)
  // Compaction can leave a segment empty.
  if (position === undefined || segment.sizeBytes === 0) return { position: segment.sizeBytes, offset }
  return { position, offset: Offset(Math.min(offset, await baseOffsetAt(services, segment, position))) }
}

function cutMemory(state: LogState, services: LogServices, segment: Segment, end: Offset): Segment[] {
  const removed = state.segments.splice(state.segments.indexOf(segment) + 1)
  // The segment may have been followed by a gap.
  segment.nextOffset = Offset(Math.min(segment.nextOffset, end))
  state.generation++
  state.readAhead.clear()
  state.tail.clear()
  services.cacheBudget.account(state)
  state.logEndOffset = end
  state.flushedOffset = Offset(Math.min(state.flushedOffset, end))
  state.syncedOffset = Offset(Math.min(state.syncedOffset, end))
  state.highWatermark = Offset(Math.min(state.highWatermark, end))
  state.logStartOffset = Offset(Math.min(state.logStartOffset, end))
  state.tierEndOffset = Offset(Math.min(state.tierEndOffset, end))
  // If an earlier gap remains, the scrubber finds it again.
  if (state.missingBefore > end) state.missingBefore = 0
  if (state.epochs.truncateFromEnd(end)) state.epochsChanged = true
  return removed
}

async function cutSegment(state: LogState, services: LogServices, segment: Segment, cut: Cut): Promise<void> {
  // Loading one index may evict another.
  while (indexesOf(segment).some(({ loaded }) => loaded === undefined)) {
    await loadTransactionIndex(state, services, segment)
    await Promise.all([
      segment.offsetIndex.load(services.files),
      loadIndex(services, segment, segment.timeIndex, isInOrder)
    ])
  }
  segment.offsetIndex.truncate(countBefore(segment.offsetIndex, cut.position))
  segment.timeIndex.truncate(countUpTo(segment.timeIndex, Offset(cut.offset - 1), segment.baseOffset))
  segment.transactionIndex.truncate(countAbortedBefore(segment.transactionIndex, cut.offset))
  await services.files.use(segment.path, 'write', async (file) => {
    await file.truncate(cut.position)
    // The sync is safe to retry: the data before the truncation point is durable, and the rest is not needed.
    await services.repeat(segment.directory, () => file.sync())
  })
  segment.sizeBytes = cut.position
  segment.writtenBytes = cut.position
  segment.durableBytes = cut.position
  segment.unsyncedFrom = undefined
  segment.nextOffset = cut.offset
  segment.bytesSinceIndexEntry = 0
  segment.markedBytes = Math.min(segment.markedBytes, cut.position)
  segment.copiedBytes = Math.min(segment.copiedBytes, cut.position)
  segment.isCopied = false
  if (cut.position === 0) segment.firstTimestampMs = NO_TIMESTAMP
  await findMaxTimestamp(services, segment)
  await replaceIndexes(segment, services)
}

/** Finds the largest remaining timestamp. The time index covers the batches up to the last offset index entry. */
async function findMaxTimestamp(services: LogServices, segment: Segment): Promise<void> {
  const time = segment.timeIndex.pending.at(-1)
  const indexed = segment.offsetIndex.pending.at(-1)
  let max = { timestampMs: NO_TIMESTAMP, offset: Offset(-1) }
  if (time !== undefined) max = readTimeEntry(time.buffer, time.at, segment.baseOffset)
  segment.indexedTimestampMs = max.timestampMs
  const from = time === undefined || indexed === undefined ? 0 : readEntryPosition(indexed.buffer, indexed.at)
  const visit = (buffer: Buffer, at: number): void => {
    const timestampMs = TimestampMs(maxTimestampOf(buffer, at))
    if (timestampMs > max.timestampMs) max = { timestampMs, offset: Offset(lastOffsetOf(buffer, at)) }
  }
  await scanSegment(services, segment, { from, visit })
  segment.maxTimestamp = max
}

/** Removes producer snapshots beyond the log end offset. Resolves with the offsets of the remaining snapshots. */
async function removeSnapshotsBeyond(state: LogState, services: LogServices): Promise<number[]> {
  const names = await services.fileSystem.list(state.directory)
  const offsets = names
    .map((name) => parseOffsetFileName(name, SNAPSHOT_SUFFIX))
    .filter((offset) => offset !== undefined)
  for (const offset of offsets) {
    if (offset <= state.logEndOffset) continue
    await services.fileSystem.remove(join(state.directory, offsetFileName(offset, SNAPSHOT_SUFFIX)))
  }
  await services.fileSystem.syncDirectory(state.directory)
  state.snapshotOffset = -1
  if (state.markOffset > state.logEndOffset) state.markOffset = -1
  return offsets.filter((offset) => offset <= state.logEndOffset)
}

/** Removes all records and restarts the log at `offset`. */
export async function resetLog(
  state: LogState,
  services: LogServices,
  offset: Offset,
  options: CutOptions
): Promise<void> {
  const removed = [...state.obsolete.splice(0), ...state.segments.splice(0)]
  for (const segment of removed) state.diskSpace.wrote(segment.sizeBytes - segment.writtenBytes)
  state.closing.length = 0
  const createdMs = TimestampMs(services.clock.wallMs())
  const first = new Segment({ directory: state.directory, baseOffset: offset, createdMs })
  state.segments.push(first)
  cutMemory(state, services, first, offset)
  state.logEndOffset = offset
  state.flushedOffset = offset
  state.syncedOffset = offset
  state.highWatermark = offset
  state.logStartOffset = offset
  state.tierEndOffset = Offset(-1)
  state.epochs.clear()
  state.epochsChanged = true
  state.producers = new ProducerStateManager(state.generation)
  await options.saveCheckpoints()
  await saveManifest(state, services)
  for (const segment of removed.toReversed()) await removeSegment(services, segment)
  state.purgedBefore = state.compactedBefore = Offset(0)
  await saveManifest(state, services)
  await identifyDirectory(state, services)
  await services.files.use(first.path, 'create', (file) => services.repeat(state.directory, () => file.sync()))
  state.snapshotOffset = -1
  state.markOffset = -1
  const names = await services.fileSystem.list(state.directory)
  for (const name of names) {
    if (parseOffsetFileName(name, SNAPSHOT_SUFFIX) === undefined) continue
    await services.fileSystem.remove(join(state.directory, name))
  }
  await services.fileSystem.syncDirectory(state.directory)
  activeSegment(state).nameDurable = true
  await saveEpochs(state, services)
}
