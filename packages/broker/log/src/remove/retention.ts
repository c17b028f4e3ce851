import { Offset, TimestampMs, transientErrorCode } from '@gregor/base'
import { roll } from '../append/append-batches.ts'
import { ignoreMissing } from '../errors.ts'
import { flushLog } from '../flush/flush-log.ts'
import { DELETED_SUFFIX } from '../layout.ts'
import { isCompacted, isTiered, localRetention, type Retention } from '../log-config.ts'
import {
  activeSegment,
  logName,
  type LogServices,
  type LogState,
  logSizeBytes,
  segmentIndexOf,
  startAtFiles,
  uncacheThrough
} from '../log-state.ts'
import { saveManifest } from '../manifest/save-manifest.ts'
import { missingSegment } from '../scrub/damage.ts'
import { forgetIndexes, removeSegment } from '../segment/remove-segment.ts'
import { loadFirstTimestamp, loadMaxTimestamp } from '../segment/resume-segment.ts'
import { type Segment, segmentFiles } from '../segment/segment.ts'
import { checkPending, firstPending } from '../unchecked/check-pending.ts'
import { hiddenTimestampMs } from '../unchecked/suspects.ts'

export interface SegmentAge {
  readonly sizeBytes: number
  /** Base offset of the next segment, or the end of the log. */
  readonly endOffset: Offset
  readonly largestTimestampMs: TimestampMs
}

export interface RetentionRules {
  readonly highWatermark: Offset
  readonly logStartOffset: Offset
  readonly nowMs: TimestampMs
  /** Without `delete` in cleanup.policy, only segments below the log start offset are removed. */
  readonly config: Retention
}

/**
 * Returns how many of the oldest segments to delete. A segment is deleted if it is below the log start offset, if the
 * log exceeds retention.bytes, or if all its records are older than retention.ms. Segments that extend past the high
 * watermark are kept.
 */
export function countDeletable(segments: readonly SegmentAge[], rules: RetentionRules): number {
  const deletes = rules.config['cleanup.policy'].includes('delete')
  const retentionMs = rules.config['retention.ms']
  const retentionBytes = rules.config['retention.bytes']
  let surplusBytes = segments.reduce((bytes, segment) => bytes + segment.sizeBytes, 0) - retentionBytes
  let count = 0
  for (const [index, segment] of segments.entries()) {
    const isEmptyLast = segment.sizeBytes === 0 && index === segments.length - 1
    if (isEmptyLast || segment.endOffset > rules.highWatermark) break
    const below = segment.endOffset <= rules.logStartOffset
    const old = retentionMs >= 0 && rules.nowMs - segment.largestTimestampMs > retentionMs
    const surplus = retentionBytes >= 0 && surplusBytes >= segment.sizeBytes
    if (!below && !(deletes && (old || surplus))) break
    surplusBytes -= segment.sizeBytes
    count++
  }
  return count
}

/** Expired segments are removed from the log immediately. Their files are renamed first and deleted later. */
export async function deleteOldSegments(
  state: LogState,
  services: LogServices,
  options: {
    readonly saveCheckpoints: () => Promise<void>
    /** Arranges for the checkpoints to be written once disk space is available. */
    readonly saveLater: () => void
    readonly onProgress: () => void
    /** Called if an expired segment is kept until the batches below `endOffset` have been checked. */
    readonly onUnchecked: (endOffset: Offset) => void
    readonly removeLater: (paths: readonly string[], delayMs: number) => void
  }
): Promise<number> {
  const nowMs = TimestampMs(services.clock.wallMs())
  state.producers.expire(services.clock.monotonicMs(), state.config['producer.id.expiration.ms'])
  const isOverdue = await awaitsCompaction(state, services, nowMs)
  if (!isOverdue && !mayDelete(state)) return 0
  const ages = await agesOf(state, services)
  const planned = plan(state, ages, nowMs)
  const count = Math.min(planned.count, countWithoutCheck(state, ages, nowMs))
  if (count < planned.count) options.onUnchecked(ages[count]!.endOffset)
  const rolls = (planned.rolls && count === planned.count) || (isOverdue && activeSegment(state).sizeBytes > 0)
  if (count === 0 && !rolls) return 0
  if (state.diskSpace.isExhausted) {
    const bytes = await deleteImmediately(state, services, { ...options, count })
    if (bytes > 0 || state.diskSpace.isFull) return bytes
  }
  if (rolls) roll(state, services, state.logEndOffset)
  // Recovery replays the journal only into the last segment, so the closed one must be durable before the next exists.
  await flushLog(state, services, { sync: false, onProgress: options.onProgress })
  await createFileOf(state.segments[count]!, services)
  if (count === 0) return 0
  await saveManifest(state, services, state.segments.slice(0, count))
  // The following steps cannot be retried as a whole, so each operation must wait for disk space instead of failing.
  services.impatient.delete(state.directory)
  const removed = state.segments.splice(0, count)
  uncacheThrough(state, services, removed.at(-1)!)
  startAtFiles(state)
  await options.saveCheckpoints()
  const renamed = await setAside(state, services, removed)
  options.removeLater(renamed, state.diskSpace.isShort ? 0 : state.config['file.delete.delay.ms'])
  services.logger.info(
    { log: state.directory, segments: count, logStartOffset: state.logStartOffset },
    'retention removed segments'
  )
  return removed.reduce((bytes, segment) => bytes + segment.sizeBytes, 0)
}

