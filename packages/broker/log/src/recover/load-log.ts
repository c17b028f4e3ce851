import { join } from 'node:path'
import { Offset, SparseMap, TimestampMs } from '@gregor/base'
import { type EpochStart, formatEpochCheckpoint, parseEpochCheckpoint } from '../checkpoint.ts'
import type { DiskSpace } from '../dirs/disk-space.ts'
import { CorruptLogError } from '../errors.ts'
import { readText } from '../files/read-text.ts'
import { identifyDirectory } from '../flush/save-log.ts'
import { LEADER_EPOCH_FILE, offsetFileName, SNAPSHOT_SUFFIX } from '../layout.ts'
import { LeaderEpochCache } from '../leader-epoch-cache.ts'
import { isCompacted, isTiered } from '../log-config.ts'
import { activeSegment, logName, type LogServices, type LogState, noteLostEnd } from '../log-state.ts'
import { adoptManifest, NO_MANIFEST } from '../manifest/load-manifest.ts'
import { loadMirrorHistory } from '../mirror/history-file.ts'
import { ProducerStateManager } from '../producers/producer-state-manager.ts'
import { TailCache } from '../read/tail-cache.ts'
import { DAMAGE_ADVICE } from '../scrub/damage.ts'
import { removeSegment } from '../segment/remove-segment.ts'
import { resumeSegment } from '../segment/resume-segment.ts'
import { scanEpochs } from '../segment/scan-segment.ts'
import { Segment } from '../segment/segment.ts'
import { NO_SUSPECTS } from '../unchecked/suspects.ts'
import { checkComplete } from './check-complete.ts'
import { checkEnd } from './check-end.ts'
import { type DirectoryContent, loadSegments } from './load-segments.ts'
import { firstToCheck, recoverSegments } from './recover-log.ts'
import { loadProducersAndAborted } from './recover-transactions.ts'
import { rebuildIndexFiles, reindexWhereMissing } from './reindex.ts'
import type { CheckedLog } from './removed-files.ts'
import { saveRecovered } from './save-recovered.ts'

export interface LoadOptions extends CheckedLog {
  readonly diskSpace: DiskSpace
  readonly isNew: boolean
  /** True if `partition.metadata` is already synced. */
  readonly identified: boolean
  readonly checkpoints: LogState['checkpoints']
  /** Offsets from the checkpoints. Each is undefined if its checkpoint has no entry for the log. */
  readonly recoveryPoint: Offset | undefined
  readonly highWatermark: Offset | undefined
  readonly mustBeComplete: boolean
  /** If true, a cleanly stopped log opens even if its end is damaged. */
  readonly toleratesDamage: boolean
}

const START = Offset(0)
const NOTHING: DirectoryContent = {
  segments: [],
  snapshots: [],
  hasMirrorHistory: false,
  acceptsLoss: false,
  expectedEnd: 0,
  missingBefore: 0,
  ...NO_MANIFEST
}
/** If opening a log takes longer than this, the broker logs an info message. */
const SLOW_MS = 1_000

/**
 * Loads the log in a directory. After a clean shutdown, this reads little more than its last batch headers. After a
 * crash, it checks the batches from the recovery point onward and truncates any torn tail. It then rebuilds the
 * indexes, epochs and producer state. A crash during recovery is harmless.
 */
