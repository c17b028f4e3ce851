import {
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  parseOffsetFileName,
  PARTITION_METADATA_FILE,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX
} from '@gregor/log'
import type { KafkaImage } from '../kafka/kafka-image.ts'
import type { FoundDir, FoundLog } from './found.ts'

export interface PlannedFile {
  readonly name: string
  readonly bytes: number
  readonly how: 'link' | 'copy'
}

export interface LogPlan {
  readonly log: FoundLog
  readonly files: readonly PlannedFile[]
  /** The last segment, if it is a hard link to Kafka's file. In that case, Gregor appends to a new, empty segment. */
  readonly borrowed: PlannedFile | undefined
}

export interface DirPlan {
  readonly path: string
  readonly target: string
  readonly canLink: boolean
  readonly logs: readonly LogPlan[]
}

/** A node's active segments are copied, smallest first, until their total size reaches this limit. */
const COPIED_BYTES_MAX = 256 * 1024 * 1024
const indexSuffixes = [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX, TRANSACTION_INDEX_SUFFIX]

/**
 * Decides whether to link, copy or skip each file. Gregor copies a linked file before modifying it, but Kafka modifies
 * files in place. For that reason, a file is linked only if Kafka would not change it after a rollback.
 */
export function planFiles(
  image: KafkaImage,
  dirs: readonly (FoundDir & Pick<DirPlan, 'target' | 'canLink'>)[]
): DirPlan[] {
  const settledOffset = ({ topicId, partition, highWatermark, recoveryPoint, endOffset }: FoundLog): number => {
    // Kafka may truncate a follower's log to the high watermark. If Kafka was killed, it also rebuilds the indexes from
    // the recovery point onward.
    const isAlone = image.topics.get(topicId!)?.partitions[partition]?.replicas.length === 1
    return Math.min(isAlone ? Infinity : highWatermark, endOffset ?? recoveryPoint)
  }
  const written = dirs.map((dir) => ({ ...dir, logs: dir.logs.filter(({ topicId }) => topicId !== undefined) }))
  const complete = written.flatMap(({ logs, canLink }) =>
    logs.filter((log) => canLink && settledOffset(log) === log.endOffset)
  )
  const borrowing = tooLargeToCopy(complete)
  return written.map(({ path, target, canLink, logs }) => ({
    path,
    target,
    canLink,
    logs: logs.map((log) => planLog(log, { linksUpTo: canLink ? settledOffset(log) : -1, borrows: borrowing.has(log) }))
  }))
}

function tooLargeToCopy(logs: readonly FoundLog[]): Set<FoundLog> {
  const sized = logs.map((log) => {
    const last = offsetsOf(log, LOG_SUFFIX).at(-1) ?? 0
    return { log, bytes: log.files.get(offsetFileName(last, LOG_SUFFIX)) ?? 0 }
  })
  let sum = 0
  const beyond = sized
    .toSorted((left, right) => left.bytes - right.bytes)
    .filter(({ bytes }) => (sum += bytes) > COPIED_BYTES_MAX)
  return new Set(beyond.map(({ log }) => log))
}

function planLog(
  log: FoundLog,
  { linksUpTo, borrows }: { readonly linksUpTo: number; readonly borrows: boolean }
): LogPlan {
  const file = (name: string, how: PlannedFile['how']): PlannedFile[] => {
    const bytes = log.files.get(name)
    return bytes === undefined || (bytes === 0 && !name.endsWith(LOG_SUFFIX)) ? [] : [{ name, bytes, how }]
  }
  const bases = offsetsOf(log, LOG_SUFFIX)
  const segments = bases.flatMap((base, index) => {
    const next = bases[index + 1] ?? Infinity
    const how = next <= linksUpTo ? 'link' : 'copy'
    // If Kafka was killed, these indexes end with megabytes of zeros. Gregor rebuilds them during segment recovery.
    const hasIndexes = log.endOffset !== undefined || next <= log.recoveryPoint
    return [
      ...file(offsetFileName(base, LOG_SUFFIX), next === Infinity && borrows ? 'link' : how),
      ...(hasIndexes ? indexSuffixes.flatMap((suffix) => file(offsetFileName(base, suffix), how)) : [])
    ]
  })
  // Gregor would treat a producer snapshot inside the last segment as one of its own recovery marks.
  const snapshots = offsetsOf(log, SNAPSHOT_SUFFIX)
    .filter(
      (offset) => offset === log.endOffset || (bases.includes(offset) && offset <= (log.endOffset ?? log.recoveryPoint))
    )
    .flatMap((offset) =>
      file(offsetFileName(offset, SNAPSHOT_SUFFIX), offset < Math.min(linksUpTo, bases.at(-1) ?? 0) ? 'link' : 'copy')
    )
  const small = [PARTITION_METADATA_FILE, LEADER_EPOCH_FILE].flatMap((name) => file(name, 'copy'))
  const borrowed = borrows ? segments.findLast(({ name }) => name.endsWith(LOG_SUFFIX)) : undefined
  return { log, files: [...segments, ...snapshots, ...small], borrowed }
}

/** Returns the offsets from the file names that end with `suffix`, in ascending order. */
export function offsetsOf({ files }: Pick<FoundLog, 'files'>, suffix: string): number[] {
  return [...files.keys()].flatMap((name) => parseOffsetFileName(name, suffix) ?? [])
}

export function totalOf({ logs }: DirPlan, how: PlannedFile['how']) {
  const files = logs.flatMap((log) => log.files).filter((file) => file.how === how)
  return { files: files.length, bytes: files.reduce((sum, { bytes }) => sum + bytes, 0) }
}
