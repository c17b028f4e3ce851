import { join } from 'node:path'
import { type FileSystem, Offset, TimestampMs } from '@gregor/base'
import { lastOffsetOf } from '@gregor/protocol'
import { NO_ENTRIES } from '../index/index-file.ts'
import { OFFSET_INDEX_ENTRY_BYTES } from '../index/offset-index.ts'
import { TIME_INDEX_ENTRY_BYTES } from '../index/time-index.ts'
import { TRANSACTION_INDEX_ENTRY_BYTES } from '../index/transaction-index.ts'
import {
  ACCEPT_LOSS_FILE,
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  LOG_SUFFIX,
  MANIFEST_FILE,
  MIRROR_HISTORY_FILE,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  parseOffsetFileName,
  SNAPSHOT_SUFFIX,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX
} from '../layout.ts'
import type { LogServices } from '../log-state.ts'
import { type FoundManifest, loadManifest } from '../manifest/load-manifest.ts'
import type { ListedSegment } from '../manifest/manifest.ts'
import { checkNotMarked } from '../scrub/damage.ts'
import { scanBatches } from '../segment/batch-scan.ts'
import { Segment } from '../segment/segment.ts'
import { type CheckedLog, checkRemovedFiles, type RemovedRecords } from './removed-files.ts'

const LEFT_BEHIND = [DELETED_SUFFIX, CLEANED_SUFFIX, '.tmp']
const INDEX_SUFFIXES = [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]

/** The files in a log's directory. No segment has been read yet. */
export interface DirectoryContent extends FoundManifest, RemovedRecords {
  /** The segments in ascending order, if any. */
  readonly segments: Segment[]
  /** End offsets of the producer snapshots, ascending. */
  readonly snapshots: number[]
  readonly hasMirrorHistory: boolean
  readonly acceptsLoss: boolean
}

/**
 * Lists the files in a log's directory, and checks that none was removed. Then removes orphaned indexes, files left
 * over from interrupted work, and segments that are entirely below the log start offset.
 */
export async function loadSegments(services: LogServices, log: CheckedLog): Promise<DirectoryContent> {
  const { directory } = log
  const found = await services.fileSystem.list(directory)
  await checkNotMarked(services, directory, found)
  const swapped = await finishSwaps(services, directory, found)
  const names = swapped ? await services.fileSystem.list(directory) : found
  const offsetsOf = (suffix: string): number[] =>
    names.map((name) => parseOffsetFileName(name, suffix)).filter((offset) => offset !== undefined)
  const all = offsetsOf(LOG_SUFFIX)
  const bases = all.filter((_, index) => (all[index + 1] ?? Infinity) > (log.logStartOffset ?? 0))
  const kept = new Set(bases)
  const snapshots = offsetsOf(SNAPSHOT_SUFFIX).filter((offset) => kept.has(offset) || offset > (bases.at(-1) ?? -1))
  const known = new Set(
    bases.flatMap((base) => [LOG_SUFFIX, ...INDEX_SUFFIXES].map((suffix) => offsetFileName(base, suffix)))
  )
  for (const offset of snapshots) known.add(offsetFileName(offset, SNAPSHOT_SUFFIX))
  const present = new Set(names)
  const { text, manifest } = await loadManifest(services, directory, present)
  const listed = new Map(manifest?.segments.map((one) => [one.baseOffset, one]))
  const segments = await Promise.all(
    bases
      .map(Offset)
      .map((baseOffset) =>
        statSegment(services, directory, { baseOffset, names: present, listed: listed.get(baseOffset) })
      )
  )
  const removed = await checkRemovedFiles(services, log, { names: present, segments, manifest })
  await removeStrays(
    services,
    directory,
    names.filter((name) => isStray(name) && !known.has(name))
  )
  const [hasMirrorHistory, acceptsLoss] = [present.has(MIRROR_HISTORY_FILE), present.has(ACCEPT_LOSS_FILE)]
  return { segments, snapshots, hasMirrorHistory, acceptsLoss, text, manifest, ...removed }
}

/**
 * Finishes any compaction swaps that were interrupted by a crash. A `.swap` file is always complete. It replaces the
 * segment with the same name and all segments that start within its offset range. Resolves with true if a swap was
 * found.
 */
