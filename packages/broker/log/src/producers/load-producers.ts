import { join } from 'node:path'
import { Offset } from '@gregor/base'
import { lastOffsetOf, readBatchHeader } from '@gregor/protocol'
import { pushAborted, readAborted } from '../index/transaction-index.ts'
import { offsetFileName, parseOffsetFileName, SNAPSHOT_SUFFIX } from '../layout.ts'
import { type LogServices, type LogState, segmentIndexOf } from '../log-state.ts'
import { forgetAmbiguousProducers } from '../mirror/forget-producers.ts'
import { positionOf } from '../read/locate-batch.ts'
import { emptiedSegment, scanSegment } from '../segment/scan-segment.ts'
import type { Segment } from '../segment/segment.ts'
import type { AbortedTransaction } from '../types.ts'
import { dropCompactedTransactions } from './compacted-transactions.ts'
import { decodeProducerSnapshot } from './producer-snapshot.ts'
import { ProducerStateManager } from './producer-state-manager.ts'
import { trackProducer } from './track-producer.ts'

/**
 * Loads the producer state as of the log end offset by reading the newest valid snapshot and the batches that follow
 * it. `snapshots` lists the end offsets of the snapshots on disk, in ascending order. All of the log's data must
 * already have been written to the log's files.
 */
export async function loadProducers(
  state: LogState,
  services: LogServices,
  snapshots: readonly number[]
): Promise<ProducerStateManager> {
  const { producers, from } = await restoreProducers(state, services, snapshots)
  await scanProducers(state, services, { producers, from, to: state.logEndOffset, onAborted: () => {} })
  return producers
}

/** Returns the producer state as of an offset. All batches before that offset must already be in the log's files. */
export async function producersAt(
  state: LogState,
  services: LogServices,
  offset: Offset
): Promise<ProducerStateManager> {
  const { producers, from } = await findProducers(state, services, await snapshotsUpTo(state, services, offset))
  await scanProducers(state, services, { producers, from, to: offset, onAborted: () => {} })
  return producers
}

async function snapshotsUpTo(state: LogState, services: LogServices, offset: Offset): Promise<number[]> {
  const names = await services.fileSystem.list(state.directory)
  return names.flatMap((name) => parseOffsetFileName(name, SNAPSHOT_SUFFIX) ?? []).filter((one) => one <= offset)
}

/** Rebuilds the transaction index of a segment in memory, from its batches. */
export async function rebuildTransactionIndex(state: LogState, services: LogServices, segment: Segment): Promise<void> {
  services.logger.warn({ segment: segment.path }, 'a transaction index is damaged; rebuilding it in memory')
  const snapshots = await snapshotsUpTo(state, services, segment.baseOffset)
  const { producers, from } = await findProducers(state, services, snapshots)
  const rebuilt = emptiedSegment(segment)
  const onAborted = (where: Segment, aborted: AbortedTransaction): void => {
    if (where === segment) pushAborted(rebuilt.transactionIndex, aborted)
  }
  await scanProducers(state, services, { producers, from, to: segment.nextOffset, onAborted })
  const pending = segment.transactionIndex.pending.at(0)
  const firstPending = pending === undefined ? Infinity : readAborted(pending.buffer, pending.at).lastOffset
  segment.transactionIndex.replaceLoaded(
    rebuilt.transactionIndex,
    (buffer, at) => readAborted(buffer, at).lastOffset >= firstPending
  )
}

export interface FoundProducers {
  readonly producers: ProducerStateManager
  readonly from: Offset
  /** End offset of the snapshot that was used, or -1 if there is none. */
  readonly snapshotOffset: number
}

export async function restoreProducers(
  state: LogState,
  services: LogServices,
  snapshots: readonly number[]
): Promise<FoundProducers> {
  const found = await findProducers(state, services, snapshots)
  if (found.snapshotOffset >= 0) state.snapshotOffset = found.snapshotOffset
  return found
}

/** Reads the newest valid snapshot. If there is none, starts from the first segment with empty producer state. */
export async function findProducers(
  state: LogState,
  services: LogServices,
  snapshots: readonly number[]
): Promise<FoundProducers> {
  const producers = new ProducerStateManager(state.generation)
  const usable = snapshots.filter((offset) => offset <= state.logEndOffset)
  // Batches below the log start offset are included as long as their segment exists.
  const firstOffset = state.segments[0]!.baseOffset
  let from = firstOffset
  let snapshotOffset = -1
  for (const offset of usable.toReversed()) {
    const entries = await readSnapshot(state, services, offset)
    if (entries === undefined) continue
    producers.restore(entries)
    snapshotOffset = offset
    from = Offset(Math.max(offset, firstOffset))
    break
  }
  return { producers, from, snapshotOffset }
}

async function readSnapshot(
  state: LogState,
  services: LogServices,
  offset: number
): Promise<ReturnType<typeof decodeProducerSnapshot>> {
  const path = join(state.directory, offsetFileName(offset, SNAPSHOT_SUFFIX))
  if ((await services.fileSystem.stat(path)) === undefined) return undefined
  const entries = decodeProducerSnapshot(await services.fileSystem.readFile(path))
  if (entries === undefined) {
    services.logger.warn({ path }, 'a producer snapshot is damaged; using an older snapshot and the batches after it')
    await services.fileSystem.remove(path)
  }
  return entries
}

export async function scanProducers(
  state: LogState,
  services: LogServices,
  scan: {
    readonly producers: ProducerStateManager
    readonly from: Offset
    readonly to: Offset
    readonly onAborted: (segment: Segment, aborted: AbortedTransaction) => void
  }
): Promise<void> {
  let next: number = scan.from
  let hasGap = false
  for (const segment of scan.from < scan.to ? state.segments.slice(segmentIndexOf(state, scan.from)) : []) {
    if (segment.baseOffset >= scan.to) break
    const position = await positionOf(state, services, segment, scan.from)
    if (position === undefined) continue
    const visit = (buffer: Buffer, at: number): void => {
      if (lastOffsetOf(buffer, at) < scan.from) return
      const header = readBatchHeader(buffer, at)
      forgetAmbiguousProducers(scan.producers, state.mirrorHistory, next, header.baseOffset)
      hasGap ||= header.baseOffset > next
      next = header.lastOffset + 1
      const aborted = trackProducer(scan.producers, buffer, header)
      if (aborted !== undefined) scan.onAborted(segment, aborted)
    }
    await scanSegment(services, segment, { from: position, visit })
  }
  forgetAmbiguousProducers(scan.producers, state.mirrorHistory, next, scan.to)
  if (hasGap || next < scan.to) await dropCompactedTransactions(state, services, scan)
}