/**
 * Whether the active segment has a record older than max.compaction.lag.ms. Without this check, an idle segment would
 * never roll, and a tombstone in it would never remove the old value.
 */
async function awaitsCompaction(state: LogState, services: LogServices, nowMs: TimestampMs): Promise<boolean> {
  const lagMs = state.config['max.compaction.lag.ms']
  const active = activeSegment(state)
  if (!isCompacted(state.config) || !Number.isSafeInteger(lagMs) || active.writtenBytes === 0) return false
  const firstMs = await loadFirstTimestamp(services, active)
  return nowMs - (firstMs < 0 ? active.createdMs : firstMs) > lagMs
}

/**
 * An unchecked batch may have newer records than its header says. That does not matter for a segment that is deleted
 * because of the log's size, unless the bucket keeps it.
 */
function countWithoutCheck(state: LogState, ages: readonly SegmentAge[], nowMs: TimestampMs): number {
  const pending = firstPending(state)
  if (pending === undefined) return Infinity
  const { highWatermark, logStartOffset, config } = state
  const bySize = { highWatermark, logStartOffset, nowMs, config: { ...config, 'retention.ms': -1 } }
  return Math.max(segmentIndexOf(state, Offset(pending.from)), isTiered(config) ? 0 : countDeletable(ages, bySize))
}

/** Returns how many segments to delete, and whether to roll the active segment first. */
function plan(state: LogState, ages: readonly SegmentAge[], nowMs: TimestampMs): { count: number; rolls: boolean } {
  const { highWatermark, logStartOffset, tierEndOffset, config, segments } = state
  const rules = { highWatermark, logStartOffset, nowMs, config }
  if (!isTiered(config)) {
    const count = countDeletable(ages, rules)
    return { count, rolls: count === segments.length }
  }
  // A record timestamp in the future must not prevent the deletion of the local segment (KAFKA-20609).
  const local = ages.map((age, index) =>
    age.largestTimestampMs > nowMs ? { ...age, largestTimestampMs: segments[index]!.createdMs } : age
  )
  const retention = localRetention(config)
  // Roll an idle log's active segment when the segment expires. Otherwise, the segment would never be uploaded to
  // tiered storage.
  const isActiveDue = countDeletable(local, { ...rules, config: retention }) === segments.length
  const count = countDeletable(local, {
    ...rules,
    highWatermark: Offset(Math.min(highWatermark, Math.max(tierEndOffset, logStartOffset))),
    // When the disk is low on space, accepting writes matters more than keeping local copies of tiered segments.
    config: state.diskSpace.isShort ? { ...retention, 'retention.bytes': 0 } : retention
  })
  return { count, rolls: isActiveDue || count === segments.length }
}

/** Makes the file name of the first remaining segment durable, because it preserves the offset of an empty log. */
async function createFileOf(segment: Segment, services: LogServices): Promise<void> {
  if (segment.nameDurable) return
  if (segment.writtenBytes === 0) await services.files.use(segment.path, 'create', (file) => file.sync())
  await services.fileSystem.syncDirectory(segment.directory)
  segment.nameDurable = true
}

/**
 * Deletes up to `count` segments without saving the checkpoints first. Used when the disk is too full to save them.
 * Segments are deleted one by one, oldest first, so that a crash leaves no gap. The disk space is freed immediately.
 * Until the manifest can be saved, an empty `.deleted` file shows that a segment was removed on purpose.
 */