export async function loadLog(services: LogServices, given: LoadOptions): Promise<LogState> {
  const startedMs = services.clock.monotonicMs()
  const content = given.isNew ? NOTHING : await loadSegments(services, given)
  const options = { ...given, logStartOffset: given.logStartOffset ?? content.manifest?.logStartOffset }
  const { identity, directory, checkpoints } = options
  const place = { identity, directory, checkpoints, identified: options.identified }
  if (content.segments.length > 0) await identifyDirectory(place, services)
  const saved = options.isNew ? [] : await loadEpochs(services, directory)
  const epochs = new LeaderEpochCache(saved)
  const mirrorHistory = content.hasMirrorHistory ? await loadMirrorHistory(services, directory) : undefined
  const compacted = options.compacted || content.hasMirrorHistory
  const segments = await openSegments(services, content, { ...options, compacted, epochs })
  if (saved === undefined) await rebuildEpochs(services, segments, { ...options, epochs })
  const state = await assemble(services, segments, { ...options, ...place, epochs })
  state.mirrorHistory = mirrorHistory
  epochs.truncateFromEnd(state.logEndOffset)
  epochs.truncateFromStart(state.logStartOffset)
  state.epochsChanged = formatEpochCheckpoint(epochs.entries) !== formatEpochCheckpoint(saved ?? [])
  const snapshots = await dropInvalidSnapshots(state, services, content.snapshots)
  state.producers = await loadProducersAndAborted(state, services, snapshots, content)
  const newest = snapshots.at(-1) ?? -1
  if (newest > activeSegment(state).baseOffset) state.markOffset = newest
  const checkedSegments = options.clean
    ? 0
    : state.segments.length - firstToCheck(state.segments, options.recoveryPoint ?? START)
  if (checkedSegments > 1) await saveRecovered(state, services, newest)
  const recoveryPoint = Offset(Math.max(options.recoveryPoint ?? 0, content.expectedEnd))
  checkComplete(services, state, { ...options, recoveryPoint })
  state.missingBefore = content.missingBefore
  if (state.logEndOffset < recoveryPoint) noteLostEnd(state, options)
  await adoptManifest(state, services, { ...content, compacted: options.compacted })
  noteDuration(services, state, { startedMs, ...options })
  return state
}

function noteDuration(
  services: LogServices,
  state: LogState,
  opened: { readonly startedMs: number; readonly clean: boolean; readonly recoveryPoint: Offset | undefined }
): void {
  const ms = Math.round(services.clock.monotonicMs() - opened.startedMs)
  const { clean, recoveryPoint } = opened
  const fields = { log: logName(state), ms, clean, recoveryPoint, logEndOffset: state.logEndOffset }
  if (ms >= SLOW_MS) services.logger.info(fields, 'the log took a while to open')
  else services.logger.debug(fields, 'the log is open')
}

/**
 * Removes producer snapshots that are beyond the log end offset or belong to an earlier log. The removal must be
 * durable before the log grows past their offsets, because the newest snapshot determines the log end offset after a
 * clean shutdown.
 */
async function dropInvalidSnapshots(
  state: LogState,
  services: LogServices,
  snapshots: readonly number[]
): Promise<number[]> {
  const restarted = !state.segments[0]!.nameDurable
  const isValid = (offset: number): boolean => !restarted && offset <= state.logEndOffset
  const invalid = snapshots.filter((offset) => !isValid(offset))
  for (const offset of invalid)
    await services.fileSystem.remove(join(state.directory, offsetFileName(offset, SNAPSHOT_SUFFIX)))
  if (invalid.length > 0) await services.fileSystem.syncDirectory(state.directory)
  return snapshots.filter(isValid)
}

/** Returns undefined if the file is missing or damaged. The epochs are then read from the batches. */
async function loadEpochs(services: LogServices, directory: string): Promise<EpochStart[] | undefined> {
  const text = await readText(services.fileSystem, join(directory, LEADER_EPOCH_FILE))
  // A file that was cut inside its last number would still parse.
  const entries = text?.endsWith('\n') === true ? parseEpochCheckpoint(text) : undefined
  if (text !== undefined && entries === undefined) {
    services.logger.warn({ folder: directory }, 'leader-epoch-checkpoint is damaged; rebuilding it')
  }
  return entries
}

async function openSegments(
  services: LogServices,
  content: DirectoryContent,
  options: LoadOptions & { readonly epochs: LeaderEpochCache }
): Promise<Segment[]> {
  const { segments } = content
  if (segments.length === 0) return []
  for (const [index, segment] of segments.entries()) {
    segment.nextOffset = segments[index + 1]?.baseOffset ?? segment.baseOffset
  }
  const recoveryPoint = options.recoveryPoint ?? START
  const trusted = options.clean ? segments.length : firstToCheck(segments, recoveryPoint)
  const indexed = await reindexWhereMissing(services, segments, { count: trusted, config: options.config })
  return options.clean
    ? resume(services, indexed, content.snapshots, options)
    : recover(services, indexed, { ...options, recoveryPoint, snapshots: content.snapshots })
}

