import { LeaderEpoch } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  OffsetForLeaderEpochApi,
  type EpochEndOffsetInput,
  type OffsetForLeaderPartition
} from '@gregor/protocol/messages/offset-for-leader-epoch'
import type { TopicImage } from '@gregor/metadata'
import type { Replicas } from '@gregor/replication'
import { serve } from '../requests/api-registry.ts'
import { findPartition } from '../metadata/topic-reference.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * OffsetForLeaderEpoch: v2-4
 *
 * Behavior:
 * - Lets a consumer detect log truncation (KIP-320). Returns the end offset of the largest epoch at or below the
 *   requested one.
 * - For an epoch older than all known ones, returns the start offset of the oldest known epoch. For a future epoch,
 *   returns -1.
 *
 * Version notes:
 * - v3: replica id, ignored; v4: flexible
 */
export const offsetForLeaderEpochHandler = serve(
  OffsetForLeaderEpochApi,
  (ports: PortsOf<'metadata' | 'replicas'>) => ({
    handle: ({ topics }) => ({
      topics: topics.map(({ topic, partitions }) => {
        const image = ports.metadata.image.topicByName(topic)
        return { topic, partitions: partitions.map((partition) => epochEnd(ports.replicas, image, partition)) }
      })
    }),
    failed: ({ errorCode }, { topics }) => ({
      topics: topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map(({ partition }) => ({ partition, errorCode }))
      }))
    }),
    errorCodes: ({ topics }) => topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
  })
)

function epochEnd(
  replicas: Replicas,
  topic: TopicImage | undefined,
  { partition, leaderEpoch, currentLeaderEpoch }: OffsetForLeaderPartition
): EpochEndOffsetInput {
  const index = topic && findPartition(topic, partition)
  if (topic === undefined || index === undefined) return { partition, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
  const end = replicas.endOffsetForEpoch(topic.id, index, {
    leaderEpoch: LeaderEpoch(leaderEpoch),
    currentLeaderEpoch: LeaderEpoch(currentLeaderEpoch)
  })
  return { partition, errorCode: end.errorCode, leaderEpoch: end.leaderEpoch, endOffset: end.endOffset }
}