async function deleteImmediately(
  state: LogState,
  services: LogServices,
  { count, saveLater }: { readonly count: number; readonly saveLater: () => void }
): Promise<number> {
  const incomplete = state.closing[0]?.segment ?? activeSegment(state)
  const traces: string[] = []
  let bytes = 0
  for (let left = count; left > 0; left--) {
    const [first, next] = state.segments
    if (first === undefined || first === incomplete || next?.nameDurable !== true) break
    state.segments.shift()
    uncacheThrough(state, services, first)
    startAtFiles(state)
    traces.push(await leaveTrace(services, first))
    await removeSegment(services, first)
    bytes += first.sizeBytes
  }
  if (bytes === 0) return 0
  saveLater()
  services.logger.info({ log: state.directory, bytes }, 'retention removed segments because the disk is full')
  try {
    await saveManifest(state, services)
    for (const path of traces) await services.fileSystem.remove(path)
  } catch (error) {
    if (transientErrorCode(error) === undefined) throw error
  }
  return bytes
}

/** Turns a segment's `.log` file into an empty `.deleted` file, which needs no space. Resolves with the new path. */
async function leaveTrace({ files, fileSystem }: LogServices, segment: Segment): Promise<string> {
  const path = segment.path + DELETED_SUFFIX
  await files.forget(segment.path)
  await fileSystem.rename(segment.path, path)
  await fileSystem.syncDirectory(segment.directory)
  await files.use(path, 'write', (file) => file.truncate(0))
  await files.forget(path)
  return path
}

async function agesOf(state: LogState, services: LogServices): Promise<SegmentAge[]> {
  const ages: SegmentAge[] = []
  const { segments } = state
  for (const [index, segment] of segments.entries()) {
    const next = segments[index + 1]
    const { sizeBytes } = segment
    const largestTimestampMs =
      sizeBytes === 0 ? segment.createdMs : await ignoreMissing(ageTimestamp(state, services, segment))
    if (largestTimestampMs === undefined) throw missingSegment(logName(state), segment.path)
    ages.push({ sizeBytes, endOffset: next?.baseOffset ?? state.logEndOffset, largestTimestampMs })
  }
  return ages
}

/** Do a cheap check first, because most logs rarely have anything to delete. */
function mayDelete(state: LogState): boolean {
  const { config } = state
  const second = state.segments[1]
  if (second !== undefined && second.baseOffset <= state.logStartOffset) return true
  // DeleteRecords may have removed everything from the active segment too.
  if (state.logStartOffset === state.logEndOffset && activeSegment(state).sizeBytes > 0) return true
  if (isTiered(config)) return true
  if (!config['cleanup.policy'].includes('delete')) return false
  const retentionBytes = config['retention.bytes']
  return config['retention.ms'] >= 0 || (retentionBytes >= 0 && logSizeBytes(state) > retentionBytes)
}

/** The timestamp of a segment's newest record, or the segment's creation time if the records have no timestamps. */
async function ageTimestamp(state: LogState, services: LogServices, segment: Segment): Promise<TimestampMs> {
  const largest = await loadMaxTimestamp(services, segment)
  const hiddenMs = hiddenTimestampMs(state.suspects, segment.baseOffset, segment.nextOffset)
  return TimestampMs(Math.max(largest >= 0 ? largest : segment.createdMs, hiddenMs))
}

/** Like `ageTimestamp`, but first checks the segment's batches if they were stored unchecked. */
export async function checkedAgeTimestamp(
  state: LogState,
  services: LogServices,
  segment: Segment
): Promise<TimestampMs> {
  await checkPending(state, services, segment.nextOffset)
  return ageTimestamp(state, services, segment)
}

async function setAside(state: LogState, services: LogServices, segments: readonly Segment[]): Promise<string[]> {
  const renamed: string[] = []
  for (const segment of segments) {
    forgetIndexes(services, segment)
    for (const path of segmentFiles(segment)) {
      await services.files.forget(path)
      if ((await services.fileSystem.stat(path)) === undefined) continue
      await services.fileSystem.rename(path, path + DELETED_SUFFIX)
      renamed.push(path + DELETED_SUFFIX)
    }
    // A tiered log starts before its files. If a power cut undid only an earlier rename, that log would have a gap.
    if (isTiered(state.config) || segment === segments.at(-1)) await services.fileSystem.syncDirectory(state.directory)
  }
  return renamed
}
