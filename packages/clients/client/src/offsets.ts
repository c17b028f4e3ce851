import { ErrorCode } from '@gregor/protocol'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { atLeaders } from './at-leaders.ts'
import { checked } from './checked.ts'
import type { Cluster } from './cluster.ts'
import type { Connection } from './connection.ts'
import type { FetchPosition } from './fetch.ts'
import { byLeader, leadersOf, noLeader } from './leaders.ts'
import { type TopicPartition, byTopic, partitionText } from './partitions.ts'

/** Timestamps that stand for a position in the log (ListOffsets). */
export const logPlace = { latest: -1, earliest: -2, earliestLocal: -4, earliestPendingUpload: -6 } as const

/** The replica id of a consumer. */
const CONSUMER_REPLICA_ID = -1

export interface Isolation {
  readonly readCommitted?: boolean
}

export interface OffsetAnswer {
  /** -1: no record has this timestamp or a later one. */
  readonly offset: number
  readonly errorCode: number
}

/**
 * The offsets for a timestamp (milliseconds since 1970) or a `logPlace` in each partition, by `partitionText`. Leaves out
 * partitions without a leader, and has the error where a leader refuses. With `readCommitted` the end is the last stable
 * offset.
 */
export async function listOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
  { readCommitted = false }: { readonly readCommitted?: boolean } = {}
): Promise<ReadonlyMap<string, OffsetAnswer>> {
  const answers = new Map<string, OffsetAnswer>()
  if (partitions.length === 0) return answers
  const groups = byLeader(partitions, await leadersOf(cluster, partitions))
  await Promise.all(
    Array.from(groups, async ([leader, items]) => {
      const found = await listOffsetsAt(await cluster.broker(leader), items, { timestamp, readCommitted })
      for (const [name, answer] of found) answers.set(name, answer)
    })
  )
  return answers
}

/**
 * The partitions, by `partitionText`, whose leader cannot use its log. The metadata does not show these: a broker stays the leader
 * if no other replica may replace it. Leaders that cannot be reached are left out.
 */
export async function failedLeaderLogs(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<Set<string>> {
  const failed = new Set<string>()
  await atLeaders(cluster, partitions, async (leader, led) => {
    for (const [name, { errorCode }] of await listOffsetsAt(leader, led, { timestamp: logPlace.latest }))
      if (errorCode === ErrorCode.KAFKA_STORAGE_ERROR) failed.add(name)
  })
  return failed
}

async function listOffsetsAt(
  leader: Connection,
  partitions: readonly TopicPartition[],
  { timestamp, readCommitted = false }: { readonly timestamp: number; readonly readCommitted?: boolean }
): Promise<[string, OffsetAnswer][]> {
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
    all.map(({ partitionIndex, offset, errorCode }): [string, OffsetAnswer] => [
      partitionText({ topic: name, partition: partitionIndex }),
      { offset: errorCode === ErrorCode.NONE ? offset : -1, errorCode }
    ])
  )
}

/** The offset in each partition for a timestamp or a `logPlace`. */
export async function offsetsAt(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  timestamp: number,
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  if (timestamp < 0) return requireOffsets(partitions, await listOffsets(cluster, partitions, timestamp, isolation))
  const ends = await endOffsets(cluster, partitions, isolation)
  const offsets = requireOffsets(partitions, await listOffsets(cluster, partitions, timestamp))
  // No record has this timestamp or a later one: start at the end.
  return offsets.map((position, index) => (position.offset < 0 ? ends[index]! : position))
}

/** The current end of each partition; for read_committed the last stable offset. */
export async function endOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  return requireOffsets(partitions, await listOffsets(cluster, partitions, logPlace.latest, isolation))
}

/** The offsets in the order of the partitions; throws a KafkaError for a partition without one. */
export function requireOffsets(
  partitions: readonly TopicPartition[],
  answers: ReadonlyMap<string, { readonly offset: number; readonly errorCode: number }>
): FetchPosition[] {
  return partitions.map(({ topic, partition }) => {
    const name = partitionText({ topic, partition })
    const answer = answers.get(name)
    if (answer === undefined) throw noLeader({ topic, partition })
    checked(answer.errorCode, name)
    return { topic, partition, offset: answer.offset }
  })
}
