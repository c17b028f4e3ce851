import { groupBy } from '@gregor/base'
import {
  type Cluster,
  type Isolation,
  listOffsetsAt,
  logPlace,
  type OffsetResponse,
  partitionText,
  type TopicPartition,
  unlessFailed
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { logSizes } from '../moves/log-sizes.ts'
import * as s from '../schema.ts'

export const extentFields = {
  startOffset: s.nullable(s.integer('The first available offset. Null if the leader does not report it.')),
  endOffset: s.nullable(s.integer('The high watermark. Null if the leader does not report it.')),
  sizeBytes: s.nullable(
    s.integer("The size on the leader's disk. Null if the leader does not report it. Requires Describe on the cluster.")
  )
}

type Extent = s.ObjectOf<typeof extentFields>

/** `leader` is -1 if there is none. */
type Led = TopicPartition & { readonly leader: number }

/** Looks up offsets by timestamp or `logPlace`. A partition is omitted if its leader does not report an offset. */
export async function leaderOffsets<Partition extends Led>(
  cluster: Cluster,
  partitions: readonly Partition[],
  timestamp: number,
  { readCommitted = false }: Isolation = {}
): Promise<ReadonlyMap<Partition, OffsetResponse>> {
  const byLeader = groupBy(
    partitions.filter(({ leader }) => leader >= 0),
    ({ leader }) => leader
  )
  const asked = Array.from(
    byLeader,
    async ([id, led]) =>
      (await unlessFailed(
        cluster.broker(id).then((leader) => listOffsetsAt(leader, led, { timestamp, readCommitted }))
      )) ?? []
  )
  const found = new Map((await Promise.all(asked)).flat())
  return new Map(
    partitions.flatMap((partition) => {
      const response = found.get(partitionText(partition))
      return response?.errorCode === ErrorCode.NONE ? [[partition, response]] : []
    })
  )
}

/** Returns the extents in the order of `partitions`. An unreachable leader does not cause an error. */
export async function extentsOf(
  cluster: Cluster,
  partitions: readonly Led[],
  sizes = logSizes(
    cluster,
    partitions.flatMap((partition) => (partition.leader < 0 ? [] : [[partition.leader, partition] as const]))
  )
): Promise<Extent[]> {
  const [starts, ends, sizeOf] = await Promise.all([
    leaderOffsets(cluster, partitions, logPlace.earliest),
    leaderOffsets(cluster, partitions, logPlace.latest),
    sizes
  ])
  return partitions.map((partition) => ({
    startOffset: starts.get(partition)?.offset ?? null,
    endOffset: ends.get(partition)?.offset ?? null,
    sizeBytes: sizeOf(partition.leader, partition) ?? null
  }))
}
