import { invariant, type Offset } from '@gregor/base'
import { allEnded } from '../concurrency.ts'
import { activeSegment, type ClosingSegment, type LogServices, type LogState } from '../log-state.ts'
import { listSegment, saveManifest } from '../manifest/save-manifest.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { removeSegment } from '../segment/remove-segment.ts'
import { indexMaxTimestamp, type Segment } from '../segment/segment.ts'
import { bypassesPageCache } from './cache-bypass.ts'
import { isExtensible, rangeFrom, writeLeadingBlocks } from './extend-flush.ts'
import { dueMark, placeMark } from './recovery-mark.ts'
import { identifyDirectory, persistIndexes, saveEpochs, writeSnapshot } from './save-log.ts'
import { syncSegment, rewriteSegment } from './rewrite-segment.ts'

/** Pending index entries are written once this many have accumulated. This limits the rebuild work after a crash. */
const INDEX_ENTRIES_PENDING_MAX = 1024
/**
 * Journaled data is synced in the log's file once this much has accumulated. Otherwise all of it would be synced at once
 * when the journal file is full, and the journal's next writes would wait behind it in the disk's queue.
 */
export const UNSYNCED_BYTES_MAX = 512 * 1024
/** Maximum number of closed segments whose indexes and snapshots are written concurrently. */
const COMPLETED_TOGETHER_MAX = 8

export interface FlushOptions {
  /** If true, the data is synced to the log's own files even if no acknowledgement requires that. */
  readonly sync: boolean
  readonly onProgress: () => void
}

/**
 * Writes everything that was appended before the call, oldest segment first. The data is synced if acknowledgements
 * require it or if `sync` is set. Needs exclusive access to the log's files.
 *
 * A closed segment's batches are made durable before anything is written to the next segment, so a crash always leaves
 * a prefix of the log.
 */
export async function flushLog(state: LogState, services: LogServices, options: FlushOptions): Promise<void> {
  const goal = state.logEndOffset
  for (let empty = state.obsolete[0]; empty !== undefined; empty = state.obsolete[0]) {
    await removeSegment(services, empty)
    state.obsolete.shift()
  }
  while (state.closing.length > 0) {
    // Recovery does not check a segment that ends at the recovery point, unless it is the last segment. Such a segment
    // must therefore be complete before the next one is created.
    const isSynced = state.closing[0]!.segment.nextOffset <= state.syncedOffset
    const group = state.closing.slice(0, isSynced ? 1 : COMPLETED_TOGETHER_MAX)
    await completeSegments(state, services, group)
    state.closing.splice(0, group.length)
    options.onProgress()
    if (state.flushedOffset >= goal) break
  }
  if (state.closing.length === 0) await flushActive(state, services, options)
}

/** Persists everything that the next startup needs after a clean shutdown. Needs exclusive access to the files. */
export async function flushBeforeClose(state: LogState, services: LogServices, onProgress: () => void): Promise<void> {
  await flushLog(state, services, { sync: true, onProgress })
  const active = activeSegment(state)
  // Recovery may have left the file's size unsynced, and the next startup will trust that size.
  if (active.unsyncedFrom !== undefined)
    await writeSegment(state, services, active, { to: active.writtenBytes, sync: true })
  indexMaxTimestamp(active)
  await persistIndexes(active, services, { sync: true })
  // Recovery trusts the saved epochs up to the latest snapshot.
  await saveEpochs(state, services)
  // Indexes that are older than the manifest have a checksum once they have been loaded.
  for (const segment of state.segments) listSegment(segment)
  const writes = [saveManifest(state, services)]
  // A log that has never been written to has no segment file, so the next startup would remove its snapshot.
  if (state.snapshotOffset !== state.logEndOffset && active.nameDurable) {
    const snapshot = encodeProducerSnapshot([...state.producers.entries()])
    writes.push(writeSnapshot(state, services, { endOffset: state.logEndOffset, snapshot }))
  }
  await allEnded(writes)
}

/** Writes the journaled data to the log's own file. Flushes through the journal may run at the same time. */
export async function writeBehind(state: LogState, services: LogServices): Promise<void> {
  const segment = activeSegment(state)
  const unsyncedBytes = segment.durableBytes - (segment.unsyncedFrom ?? segment.writtenBytes)
  if (unsyncedBytes >= UNSYNCED_BYTES_MAX) await syncBehind(state, services)
  else if (segment.writtenBytes < segment.durableBytes)
    await writeSegment(state, services, segment, { to: segment.durableBytes, sync: false })
  if (segment.offsetIndex.pendingCount >= INDEX_ENTRIES_PENDING_MAX) {
    await persistIndexes(segment, services, { sync: false })
  }
}

/**
 * Makes the journaled data durable in the log's own file. Flushes through the journal may run at the same time. Does
 * nothing if the log has rolled or has written data that is not in the journal, because those cases need `flushLog`.
 */
