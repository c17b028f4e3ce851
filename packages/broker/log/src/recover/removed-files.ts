import { join } from 'node:path'
import type { Offset } from '@gregor/base'
import { baseOffsetOf, lastOffsetOf } from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import {
  ACCEPT_LOSS_FILE,
  LOG_SUFFIX,
  MIRROR_HISTORY_FILE,
  offsetFileName,
  parseOffsetFileName,
  TIME_INDEX_SUFFIX
} from '../layout.ts'
import { isCompacted, isTiered, type LogConfig } from '../log-config.ts'
import { logName, type LogServices } from '../log-state.ts'
import type { Manifest } from '../manifest/manifest.ts'
import { DAMAGE_ADVICE } from '../scrub/damage.ts'
import { HEADER_SCAN } from '../segment/batch-scan.ts'
import { scanSegment } from '../segment/scan-segment.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogIdentity } from '../types.ts'
import { findEnd } from './check-end.ts'

export interface CheckedLog {
  readonly identity: LogIdentity
  readonly directory: string
  readonly config: LogConfig
  /** From the checkpoint. Undefined if the checkpoint has no entry for the log. */
  readonly logStartOffset: Offset | undefined
  readonly clean: boolean
  /** True if compaction has changed the log, so offsets may be missing. */
  readonly compacted: boolean
  readonly hasOtherReplicas: boolean
}

interface FoundFiles {
  readonly names: ReadonlySet<string>
  readonly segments: readonly Segment[]
  readonly manifest: Manifest | undefined
}

/** A loss that copying the end of the leader's log would not repair. */
interface Hole {
  readonly what: string
  /** The offset at which the remaining records continue. */
  readonly endOffset: number
}

export interface RemovedRecords {
  /** The offset that the log must reach, or 0 if its newest segments are complete. */
  readonly expectedEnd: number
  /** The value for `LogState.missingBefore`. */
  readonly missingBefore: number
}

/** Rejects with a CorruptLogError if records are missing at the start or in the middle of a log. Changes no file. */
export async function checkRemovedFiles(
  services: LogServices,
  log: CheckedLog,
  found: FoundFiles
): Promise<RemovedRecords> {
  const { manifest, names } = found
  const directory = services.onDisk(log.directory)
  const { hole, expectedEnd = 0 } =
    manifest === undefined
      ? { hole: await inferHole(services, log, found) }
      : compare({ ...log, directory }, manifest, found)
  if (hole === undefined) return { expectedEnd, missingBefore: 0 }
  // An inferred hole may have a harmless cause. That is a reason to copy a log again, but not to stop its only replica.
  if (!names.has(ACCEPT_LOSS_FILE) && (manifest !== undefined || log.hasOtherReplicas)) {
    const accept = join(directory, ACCEPT_LOSS_FILE)
    throw new CorruptLogError(
      `the log ${logName(log)} is damaged: ${hole.what}. ${DAMAGE_ADVICE} To continue with the remaining records, create the file ${accept} and restart the broker.`
    )
  }
  services.logger.error(
    { log: logName(log), reason: hole.what },
    'files of a log were removed. The log continues without their records and abort markers, so read_committed consumers may receive aborted records from before the gap. See docs/runbooks/records-missing.md'
  )
  // A loss before the first segment is reported for as long as that segment exists.
  return { expectedEnd, missingBefore: Math.max(hole.endOffset, (found.segments[0]?.baseOffset ?? 0) + 1) }
}

function compare(
  { directory, logStartOffset }: CheckedLog,
  manifest: Manifest,
  { segments, names }: FoundFiles
): { readonly hole: Hole | undefined; readonly expectedEnd?: number } {
  const sizes = new Map(segments.map(({ baseOffset, sizeBytes }) => [baseOffset, sizeBytes]))
  const lost = manifest.segments.filter(
    ({ baseOffset, nextOffset, sizeBytes }) =>
      nextOffset > (logStartOffset ?? 0) && (sizes.get(baseOffset) ?? 0) < sizeBytes
  )
  const lastBase = segments.at(-1)?.baseOffset ?? -1
  const inside = lost.filter(({ baseOffset }) => baseOffset < lastBase)
  const expectedEnd = lost.length > inside.length ? lost.at(-1)!.nextOffset : 0
  const [first] = inside
  if (first !== undefined) {
    const path = join(directory, offsetFileName(first.baseOffset, LOG_SUFFIX))
    const size = sizes.get(first.baseOffset)
    const fault = size === undefined ? 'is missing' : `has ${size} of its ${first.sizeBytes} bytes`
    const others = inside.length > 1 ? `, and ${inside.length - 1} more segments are missing or too short` : ''
    return { hole: { what: `${path} ${fault}${others}`, endOffset: inside.at(-1)!.nextOffset }, expectedEnd }
  }
  if (!manifest.hasMirrorHistory || names.has(MIRROR_HISTORY_FILE)) return { hole: undefined, expectedEnd }
  return { hole: { what: `${join(directory, MIRROR_HISTORY_FILE)} is missing`, endOffset: -1 }, expectedEnd }
}

/** Looks for the traces of removed segments in a log that has no manifest. */
async function inferHole(services: LogServices, log: CheckedLog, found: FoundFiles): Promise<Hole | undefined> {
  const { segments, names } = found
  const { logStartOffset = Infinity, config } = log
  const [first, last] = [segments[0], segments.at(-1)]
  if (first === undefined || last === undefined) return undefined
  if (first.baseOffset > logStartOffset && !isTiered(config)) return holeBetween(logStartOffset, first.baseOffset)
  // Only a crash can leave an index behind when the broker removes a segment.
  for (const name of log.clean ? names : []) {
    const base = parseOffsetFileName(name, TIME_INDEX_SUFFIX) ?? -1
    if (base <= first.baseOffset || base >= last.baseOffset || names.has(offsetFileName(base, LOG_SUFFIX))) continue
    return holeBetween(base, segments.find(({ baseOffset }) => baseOffset > base)!.baseOffset)
  }
  if (log.compacted || isCompacted(config) || names.has(MIRROR_HISTORY_FILE)) return undefined
  for (const [index, segment] of segments.slice(0, -1).entries()) {
    const next = segments[index + 1]!.baseOffset
    const end = await findEnd(services, segment).catch(unlessDamaged(next))
    // Kafka may have compacted the log. The segment before the gap then has gaps too.
    if (end < next && segment.sizeBytes > 0 && (await isDense(services, segment))) return holeBetween(end, next)
  }
  return undefined
}

const holeBetween = (from: number, endOffset: number): Hole => ({
  what: `no segment has the offsets from ${from} to ${endOffset - 1}`,
  endOffset
})

/** Recovery and the scrubber decide what an invalid batch means. */
const unlessDamaged =
  (fallback: number) =>
  (error: unknown): number => {
    if (error instanceof CorruptLogError) return fallback
    throw error
  }

async function isDense(services: LogServices, segment: Segment): Promise<boolean> {
  let next: number = segment.baseOffset
  let hasGap = false
  const visit = (buffer: Buffer, at: number): void => {
    hasGap ||= baseOffsetOf(buffer, at) !== next
    next = lastOffsetOf(buffer, at) + 1
  }
  await scanSegment(services, segment, { from: 0, visit, ...HEADER_SCAN })
  return !hasGap
}
