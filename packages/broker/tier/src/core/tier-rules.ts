import { Offset, TimestampMs } from '@gregor/base'
import { countDeletable, type LocalSegment, localRetention, type LogConfig } from '@gregor/log'
import type { UploadHold } from '../reports.ts'
import type { Link } from './chain.ts'

/**
 * The longest time that an upload can still take to reach the bucket, measured from when the upload appears to have
 * failed or from when the partition's leader changes.
 */
export const LATE_UPLOAD_MS = 15 * 60_000

/** A log that is stored partly on local disk and partly in the bucket. */
export interface TwoTiers {
  readonly config: LogConfig
  /** The objects that cover the offsets from the log start offset to `tierEndOffset` without gaps. */
  readonly chain: readonly Link[]
  readonly tierEndOffset: number
  readonly segments: readonly LocalSegment[]
  readonly nowMs: number
}

/** Estimates the size by assuming that all records are equally large. */
const bytesOfPart = (
  bytes: number,
  whole: { baseOffset: number; endOffset: number },
  from: number,
  to: number
): number => Math.round((bytes * (to - from)) / Math.max(1, whole.endOffset - whole.baseOffset))

/** Returns the segments that are not fully uploaded, and the number of bytes that remain to be uploaded. */
export function onlyLocal({ segments, tierEndOffset }: Pick<TwoTiers, 'segments' | 'tierEndOffset'>): LocalSegment[] {
  return segments
    .filter(({ endOffset }) => endOffset > tierEndOffset)
    .map((segment) => {
      const from = Math.max(segment.baseOffset, tierEndOffset)
      return { ...segment, sizeBytes: bytesOfPart(segment.sizeBytes, segment, from, segment.endOffset) }
    })
}

/** Returns the log start offset after retention. A record that is in both tiers counts only once (kafka#22661). */
export function retainedFrom(
  log: TwoTiers,
  bounds: { readonly logStartOffset: Offset; readonly highWatermark: Offset }
): Offset {
  const cold = log.chain.map(({ object, fromOffset, endOffset }, index) => ({
    sizeBytes: bytesOfPart(object.recordBytes, object, index === 0 ? object.baseOffset : fromOffset, endOffset),
    endOffset: Offset(endOffset),
    largestTimestampMs: TimestampMs(object.maxTimestampMs)
  }))
  const ages = [...cold, ...onlyLocal(log).map((segment) => ({ ...segment, largestTimestampMs: timeOf(segment) }))]
  const count = countDeletable(ages, { ...bounds, config: log.config, nowMs: TimestampMs(log.nowMs) })
  return Offset(Math.max(bounds.logStartOffset, ages[count - 1]?.endOffset ?? 0))
}

const timeOf = ({ maxTimestampMs, createdMs }: LocalSegment): TimestampMs =>
  maxTimestampMs >= 0 ? maxTimestampMs : createdMs

/** Returns the next segment to upload. It must contain only committed records and no open transactions. */
export function nextUpload(log: TwoTiers, lastStableOffset: number): LocalSegment | undefined {
  const isDue = uploadHold(log, lastStableOffset) === 'due'
  return isDue ? log.segments.find(({ endOffset }) => endOffset > log.tierEndOffset) : undefined
}

/** Returns undefined if all closed segments have been uploaded. */
export function uploadHold(log: Omit<TwoTiers, 'chain'>, lastStableOffset: number): UploadHold | undefined {
  const { config, segments, tierEndOffset, nowMs } = log
  const at = segments.findIndex(({ endOffset }) => endOffset > tierEndOffset)
  const segment = segments[at]
  if (segment?.isClosed !== true) return undefined
  if (config['remote.log.copy.disable']) return 'copy-disabled'
  const lagOf = (unit: 'ms' | 'bytes'): number => {
    const own = config[`remote.copy.lag.${unit}`]
    const lag = own >= 0 ? own : localRetention(config)[`retention.${unit}`]
    return lag >= 0 ? lag : Infinity
  }
  // A record with a future timestamp must not block the upload of its segment (KAFKA-20609).
  const ageMs = Math.max(0, nowMs - (timeOf(segment) > nowMs ? segment.createdMs : timeOf(segment)))
  const newerBytes = segments.slice(at + 1).reduce((bytes, { sizeBytes }) => bytes + sizeBytes, 0)
  if (ageMs < lagOf('ms') && newerBytes < lagOf('bytes')) return 'copy-lag'
  return segment.endOffset > lastStableOffset ? 'uncommitted' : 'due'
}