/** After a clean shutdown the newest snapshot is at the end of the log, unless files have been changed since then. */
async function resume(
  services: LogServices,
  segments: readonly Segment[],
  snapshots: readonly number[],
  options: LoadOptions
): Promise<Segment[]> {
  const last = segments.at(-1)!
  const newest = Offset(snapshots.at(-1) ?? -1)
  const end = await checkEnd(services, last, newest)
  if (end === 'damaged' && !options.toleratesDamage) {
    const fault = `${last.path} does not end with a valid record batch at offset ${newest - 1}`
    throw new CorruptLogError(`the log ${logName(options)} is damaged: ${fault}. ${DAMAGE_ADVICE}`)
  }
  const resumed = end === 'changed' ? await rebuildIndexFiles(services, last, options.config) : last
  // A damaged log also keeps the snapshot's offset, so that no offset is assigned twice.
  await resumeSegment(services, resumed, end === 'changed' ? resumed.nextOffset : newest)
  return [...segments.slice(0, -1), resumed]
}

async function recover(
  services: LogServices,
  segments: readonly Segment[],
  options: LoadOptions & {
    readonly epochs: LeaderEpochCache
    readonly recoveryPoint: Offset
    readonly snapshots: readonly number[]
  }
): Promise<Segment[]> {
  return recoverSegments(services, segments, {
    name: logName(options),
    directory: options.directory,
    epochs: options.epochs,
    indexIntervalBytes: options.config['index.interval.bytes'],
    gaps: options.compacted || isCompacted(options.config),
    recoveryPoint: options.recoveryPoint,
    highWatermark: options.highWatermark,
    marks: options.snapshots,
    logStartOffset: options.logStartOffset ?? START
  })
}

async function rebuildEpochs(
  services: LogServices,
  segments: readonly Segment[],
  options: { readonly epochs: LeaderEpochCache }
): Promise<void> {
  for (const segment of segments) await scanEpochs(services, segment, options.epochs)
}

/**
 * Returns the start offset of a tiered log, which may be below its first local segment. If there is no checkpoint, the
 * start offset of the oldest epoch is used.
 */
function tieredStart(options: LoadOptions & { readonly epochs: LeaderEpochCache }, localStartOffset: Offset): Offset {
  return Offset(
    Math.min(options.logStartOffset ?? options.epochs.entries[0]?.startOffset ?? Infinity, localStartOffset)
  )
}

async function assemble(
  services: LogServices,
  segments: Segment[],
  options: LoadOptions & { readonly epochs: LeaderEpochCache }
): Promise<LogState> {
  const { directory } = options
  const localStartOffset = Offset(Math.max(options.logStartOffset ?? 0, segments[0]?.baseOffset ?? 0))
  const logStartOffset = isTiered(options.config) ? tieredStart(options, localStartOffset) : localStartOffset
  let kept = segments
  if (segments.length > 0 && segments.at(-1)!.nextOffset < logStartOffset) {
    const fields = { log: logName(options), logStartOffset, logEndOffset: segments.at(-1)!.nextOffset }
    services.logger.warn(
      fields,
      'the log end offset is below the log start offset; resetting to an empty log at the start offset'
    )
    for (const segment of segments.toReversed()) await removeSegment(services, segment)
    kept = []
  }
  if (kept.length === 0) {
    kept = [new Segment({ directory, baseOffset: logStartOffset, createdMs: TimestampMs(services.clock.wallMs()) })]
  }
  const logEndOffset = kept.at(-1)!.nextOffset
  return {
    identity: options.identity,
    directory,
    identified: options.identified,
    checkpoints: options.checkpoints,
    diskSpace: options.diskSpace,
    config: options.config,
    segments: kept,
    closing: [],
    obsolete: [],
    epochs: options.epochs,
    mirrorHistory: undefined,
    producers: new ProducerStateManager(),
    tail: new TailCache(),
    logStartOffset,
    tierEndOffset: Offset(-1),
    logEndOffset,
    highWatermark: Offset(Math.min(Math.max(options.highWatermark ?? 0, localStartOffset), logEndOffset)),
    flushedOffset: logEndOffset,
    syncedOffset: logEndOffset,
    epochsChanged: false,
    snapshotOffset: -1,
    markOffset: -1,
    markRequested: false,
    readAhead: new SparseMap(),
    fileReadMs: -Infinity,
    fileWriteMs: -Infinity,
    suspects: NO_SUSPECTS,
    checking: undefined,
    isFollowing: false,
    missingBefore: 0,
    purgedBefore: START,
    purges: 0,
    compactedBefore: START,
    purgeLimit: undefined,
    compactionLimit: undefined,
    savedManifest: undefined,
    generation: 0,
    swaps: 0,
    swapping: undefined,
    truncating: false,
    moving: false,
    failure: undefined
  }
}
