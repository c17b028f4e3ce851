import { asError, Offset, transientErrorCode } from '@gregor/base'
import { CLEANED_SUFFIX } from '../layout.ts'
import { activeSegment, type LogServices, type LogState, withStableFiles } from '../log-state.ts'
import { listSegment, saveManifest } from '../manifest/save-manifest.ts'
import { abortedEntries } from '../producers/aborted-transactions.ts'
import { wrongChecksum } from '../read/read-files.ts'
import { checkedAgeTimestamp } from '../remove/retention.ts'
import { batchPieces } from '../segment/batch-pieces.ts'
import { loadFirstTimestamp } from '../segment/resume-segment.ts'
import type { Segment } from '../segment/segment.ts'
import type { RunningPass } from './compaction-pass.ts'
import { type CompactionPlan, groupSegments, planCompaction, type SegmentToCompact } from './compaction-plan.ts'
import { swapGroup } from './swap-segments.ts'
import type { Throttler } from './throttler.ts'
import { type CleanedGroup, cleanGroup } from './write-cleaned.ts'

/** Each producer is encoded as three numbers. */
const PRODUCER_NUMBERS_PER_SLICE = 3000

export interface CompactionProgress {
  /** The log is compacted up to this offset. */
  readonly cleanedOffset: Offset
  /** True if the last pass ended early. */
  readonly isUnfinished: boolean
}

export interface CompactionResources {
  readonly throttler: Throttler
  /** Memory limit for the offset map. */
  readonly keyBytesMax: number
}

export interface CompactionHost extends CompactionProgress, CompactionResources {
  /**
   * Saves the compaction progress. It is also called before the first segment swap, to tell recovery that the log may
   * have offset gaps.
   */
  saveProgress(cleanedOffset: Offset): Promise<void>
  /** Runs `work` while holding exclusive access to the log's files. */
  exclusively(work: () => Promise<void>): Promise<void>
}

export interface CompactionResult {
  readonly readBytes: number
  readonly writtenBytes: number
  /** True if some keys did not fit into memory. The next pass continues where this one stopped. */
  readonly endedEarly: boolean
}

/** Determines what can be compacted now, and when to check again. */
export function planLog(
  state: LogState,
  services: LogServices,
  { cleanedOffset, isUnfinished }: CompactionProgress
): Promise<CompactionPlan> {
  return withStableFiles(state, async () => {
    const { config } = state
    const segments: SegmentToCompact[] = []
    for (const segment of state.segments.slice(0, -1)) {
      const { baseOffset, sizeBytes, nextOffset } = segment
      const isDirty = nextOffset > cleanedOffset && sizeBytes > 0
      const newestMs =
        isDirty && config['min.compaction.lag.ms'] > 0 ? await checkedAgeTimestamp(state, services, segment) : -1
      const isBounded = isDirty && Number.isSafeInteger(config['max.compaction.lag.ms'])
      const oldestMs = isBounded ? await loadFirstTimestamp(services, segment) : -1
      segments.push({ baseOffset, sizeBytes, newestMs, oldestMs })
    }
    return planCompaction(segments, {
      cleanedOffset: Offset(Math.max(cleanedOffset, state.logStartOffset)),
      isUnfinished,
      activeOffset: activeSegment(state).baseOffset,
      stableOffset: stableOffset(state),
      nowMs: services.clock.wallMs(),
      config
    })
  })
}

function stableOffset(state: LogState): Offset {
  const unstable = state.producers.firstUnstableOffset(state.highWatermark)
  const closing = state.closing[0]?.segment.baseOffset ?? Infinity
  const stable = Math.min(state.highWatermark, state.syncedOffset, closing, unstable < 0 ? Infinity : unstable)
  // A mirror's log is compacted only once its replica is running, because a failover may still truncate it.
  const unlimited = state.mirrorHistory?.isCopying === true ? 0 : stable
  return Offset(state.compactionLimit?.(state.highWatermark, stable) ?? unlimited)
}

/**
 * Runs one compaction pass over the log if a pass is due. The newest record of each key is retained at its offset. New
 * segments are written next to the old ones while appends and reads continue. Only the swap needs exclusive access to
 * the files.
 */
