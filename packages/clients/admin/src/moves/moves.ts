import { type Cluster, partitionText, type TopicPartition } from '@gregor/client'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { ListPartitionReassignmentsApi } from '@gregor/protocol/messages/list-partition-reassignments'
import type { MetadataResponse } from '@gregor/protocol/messages/metadata'

/** A partition that moves to other brokers (KIP-455). Until it has moved, its replicas are those of before and after. */
export interface Move extends TopicPartition {
  readonly replicas: readonly number[]
  /** Brokers that copy its records, and then keep them. */
  readonly adding: readonly number[]
  readonly removing: readonly number[]
}

/** The partitions that move now, by `partitionText`. None when the user may not know, or the brokers do not. */
export async function movesOf(cluster: Cluster): Promise<ReadonlyMap<string, Move>> {
  const connection = await cluster.any()
  if (!connection.served.has(ApiKey.ListPartitionReassignments)) return new Map()
  const { errorCode, topics } = await connection.request(ListPartitionReassignmentsApi, { topics: null })
  if (errorCode !== ErrorCode.NONE) return new Map()
  const moves = topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
      topic,
      partition: partitionIndex,
      replicas,
      adding: addingReplicas,
      removing: removingReplicas
    }))
  )
  return new Map(moves.map((move) => [partitionText(move), move]))
}

/** How many replicas a partition is expected to have in sync. While it moves, this is the smaller number of before and after. */
export function requiredReplicas(replicas: readonly number[], move: Move | undefined): number {
  const present = (brokers: readonly number[] = []): number => brokers.filter((id) => replicas.includes(id)).length
  return replicas.length - Math.max(present(move?.adding), present(move?.removing))
}

/** The metadata of all topics, and the partitions that move. */
export async function metadataWithMoves(cluster: Cluster): Promise<{
  readonly topics: MetadataResponse['topics']
  readonly moves: ReadonlyMap<string, Move>
}> {
  // Moves may begin and end meanwhile: their partitions would seem to lack replicas.
  const before = await movesOf(cluster)
  const { topics } = await cluster.metadata(null)
  return { topics, moves: new Map([...before, ...(await movesOf(cluster))]) }
}
