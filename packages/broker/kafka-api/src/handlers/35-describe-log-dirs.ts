import { ErrorCode } from '@gregor/protocol'
import {
  DescribeLogDirsApi,
  type DescribeLogDirsPartitionInput,
  type DescribeLogDirsRequest,
  type DescribeLogDirsResultInput
} from '@gregor/protocol/messages/describe-log-dirs'
import type { LogDirDescription } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import { brokerConnection } from '../requests/request-context.ts'

/** Used when the operating system does not report a size. */
const UNKNOWN_BYTES = -1

/** The first version with a top-level error. */
const ERROR_VERSION = 3

/**
 * DescribeLogDirs: v1-5
 *
 * Behavior:
 * - Lists this broker's log dirs and their partitions (KIP-113). The request may select topics. A partition that this
 *   broker does not host is omitted, without an error.
 * - An offline log dir is listed with KAFKA_STORAGE_ERROR and no partitions.
 * - A replica that is moving to another log dir is listed in both. In the destination it is listed as a future replica,
 *   along with the number of offsets that remain to be copied.
 * - If the request comes from another broker, the response also includes the number of bytes used on each disk, which
 *   the balancer needs.
 * - On request, it also marks the log dirs that are too full to accept records, and the logs with missing records.
 *
 * Version notes:
 * - v2: flexible; v3: top-level error
 * - v4: total and free bytes of the disk (KIP-827)
 * - v5: whether the log dir is cordoned (KIP-1066)
 */
export const describeLogDirsHandler = serve(DescribeLogDirsApi, (ports: PortsOf<'logDirs'>) => ({
  handle: async (request, { connection }) => {
    const wanted = filterOf(request)
    const dirs = await ports.logDirs.describeDirs()
    return {
      errorCode: ErrorCode.NONE,
      results: dirs.map((dir) => ({
        ...describe(dir, wanted, request.includeProblems),
        usedBytes: connection === brokerConnection ? knownBytes(dir.usedBytes) : UNKNOWN_BYTES
      }))
    }
  },
  failed: ({ errorCode }, _request, { apiVersion }) => {
    // In versions without a top-level error, clients interpret an empty list as an authorization failure.
    const isReported = apiVersion >= ERROR_VERSION || errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED
    return { errorCode, results: isReported ? [] : [{ errorCode, logDir: '', topics: [] }] }
  },
  errorCodes: ({ errorCode, results }) => [errorCode, ...results.map((result) => result.errorCode)]
}))

const knownBytes = (bytes: number | undefined): number =>
  bytes !== undefined && Number.isSafeInteger(bytes) ? bytes : UNKNOWN_BYTES

type Filter = (topic: string, partition: number) => boolean

/** Null means all topics, and an empty list means none. */
function filterOf({ topics }: DescribeLogDirsRequest): Filter {
  if (topics === null) return () => true
  const wanted = new Set(topics.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`)))
  return (topic, partition) => wanted.has(`${topic}-${partition}`)
}

function describe(dir: LogDirDescription, wanted: Filter, includeProblems: boolean): DescribeLogDirsResultInput {
  const { path, failure, freeBytes, totalBytes, logs, futures, isCordoned } = dir
  if (failure !== undefined) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir: path, topics: [], isCordoned }
  const topics = new Map<string, DescribeLogDirsPartitionInput[]>()
  const add = (
    { topic, partition }: LogDirDescription['logs'][number]['identity'],
    replica: Omit<DescribeLogDirsPartitionInput, 'partitionIndex'>
  ): void => {
    if (!wanted(topic, partition)) return
    const partitions = topics.get(topic) ?? []
    partitions.push({ partitionIndex: partition, ...replica })
    topics.set(topic, partitions)
  }
  for (const { identity, sizeBytes, highWatermark, logEndOffset, hasMissingRecords } of logs) {
    const offsetLag = Math.max(highWatermark - logEndOffset, 0)
    add(identity, {
      partitionSize: sizeBytes,
      offsetLag,
      isFutureKey: false,
      hasMissingRecords: includeProblems && hasMissingRecords
    })
  }
  for (const { identity, sizeBytes, offsetLag } of futures)
    add(identity, { partitionSize: sizeBytes, offsetLag, isFutureKey: true })
  return {
    errorCode: ErrorCode.NONE,
    logDir: path,
    topics: Array.from(topics, ([name, partitions]) => ({ name, partitions })),
    totalBytes: knownBytes(totalBytes),
    usableBytes: knownBytes(freeBytes),
    isCordoned,
    isShort: includeProblems && dir.isShort
  }
}