export async function syncBehind(state: LogState, services: LogServices): Promise<void> {
  const segment = activeSegment(state)
  const { flushedOffset } = state
  if (flushedOffset <= state.syncedOffset || !isJournalAhead(state)) return
  await writeSegment(state, services, segment, { to: segment.durableBytes, sync: true })
  advance(state, flushedOffset, true)
}

/** Whether only the active segment has pending work, and all data in its file is either synced or in the journal. */
export function isJournalAhead(state: LogState): boolean {
  const { nameDurable, writtenBytes, durableBytes } = activeSegment(state)
  return state.closing.length === 0 && state.obsolete.length === 0 && nameDurable && writtenBytes <= durableBytes
}

async function flushActive(state: LogState, services: LogServices, options: FlushOptions): Promise<void> {
  const segment = activeSegment(state)
  const flushBeforeAck = state.config['flush.before.ack']
  const mark = dueMark(state, services)
  const sync = (options.sync || flushBeforeAck || mark !== undefined) && segment.nextOffset > state.syncedOffset
  const { from, to, nextOffset } =
    sync && isExtensible(state, services, segment)
      ? await writeLeadingBlocks(state, services, segment)
      : rangeFrom(segment, segment.writtenBytes)
  await writeSegment(state, services, segment, { from, to, sync })
  advance(state, nextOffset, sync)
  options.onProgress()
  if (mark !== undefined) await placeMark(state, services, mark)
  else if (segment.offsetIndex.pendingCount >= INDEX_ENTRIES_PENDING_MAX) {
    await persistIndexes(segment, services, { sync: false })
  }
}

export function advance(state: LogState, offset: Offset, synced: boolean): void {
  if (offset > state.flushedOffset) state.flushedOffset = offset
  if (synced && offset > state.syncedOffset) state.syncedOffset = offset
  if (state.flushedOffset <= state.logEndOffset) return
  invariant(false, 'the flushed offset must not exceed the appended offset', { log: state.directory })
}

interface SegmentWrite {
  /** The position to continue from, if `writeLeadingBlocks` has written the start. */
  readonly from?: number
  readonly to: number
  readonly sync: boolean
}

/** Writes a segment's unwritten batches to its file, up to file position `to`. */
async function writeSegment(
  state: LogState,
  services: LogServices,
  segment: Segment,
  { from = segment.writtenBytes, to, sync }: SegmentWrite
): Promise<void> {
  const chunks = state.tail.bytesOf(segment, from, to)
  if (chunks.length === 0 && !sync) return
  await identifyDirectory(state, services)
  if (sync && segment.syncFailed) await rewriteSegment(services, segment, state.tail)
  await services.files.use(segment.path, segment.nameDurable ? 'write' : 'create', async (file) => {
    if (to > segment.writtenBytes) {
      segment.unsyncedFrom ??= segment.writtenBytes
      state.fileWriteMs = services.clock.monotonicMs()
      if (!state.isFollowing) services.leaderWrites.add(to - segment.writtenBytes, state.fileWriteMs)
      const hint = sync && bypassesPageCache(state, services) ? 'uncached' : undefined
      await file.write(chunks, from, hint)
    }
    if (sync) await syncSegment(file, segment)
  })
  if (sync && !segment.nameDurable) {
    await services.fileSystem.syncDirectory(state.directory)
    segment.nameDurable = true
  }
  // The unwritten bytes of a log that has failed in the meantime are removed from the backlog by `LogFiles`.
  if (state.failure !== undefined) return
  state.diskSpace.wrote(to - segment.writtenBytes)
  segment.writtenBytes = to
  if (sync) segment.durableBytes = Math.max(segment.durableBytes, to)
  services.cacheBudget.account(state)
}

/**
 * Finishes writing the batches, indexes, producer snapshots and leader epochs of closed segments, and makes them
 * durable. Only the batches need to be written in order. The other files are written concurrently, so that a follower
 * with a backlog of small segments can outpace its leader and catch up.
 */
async function completeSegments(
  state: LogState,
  services: LogServices,
  group: readonly ClosingSegment[]
): Promise<void> {
  for (const { segment } of group) {
    await writeSegment(state, services, segment, { to: segment.sizeBytes, sync: true })
    indexMaxTimestamp(segment)
  }
  // Recovery trusts the indexes and the saved epochs up to the latest snapshot, so they must be durable before a
  // snapshot is written.
  const indexWrites = group.map(({ segment }) => persistIndexes(segment, services, { sync: true }))
  await allEnded([...indexWrites, saveEpochs(state, services)])
  for (const { segment } of group) listSegment(segment)
  await allEnded([...group.map((closing) => writeSnapshot(state, services, closing)), saveManifest(state, services)])
  await services.fileSystem.syncDirectory(state.directory)
  advance(state, group.at(-1)!.segment.nextOffset, true)
}
