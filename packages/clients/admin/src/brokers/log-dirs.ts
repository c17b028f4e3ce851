import { checked, type Connection, type TopicPartition } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import {
  DescribeLogDirsApi,
  type DescribeLogDirsPartition,
  type DescribeLogDirsResult
} from '@gregor/protocol/messages/describe-log-dirs'

export interface LogDir {
  readonly path: string
  readonly offline: boolean
  /** Null if the broker does not report it (before DescribeLogDirs version 4). */
  readonly usableBytes: number | null
  readonly totalBytes: number | null
  /** True if the directory rejects records for lack of space. Kafka does not report this. */
  readonly isShort: boolean
  /** The requested logs that have missing or unreadable records. Kafka does not report these. */
  readonly withMissingRecords: ReadonlySet<string>
  /** The sizes of the requested logs in this directory, keyed by `topic-partition`. */
  readonly logs: ReadonlyMap<string, number>
  /** The bytes copied so far for each log that is moving here from another directory. Keyed by `topic-partition`. */
  readonly futures: ReadonlyMap<string, number>
}

export async function logDirsOf(connection: Connection, partitions: readonly TopicPartition[]): Promise<LogDir[]> {
  const topics = partitions.map(({ topic, partition }) => ({ topic, partitions: [partition] }))
  const { errorCode, results } = await connection.request(DescribeLogDirsApi, { topics, includeProblems: true })
  checked(errorCode, 'the log dirs')
  return results.map((dir) => ({
    path: dir.logDir,
    offline: dir.errorCode !== ErrorCode.NONE,
    usableBytes: dir.usableBytes < 0 ? null : dir.usableBytes,
    totalBytes: dir.totalBytes < 0 ? null : dir.totalBytes,
    isShort: dir.isShort,
    withMissingRecords: new Set(sizesOf(dir, (log) => log.hasMissingRecords).keys()),
    logs: sizesOf(dir, (log) => !log.isFutureKey),
    futures: sizesOf(dir, (log) => log.isFutureKey)
  }))
}

function sizesOf(
  { topics }: DescribeLogDirsResult,
  isWanted: (log: DescribeLogDirsPartition) => boolean
): Map<string, number> {
  const sizes = topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(isWanted)
      .map(({ partitionIndex, partitionSize }) => [`${name}-${partitionIndex}`, partitionSize] as const)
  )
  return new Map(sizes)
}
