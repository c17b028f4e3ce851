import { LeaderEpoch, Offset } from '@gregor/base'
import { isControl } from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import { replaceIndexes } from '../flush/save-log.ts'
import { syncSegment, rewriteSegment } from '../flush/rewrite-segment.ts'
import type { LeaderEpochCache } from '../leader-epoch-cache.ts'
import type { LogServices } from '../log-state.ts'
import { TailCache } from '../read/tail-cache.ts'
import { DAMAGE_ADVICE } from '../scrub/damage.ts'
import { forgetIndexes, removeSegment } from '../segment/remove-segment.ts'
import { emptiedSegment, indexBatch } from '../segment/scan-segment.ts'
import { indexesOf, indexMaxTimestamp, type Segment } from '../segment/segment.ts'
import { checkSegment, type SegmentCheck } from './recover-segment.ts'
import { type ResumedSegment, resumeAtMark } from './resume-mark.ts'

export interface Recovery {
  readonly name: string
  readonly directory: string
  readonly epochs: LeaderEpochCache
  readonly indexIntervalBytes: number
  /** Whether offsets may be missing between segments. */
  readonly gaps: boolean
  /** All records below this offset were durable. */
  readonly recoveryPoint: Offset
  /** From the checkpoint, if it has an entry for the log. */
  readonly highWatermark: Offset | undefined
  /** End offsets of the producer snapshots. Snapshots within the active segment serve as recovery marks. */
  readonly marks: readonly number[]
  /** Records below this offset are not needed. */
  readonly logStartOffset: Offset
}

/** Checks the segments starting at the recovery point, truncates a torn tail, and rebuilds the indexes and epochs. */
export async function recoverSegments(
  services: LogServices,
  segments: readonly Segment[],
  recovery: Recovery
): Promise<Segment[]> {
  const first = firstToCheck(segments, recovery.recoveryPoint)
  const recovered = segments.slice(0, first)
  let wasCut = false
  for (const [index, segment] of segments.entries()) {
    if (index < first) continue
    const previous = recovered.at(-1)
    if (index > first && previous !== undefined) checkAdjacent(previous, segment, recovery)
    const resumed = index === first ? await resume(services, segment, recovery) : undefined
    // The checkpoint file may list epochs that were lost in the crash. From this offset on, the epochs are taken from
    // the batches.
    recovery.epochs.truncateFromEnd(resumed?.nextOffset ?? segment.baseOffset)
    const { checked, check } = await checkAndIndex(services, segment, { ...recovery, resumed })
    checkLastOffset(services, segment, { ...check, recovery })
    if (check.rest !== 'none') await cut(services, { segments, index, check, recovery })
    recovered.push(checked)
    wasCut = check.rest !== 'none'
    if (wasCut) break
  }
  checkNothingDurableIsMissing(recovered, recovery)
  const isDurable = !wasCut && (recovered.at(-1)?.nextOffset ?? 0) <= recovery.recoveryPoint
  await makeDurable(services, recovered.slice(first), { directory: recovery.directory, isDurable })
  return recovered
}

/** Returns where to start checking the segment. This is the last recovery mark below the recovery point. */
async function resume(
  services: LogServices,
  segment: Segment,
  recovery: Recovery
): Promise<ResumedSegment | undefined> {
  const mark = recovery.marks.findLast((offset) => offset > segment.baseOffset && offset <= recovery.recoveryPoint)
  return mark === undefined ? undefined : resumeAtMark(services, segment, Offset(mark))
}

/** Index of the last segment that begins at or before the recovery point. */
export function firstToCheck(segments: readonly Segment[], recoveryPoint: Offset): number {
  const after = segments.findIndex((segment) => segment.baseOffset > recoveryPoint)
  return Math.max((after === -1 ? segments.length : after) - 1, 0)
}

async function checkAndIndex(
  services: LogServices,
  segment: Segment,
  recovery: Recovery & { readonly resumed: ResumedSegment | undefined }
): Promise<{ readonly checked: Segment; readonly check: SegmentCheck }> {
  forgetIndexes(services, segment)
  const { resumed } = recovery
  const checked = resumed?.segment ?? emptiedSegment(segment)
  const check = await services.files.use(segment.path, 'write', (file) =>
    checkSegment(file, {
      baseOffset: segment.baseOffset,
      sizeBytes: segment.sizeBytes,
      gaps: recovery.gaps,
      ...(resumed === undefined ? {} : { from: resumed }),
      onBatch: (_, header) => {
        indexBatch(checked, header, recovery.indexIntervalBytes)
        // Any aborted transactions that come after a recovery mark will be found when the producer state is loaded.
        if (resumed === undefined && isControl(header.attributes)) checked.transactionsLost = true
        if (header.leaderEpoch >= 0) recovery.epochs.assign(LeaderEpoch(header.leaderEpoch), Offset(header.baseOffset))
      }
    })
  )
  return { checked, check }
}

