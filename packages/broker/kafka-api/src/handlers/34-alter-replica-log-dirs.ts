import { PartitionIndex } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  AlterReplicaLogDirsApi,
  type AlterReplicaLogDirsRequest,
  type AlterReplicaLogDirTopicResultInput
} from '@gregor/protocol/messages/alter-replica-log-dirs'
import { findPartition } from '../metadata/topic-reference.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'metadata' | 'logDirs'>

/**
 * AlterReplicaLogDirs: v1-2
 *
 * Behavior:
 * - Moves this broker's replicas between log dirs without taking them offline (KIP-113). The response is sent once the
 *   moves have started, and DescribeLogDirs shows their progress. Specifying the current log dir cancels a move.
 * - Returns REPLICA_NOT_AVAILABLE if this broker has no replica of the partition yet, but remembers the requested log
 *   dir.
 * - Returns KAFKA_STORAGE_ERROR while any log dir is offline, and INVALID_REPLICA_ASSIGNMENT for a cordoned log dir
 *   (KIP-1066). Unlike in Kafka, a move out of a cordoned log dir can be canceled.
 *
 * Version notes:
 * - v2: flexible
 */
export const alterReplicaLogDirsHandler = serve(AlterReplicaLogDirsApi, (ports: Ports) => ({
  handle: async (request) => ({
    results: await response(request, (topic, partition, path) => {
      const image = ports.metadata.image.topicByName(topic)
      const isKnown = image !== undefined && findPartition(image, partition) !== undefined
      if (!ports.logDirs.paths.includes(path)) return ErrorCode.LOG_DIR_NOT_FOUND
      if (!isKnown) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      return ports.logDirs.moveReplica({ topic, partition: PartitionIndex(partition) }, path)
    })
  }),
  failed: ({ errorCode }, { dirs }) => ({
    results: dirs.flatMap(({ topics }) =>
      topics.map(({ name, partitions }) => ({
        topicName: name,
        partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode }))
      }))
    )
  }),
  errorCodes: ({ results }) => results.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
}))

/** Returns one result per partition. If a partition is listed twice, the last log dir wins. */
async function response(
  { dirs }: AlterReplicaLogDirsRequest,
  move: (topic: string, partition: number, path: string) => number | Promise<number>
): Promise<AlterReplicaLogDirTopicResultInput[]> {
  const wanted = new Map<string, Map<number, string>>()
  for (const { path, topics } of dirs) {
    for (const { name, partitions } of topics) {
      const paths = wanted.get(name) ?? new Map<number, string>()
      for (const partition of partitions) paths.set(partition, path)
      wanted.set(name, paths)
    }
  }
  const results: AlterReplicaLogDirTopicResultInput[] = []
  for (const [topicName, paths] of wanted) {
    const partitions: { partitionIndex: number; errorCode: number }[] = []
    for (const [partitionIndex, path] of paths)
      partitions.push({ partitionIndex, errorCode: await move(topicName, partitionIndex, path) })
    results.push({ topicName, partitions })
  }
  return results
}
