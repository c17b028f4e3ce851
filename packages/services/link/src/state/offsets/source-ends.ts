import { byLeader, type Cluster, leadersIn, listOffsetsAt, logPlace, partitionText, unlessFailed } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { MetadataResponse, MetadataResponseTopic } from '@gregor/protocol/messages/metadata'

/**
 * Looks up an offset in each partition of the topics, by timestamp or `logPlace`. The result is keyed by
 * `partitionText`, and omits a partition that has an error or whose leader does not respond.
 */
export async function lookUpOffsets(
  cluster: Cluster,
  metadata: MetadataResponse,
  timestamp: number = logPlace.latest
): Promise<Map<string, number>> {
  const places = metadata.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition }) => ({ topic: name!, partition }))
  )
  const offsets = new Map<string, number>()
  await Promise.all(
    Array.from(byLeader(places, leadersIn(metadata)), async ([id, led]) => {
      const found = await unlessFailed(cluster.broker(id).then((leader) => listOffsetsAt(leader, led, { timestamp })))
      for (const [name, { errorCode, offset }] of found ?? [])
        if (errorCode === ErrorCode.NONE) offsets.set(name, offset)
    })
  )
  return offsets
}

export const leaderEpochsOf = (partitions: MetadataResponseTopic['partitions']): number[] =>
  partitions.toSorted((left, right) => left.partitionIndex - right.partitionIndex).map(({ leaderEpoch }) => leaderEpoch)

/** The state of a source topic just after the group offsets were read. */
export interface SourceTopicState {
  readonly topicId: string
  /** The high watermark of each partition, or Infinity if it could not be read. */
  readonly ends: readonly number[]
  readonly leaderEpochs: readonly number[]
}

export async function readTopicStates(
  cluster: Cluster,
  select: (topics: readonly MetadataResponseTopic[]) => readonly MetadataResponseTopic[]
): Promise<Map<string, SourceTopicState>> {
  const metadata = await cluster.metadata(null)
  return topicStatesOf(cluster, { ...metadata, topics: select(metadata.topics) })
}

export async function topicStatesOf(
  cluster: Cluster,
  metadata: MetadataResponse
): Promise<Map<string, SourceTopicState>> {
  const ends = await lookUpOffsets(cluster, metadata)
  return new Map(
    metadata.topics.map(({ name, topicId, partitions }) => {
      const state = {
        topicId,
        ends: partitions.map((_, partition) => ends.get(partitionText({ topic: name!, partition })) ?? Infinity),
        leaderEpochs: leaderEpochsOf(partitions)
      }
      return [name!, state]
    })
  )
}