function checkAdjacent(previous: Segment, segment: Segment, recovery: Recovery): void {
  const { nextOffset } = previous
  if (segment.baseOffset === nextOffset || (recovery.gaps && segment.baseOffset > nextOffset)) return
  throw new CorruptLogError(
    `the log ${recovery.name} is damaged: ${previous.path} ends before offset ${nextOffset}, but the next segment is ${segment.path}. ${DAMAGE_ADVICE}`
  )
}

/** No checksum covers a base offset. In a log with gaps, only a saved offset can confirm that of the last batch. */
function checkLastOffset(
  { logger }: LogServices,
  { path }: Segment,
  { nextOffset, endWithoutGap, rest, recovery }: SegmentCheck & { readonly recovery: Recovery }
): void {
  const saved: (number | undefined)[] = [recovery.recoveryPoint, recovery.highWatermark, ...recovery.marks]
  if (endWithoutGap === undefined || rest === 'damaged' || saved.includes(nextOffset)) return
  if (saved.includes(endWithoutGap)) {
    throw new CorruptLogError(
      `the log ${recovery.name} is damaged: the last record batch of ${path} ends at offset ${nextOffset - 1} instead of ${endWithoutGap - 1}. ${DAMAGE_ADVICE}`
    )
  }
  logger.warn(
    { log: recovery.name, offset: nextOffset - 1 },
    'cannot verify the offset of the last batch after a crash. The gap before it is normal if this replica was copying compacted records'
  )
}

/** Truncates a tail that was torn by a crash. Any other invalid data is damage, and is never removed automatically. */
async function cut(
  services: LogServices,
  torn: {
    readonly segments: readonly Segment[]
    readonly index: number
    readonly check: SegmentCheck
    readonly recovery: Recovery
  }
): Promise<void> {
  const { segments, index, check, recovery } = torn
  const segment = segments[index]!
  const later = segments.slice(index + 1)
  const damaged = check.rest === 'damaged' || later.some(({ sizeBytes }) => sizeBytes > 0)
  if (damaged || isDurableMissing(check.nextOffset, recovery)) {
    throw new CorruptLogError(
      `the log ${recovery.name} is damaged: no valid record batch at position ${check.position} of ${segment.path} (offset ${check.nextOffset}). This is not a torn write, because the data was durable or more data follows. ${DAMAGE_ADVICE}`
    )
  }
  services.logger.warn(
    { log: recovery.name, offset: check.nextOffset, bytes: segment.sizeBytes - check.position },
    'truncating a torn tail left by the last crash'
  )
  for (const empty of later.toReversed()) await removeSegment(services, empty)
  await services.files.use(segment.path, 'write', (file) => file.truncate(check.position))
}

function isDurableMissing(endOffset: number, recovery: Recovery): boolean {
  return endOffset < recovery.recoveryPoint && recovery.recoveryPoint > recovery.logStartOffset
}

function checkNothingDurableIsMissing(recovered: readonly Segment[], recovery: Recovery): void {
  const end = recovered.at(-1)
  if (end === undefined || !isDurableMissing(end.nextOffset, recovery)) return
  throw new CorruptLogError(
    `the log ${recovery.name} is damaged: it ends at offset ${end.nextOffset}, but was durable up to ${recovery.recoveryPoint}. ${DAMAGE_ADVICE}`
  )
}

/**
 * Syncs recovered segments, because the previous process may have left them only in the page cache. Their indexes are
 * synced too, because the next startup may need them. If the active segment's index files are empty, its indexes stay
 * in memory. With thousands of logs, writing those files would take most of the startup time. `isDurable` means that
 * the log ends at its recovery point, so the batches and directory entries are already durable.
 */
async function makeDurable(
  services: LogServices,
  segments: readonly Segment[],
  { directory, isDurable }: { readonly directory: string; readonly isDurable: boolean }
): Promise<void> {
  for (const [index, segment] of segments.entries()) {
    const isLast = index === segments.length - 1
    if (!isDurable) await services.repeat(directory, () => syncFound(services, segment))
    // The file's size is not durable if the previous process was killed during a truncation.
    else if (isLast) segment.unsyncedFrom = segment.sizeBytes
    if (!isLast) indexMaxTimestamp(segment)
    // If the aborted transactions are unknown, do not write the indexes. The next startup then rebuilds them.
    if (segment.transactionsLost || (isLast && (await areIndexesUnwritten(services, segment)))) continue
    await replaceIndexes(segment, services)
  }
  if (!isDurable) await services.fileSystem.syncDirectory(directory)
}

async function syncFound(services: LogServices, segment: Segment): Promise<void> {
  segment.unsyncedFrom = 0
  if (segment.syncFailed) await rewriteSegment(services, segment, new TailCache())
  await services.files.use(segment.path, 'write', (file) => syncSegment(file, segment))
}

async function areIndexesUnwritten({ fileSystem }: LogServices, segment: Segment): Promise<boolean> {
  const files = await Promise.all(indexesOf(segment).map(({ path }) => fileSystem.stat(path)))
  return files.every((file) => (file?.size ?? 0) === 0)
}
