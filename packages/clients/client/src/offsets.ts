import { ErrorCode } from '@gregor/protocol'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { atLeaders } from './at-leaders.ts'
import { checked } from './checked.ts'
import type { Cluster } from './cluster.ts'
import type { Connection } from './connection.ts'
import { byLeader, leadersOf, noLeader } from './leaders.ts'
import { byTopic, type FetchPosition, partitionText, type TopicPartition } from './partitions.ts'

/** The special timestamps of ListOffsets. */
export const logPlace = { latest: -1, earliest: -2, earliestLocal: -4, earliestPendingUpload: -6 } as const

const CONSUMER_REPLICA_ID = -1

export interface Isolation {
  readonly readCommitted?: boolean
}

export interface OffsetResponse {
  /** -1 if no record has this timestamp or a later one. */
  readonly offset: number
  /** The timestamp of the record at that offset, or -1 if the lookup was not by time. */
  readonly timestamp: number
  readonly errorCode: number
}

/**
 * Looks up offsets by timestamp or `logPlace`. The result is keyed by `partitionText` and omits leaderless partitions.
 * Partition errors are returned, not thrown. With `readCommitted`, "latest" means the last stable offset.
 */
export async function listOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
  { readCommitted = false }: Isolation = {}
): Promise<ReadonlyMap<string, OffsetResponse>> {
  const responses = new Map<string, OffsetResponse>()
  if (partitions.length === 0) return responses
  const groups = byLeader(partitions, await leadersOf(cluster, partitions))
  await Promise.all(
    Array.from(groups, async ([leader, items]) => {
      const found = await listOffsetsAt(await cluster.broker(leader), items, { timestamp, readCommitted })
      for (const [name, response] of found) responses.set(name, response)
    })
  )
  return responses
}

/**
 * Returns the partitions whose leader has a storage error, formatted with `partitionText`. The metadata does not reveal
 * such errors, because a broker remains the leader if no other replica is eligible. Unreachable leaders are skipped.
 */
export async function failedLeaderLogs(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<Set<string>> {
  const failed = new Set<string>()
  await atLeaders(cluster, partitions, async (leader, led) => {
    for (const [name, { errorCode }] of await listOffsetsAt(leader, led, { timestamp: logPlace.latest }))
      if (errorCode === ErrorCode.KAFKA_STORAGE_ERROR) failed.add(name)
  })
  return failed
}

export async function listOffsetsAt(
  leader: Connection,
  partitions: readonly TopicPartition[],
  { timestamp, readCommitted = false }: { readonly timestamp: number; readonly readCommitted?: boolean }
): Promise<[string, OffsetResponse][]> {
  const { topics } = await leader.request(ListOffsetsApi, {
    replicaId: CONSUMER_REPLICA_ID,
    isolationLevel: readCommitted ? 1 : 0,
    timeoutMs: 5000,
    topics: byTopic(partitions).map(({ name, items }) => ({
      name,
      partitions: items.map(({ partition }) => ({ partitionIndex: partition, timestamp }))
    }))
  })
  return topics.flatMap(({ name, partitions: all }) =>
    all.map(({ partitionIndex, offset, timestamp: found, errorCode }): [string, OffsetResponse] => [
      partitionText({ topic: name, partition: partitionIndex }),
      { offset: errorCode === ErrorCode.NONE ? offset : -1, timestamp: found, errorCode }
    ])
  )
}

/** Returns, for each partition, the offset that corresponds to a timestamp or to a `logPlace`. */
export async function offsetsAt(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  if (timestamp < 0) return requireOffsets(partitions, await listOffsets(cluster, partitions, timestamp, isolation))
  const ends = await endOffsets(cluster, partitions, isolation)
  const offsets = requireOffsets(partitions, await listOffsets(cluster, partitions, timestamp))
  // If no record has this timestamp or a later one, use the end offset.
  return offsets.map((position, index) => (position.offset < 0 ? ends[index]! : position))
}

/** Returns the end offset of each partition, or the last stable offset with `readCommitted`. */
export function endOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  return offsetsAt(cluster, partitions, logPlace.latest, isolation)
}

/** Returns the offsets in the order of `partitions`. Throws a KafkaError if a partition has an error or no leader. */
export function requireOffsets(
  partitions: readonly TopicPartition[],
  responses: ReadonlyMap<string, OffsetResponse>
): FetchPosition[] {
  return partitions.map(({ topic, partition }) => {
    const name = partitionText({ topic, partition })
    const response = responses.get(name)
    if (response === undefined) throw noLeader({ topic, partition })
    checked(response.errorCode, name)
    return { topic, partition, offset: response.offset }
  })
}