export async function compactLog(
  state: LogState,
  services: LogServices,
  host: CompactionHost
): Promise<CompactionResult> {
  const result = { readBytes: 0, writtenBytes: 0, endedEarly: false }
  // A truncation invalidates the plan and must abort the compaction pass.
  const { generation } = state
  const { endOffset, isDue } = await planLog(state, services, host)
  if (!isDue || state.generation !== generation) return result
  const segments = state.segments.filter(({ baseOffset }) => baseOffset < endOffset)
  await host.saveProgress(host.cleanedOffset)
  const aborted = await withStableFiles(state, () =>
    abortedEntries(state, services, segments[0]!.baseOffset, endOffset)
  )
  const producers = await newestOfProducers(state, host.throttler)
  const fromOffset = Offset(Math.max(host.cleanedOffset, segments[0]!.baseOffset))
  const pass = services.openCompactionPass({
    fromOffset,
    endOffset,
    keyBytesMax: host.keyBytesMax,
    unpackedBytesMax: services.unpackedBytesMax,
    secret: Array.from({ length: 4 }, () => services.random.int(2 ** 32)),
    nowMs: services.clock.wallMs(),
    deleteRetentionMs: state.config['delete.retention.ms'],
    purgeLimit: state.purgeLimit?.() ?? Infinity,
    aborted,
    producers
  })
  try {
    const upTo = (await noteKeys(services, segments, { pass, fromOffset, throttler: host.throttler })) ?? endOffset
    if (state.generation === generation) state.compactedBefore = Offset(Math.max(state.compactedBefore, upTo))
    const covered = segments.filter(({ baseOffset }) => baseOffset < upTo)
    const indexIntervalBytes = state.config['index.interval.bytes']
    for (const group of groupSegments(covered, endOffset, state.config)) {
      const output = await cleanGroup(services, group, { pass, indexIntervalBytes, throttler: host.throttler })
      if (output !== undefined) await replaceGroup(state, services, { host, generation, group, ...output })
      if (state.generation !== generation || state.failure !== undefined) return result
      result.readBytes += bytesOf(group)
      result.writtenBytes += output?.cleaned.sizeBytes ?? 0
    }
    await host.saveProgress(upTo)
    result.endedEarly = upTo < endOffset
    return result
  } finally {
    pass.close()
  }
}

/** Resolves with the offset at which the offset map became full, or with undefined if all keys fit. */
async function noteKeys(
  services: LogServices,
  segments: readonly Segment[],
  {
    pass,
    fromOffset,
    throttler
  }: { readonly pass: RunningPass; readonly fromOffset: Offset; readonly throttler: Throttler }
): Promise<Offset | undefined> {
  for (const segment of segments) {
    if (segment.nextOffset <= fromOffset) continue
    for await (const { batches, position } of batchPieces(services, segment)) {
      const readBytes = batches.length
      const noted = await pass.noteKeys(batches)
      if (!noted.ok) throw wrongChecksum(segment.path, position + noted.error)
      if (noted.value !== undefined) return noted.value
      if (throttler.spend(readBytes)) await throttler.rest()
    }
  }
  return undefined
}

/** Yields regularly, because there may be hundreds of thousands of producers. */
async function newestOfProducers({ producers }: LogState, throttler: Throttler): Promise<Float64Array<ArrayBuffer>> {
  const newest: number[] = []
  for (const { producerId, producerEpoch, batches } of producers.entries()) {
    newest.push(producerId, producerEpoch, batches.at(-1)?.lastOffset ?? -1)
    if (newest.length % PRODUCER_NUMBERS_PER_SLICE === 0 && throttler.spend(0)) await throttler.rest()
  }
  return new Float64Array(newest)
}

/** Swaps in the cleaned segment, or discards it if truncation or retention has changed the log in the meantime. */
async function replaceGroup(
  state: LogState,
  services: LogServices,
  replacement: CleanedGroup & {
    readonly host: CompactionHost
    readonly generation: number
    readonly group: readonly Segment[]
  }
): Promise<void> {
  const { host, generation, group, cleaned, purgedBefore } = replacement
  let swapped = false
  let shortage: Error | undefined
  await host.exclusively(async () => {
    if (state.generation !== generation || !isInPlace(state, group)) return
    if (purgedBefore > 0) state.purges++
    state.purgedBefore = Offset(Math.max(state.purgedBefore, purgedBefore))
    shortage = await trySaveManifest(state, services, group)
    if (shortage !== undefined) return
    await swapGroup(state, services, group, cleaned)
    swapped = true
    listSegment(cleaned)
    shortage = await trySaveManifest(state, services, [])
  })
  if (!swapped) await services.fileSystem.remove(cleaned.path + CLEANED_SUFFIX)
  if (shortage !== undefined) throw shortage
}

/**
 * Saves the manifest without the given segments. Resolves with the error if a resource has run out. Waiting for it would
 * block the log while the cleaned copy takes up the free space.
 */
async function trySaveManifest(
  state: LogState,
  services: LogServices,
  without: readonly Segment[]
): Promise<Error | undefined> {
  services.impatient.add(state.directory)
  try {
    await saveManifest(state, services, without)
    return undefined
  } catch (error) {
    if (transientErrorCode(error) === undefined) throw error
    return asError(error)
  } finally {
    services.impatient.delete(state.directory)
  }
}

const bytesOf = (group: readonly Segment[]): number => group.reduce((bytes, segment) => bytes + segment.sizeBytes, 0)

function isInPlace(state: LogState, group: readonly Segment[]): boolean {
  const index = state.segments.indexOf(group[0]!)
  return index >= 0 && group.every((segment, offset) => state.segments[index + offset] === segment)
}
