import { Offset } from '@gregor/base'
import { mayBeDamage } from '../errors.ts'
import { replaceIndexes, replaceTransactionIndex } from '../flush/save-log.ts'
import { countAbortedBefore, hasInvalidEntry, pushAborted } from '../index/transaction-index.ts'
import { activeSegment, type LogServices, logSizeBytes, type LogState, segmentIndexOf } from '../log-state.ts'
import type { FoundManifest } from '../manifest/load-manifest.ts'
import { findProducers, type FoundProducers, restoreProducers, scanProducers } from '../producers/load-producers.ts'
import type { ProducerStateManager } from '../producers/producer-state-manager.ts'
import type { Segment } from '../segment/segment.ts'
import type { AbortedTransaction } from '../types.ts'

/** Reading larger logs would make the first start after an upgrade or a migration too slow. */
const UNLISTED_BYTES_MAX = 8 * 1024 * 1024

/**
 * Loads the producer state at startup, and brings the transaction indexes up to date. When a snapshot is taken, the
 * indexes are durable up to the offset of that snapshot. Later entries are rebuilt from the batches, which have to be
 * read for the producer state anyway.
 *
 * A lost index is rebuilt in a separate scan, so that the producer state still comes from the newest valid snapshot.
 * Compaction may have removed batches and markers that follow an older snapshot.
 */
export async function loadProducersAndAborted(
  state: LogState,
  services: LogServices,
  snapshots: readonly number[],
  found: FoundManifest
): Promise<ProducerStateManager> {
  const last = activeSegment(state)
  await checkTransactionIndex(services, last)
  const newest = await restoreProducers(state, services, snapshots)
  if (doubtsIndexes(state, newest.producers, found))
    for (const segment of state.segments) segment.transactionsLost = true
  for (const { baseOffset, transactionsLost } of state.segments) {
    if (!transactionsLost || baseOffset >= newest.from) continue
    const older = snapshots.filter((offset) => offset <= baseOffset)
    // Continue to the next snapshot. Otherwise, each segment without a snapshot would repeat this scan.
    const next = Offset(snapshots[older.length]!)
    const to = next <= last.baseOffset ? next : state.logEndOffset
    await replay(state, services, { ...(await findProducers(state, services, older)), to })
  }
  await replay(state, services, { ...newest, to: state.logEndOffset })
  return newest.producers
}

/** Without a manifest, only the batches can show whether a transaction index is complete. */
function doubtsIndexes(state: LogState, producers: ProducerStateManager, { text, manifest }: FoundManifest): boolean {
  if (text !== undefined) return manifest === undefined
  if (logSizeBytes(state) > UNLISTED_BYTES_MAX) return false
  return [...producers.entries()].some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)
}

/**
 * Applies the batches in an offset range to the producer state, and replaces the index entries in that range.
 * The range must end at the start of a segment or at the end of the log.
 */
async function replay(
  state: LogState,
  services: LogServices,
  scan: FoundProducers & { readonly to: Offset }
): Promise<void> {
  const changed = new Set<Segment>()
  const end = scan.to < state.logEndOffset ? segmentIndexOf(state, scan.to) : undefined
  for (const segment of state.segments.slice(segmentIndexOf(state, scan.from), end)) {
    if (await dropAbortedFrom(services, segment, scan.from)) changed.add(segment)
    segment.transactionsLost = false
  }
  const onAborted = (segment: Segment, aborted: AbortedTransaction): void => {
    pushAborted(segment.transactionIndex, aborted)
    changed.add(segment)
  }
  await scanProducers(state, services, { ...scan, onAborted })
  for (const segment of changed) {
    // If the offset and time indexes were rebuilt but not written yet, write all three indexes. Recovery trusts either
    // all of a segment's indexes or none of them.
    const isUnwritten = [segment.offsetIndex, segment.timeIndex].every(
      ({ count, pendingCount }) => count === pendingCount
    )
    await (isUnwritten ? replaceIndexes(segment, services) : replaceTransactionIndex(segment, services))
  }
}

/** Marks the segment's transaction index as lost if it has an invalid entry or a wrong checksum. */
async function checkTransactionIndex(services: LogServices, segment: Segment): Promise<void> {
  const { transactionIndex, baseOffset } = segment
  try {
    while (transactionIndex.loaded === undefined) await transactionIndex.load(services.files)
    if (!hasInvalidEntry(transactionIndex.loaded, baseOffset)) return
  } catch (error) {
    if (!mayBeDamage(error)) throw error
  }
  services.logger.warn({ segment: segment.path }, 'a transaction index is damaged; rebuilding it')
  segment.transactionsLost = true
}

/** Drops the in-memory index entries at or above `from`. Returns false if nothing was dropped. */
async function dropAbortedFrom(services: LogServices, segment: Segment, from: Offset): Promise<boolean> {
  const { transactionIndex, baseOffset, transactionsLost } = segment
  if (transactionIndex.count === 0) return transactionsLost
  if (from <= baseOffset) {
    transactionIndex.clear()
    return true
  }
  while (transactionIndex.loaded === undefined) await transactionIndex.load(services.files)
  const below = countAbortedBefore(transactionIndex, from)
  if (below === transactionIndex.count) return false
  transactionIndex.truncate(below)
  return true
}
