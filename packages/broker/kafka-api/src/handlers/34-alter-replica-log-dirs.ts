import { PartitionIndex } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  AlterReplicaLogDirsApi,
  type AlterReplicaLogDirsRequest,
  type AlterReplicaLogDirTopicResultInput
} from '@gregor/protocol/messages/alter-replica-log-dirs'
import { findPartition } from '../metadata/topic-reference.ts'
import type { LogDirs, MetadataSource } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

interface Ports {
  readonly metadata: MetadataSource
  readonly logDirs: Pick<LogDirs, 'paths' | 'moveReplica'>
}

/**
 * AlterReplicaLogDirs: v1-2
 *
 * Behavior:
 * - Moves replicas of this broker to other log dirs of it, while they are in use (KIP-113). The response leaves when the moves have
 *   begun; DescribeLogDirs shows how far they are. Naming the present log dir ends a move.
 * - REPLICA_NOT_AVAILABLE for a partition that has no replica here yet: the log dir is remembered for it.
 * - KAFKA_STORAGE_ERROR while any log dir is offline, INVALID_REPLICA_ASSIGNMENT for a cordoned one (KIP-1066). Unlike in Kafka, a
 *   move out of a cordoned log dir can be ended.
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

/** One answer a partition. When it is named twice, the last log dir counts. */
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