async function finishSwaps(services: LogServices, directory: string, names: readonly string[]): Promise<boolean> {
  const { fileSystem } = services
  const swaps = names.filter((name) => name.endsWith(LOG_SUFFIX + SWAP_SUFFIX))
  for (const swap of swaps) {
    const name = swap.slice(0, -SWAP_SUFFIX.length)
    const base = parseOffsetFileName(name, LOG_SUFFIX)
    if (base === undefined) continue
    const end = await endOf(services, join(directory, swap), base)
    for (const other of names) {
      const offset = [LOG_SUFFIX, ...INDEX_SUFFIXES]
        .map((suffix) => parseOffsetFileName(other, suffix))
        .find((parsed) => parsed !== undefined)
      if (offset === undefined || offset < base || offset >= end || other === name) continue
      await fileSystem.remove(join(directory, other))
    }
    await fileSystem.syncDirectory(directory)
    await fileSystem.rename(join(directory, swap), join(directory, name))
    await fileSystem.syncDirectory(directory)
    services.logger.info({ segment: join(directory, name) }, 'finished a compaction that was interrupted')
  }
  return swaps.length > 0
}

/** Returns the offset after the last batch. The result is at least `base` + 1, so that the old indexes get removed. */
async function endOf(services: LogServices, path: string, base: number): Promise<number> {
  let end = base + 1
  const file = await services.fileSystem.open(path, 'read')
  try {
    const visit = (buffer: Buffer, at: number): boolean => {
      end = lastOffsetOf(buffer, at) + 1
      return true
    }
    await scanBatches(file, { from: 0, to: await file.size(), visit })
  } finally {
    await file.close()
  }
  return end
}

/** Whether the file belongs to a segment or is left over from interrupted work. */
function isStray(name: string): boolean {
  if (LEFT_BEHIND.some((suffix) => name.endsWith(suffix))) return name !== MANIFEST_FILE
  return [LOG_SUFFIX, SNAPSHOT_SUFFIX, ...INDEX_SUFFIXES].some(
    (suffix) => parseOffsetFileName(name, suffix) !== undefined
  )
}

async function removeStrays(services: LogServices, directory: string, names: readonly string[]): Promise<void> {
  if (names.length === 0) return
  services.logger.info({ folder: directory, files: names.length }, 'removing files that are no longer part of the log')
  for (const name of names) await services.fileSystem.remove(join(directory, name))
  await services.fileSystem.syncDirectory(directory)
}

async function statSegment(
  services: LogServices,
  directory: string,
  {
    baseOffset,
    names,
    listed
  }: { readonly baseOffset: Offset; readonly names: ReadonlySet<string>; readonly listed: ListedSegment | undefined }
): Promise<Segment> {
  // Skip files that are not in the directory listing, because a stat call on a missing file is more expensive.
  const stat = async (suffix: string): ReturnType<FileSystem['stat']> => {
    const name = offsetFileName(baseOffset, suffix)
    return names.has(name) ? services.fileSystem.stat(join(directory, name)) : undefined
  }
  const [log, offsetIndex, timeIndex, transactionIndex] = await Promise.all([
    stat(LOG_SUFFIX),
    stat(OFFSET_INDEX_SUFFIX),
    stat(TIME_INDEX_SUFFIX),
    stat(TRANSACTION_INDEX_SUFFIX)
  ])
  const whole =
    (offsetIndex?.size ?? 0) % OFFSET_INDEX_ENTRY_BYTES === 0 &&
    (timeIndex?.size ?? 0) % TIME_INDEX_ENTRY_BYTES === 0 &&
    (timeIndex?.size ?? 0) >= (listed?.times.count ?? 0) * TIME_INDEX_ENTRY_BYTES
  // An index that has lost entries or ends inside one is damaged. Both indexes are then treated as empty and rebuilt.
  const entriesIn = (index: { readonly size: number } | undefined, bytes: number): number =>
    whole ? (index?.size ?? 0) / bytes : 0
  const segment = new Segment({
    directory,
    baseOffset,
    createdMs: TimestampMs(Math.floor(log?.modifiedMs ?? 0)),
    sizeBytes: log?.size ?? 0,
    offsetEntries: entriesIn(offsetIndex, OFFSET_INDEX_ENTRY_BYTES),
    timeEntries: entriesIn(timeIndex, TIME_INDEX_ENTRY_BYTES),
    transactionEntries: Math.floor((transactionIndex?.size ?? 0) / TRANSACTION_INDEX_ENTRY_BYTES)
  })
  // The transaction index is created for its first entry, so an empty file has lost its content too.
  segment.transactionsLost =
    transactionIndex !== undefined &&
    (transactionIndex.size === 0 || transactionIndex.size % TRANSACTION_INDEX_ENTRY_BYTES > 0)
  segment.transactionsLost ||= segment.transactionIndex.count < (listed?.transactions.count ?? 0)
  segment.nameDurable = true
  segment.listed = listed
  segment.timeIndex.expect(listed?.times ?? NO_ENTRIES)
  segment.transactionIndex.expect(listed?.transactions ?? NO_ENTRIES)
  return segment
}
