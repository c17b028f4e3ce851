import { checked, type Cluster, unknownTopic } from '@gregor/client'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import {
  DescribeTopicPartitionsApi,
  type DescribeTopicPartitionsResponseCursor,
  type DescribeTopicPartitionsResponseTopic
} from '@gregor/protocol/messages/describe-topic-partitions'
import * as s from '../schema.ts'

const brokers = (description?: string) => s.array(s.integer(), description)

export const partitionStateFields = {
  partition: s.integer(),
  leader: s.integer('-1 if there is no leader.'),
  leaderEpoch: s.integer(),
  replicas: brokers(),
  isr: brokers(),
  elr: s.nullable(brokers('The eligible leader replicas (KIP-966). Null if the broker does not report them.')),
  lastKnownElr: s.nullable(brokers()),
  offline: brokers('The replicas that are in offline log directories or on brokers that are down.')
}

export const topicStateFields = {
  name: s.string(),
  id: s.string(),
  internal: s.boolean(),
  partitions: s.array(s.object(partitionStateFields))
}

export type TopicState = s.ObjectOf<typeof topicStateFields>
export type PartitionState = TopicState['partitions'][number]

/** Throws a KafkaError if one of the topics does not exist. */
export async function topicStates(cluster: Cluster, names: readonly string[]): Promise<TopicState[]> {
  const connection = await cluster.any()
  if (connection.served.has(ApiKey.DescribeTopicPartitions)) return describeByPages(cluster, names)
  const { topics } = await cluster.metadata(names)
  return topics.map((topic) => {
    throwUnlessKnown(topic)
    const partitions = topic.partitions.map((known) => ({ ...known, eligibleLeaderReplicas: null, lastKnownElr: null }))
    return stateOf({ ...topic, partitions })
  })
}

async function describeByPages(cluster: Cluster, names: readonly string[]): Promise<TopicState[]> {
  const connection = await cluster.any()
  const states = new Map<string, TopicState>()
  let cursor = null as DescribeTopicPartitionsResponseCursor | null
  do {
    // The broker returns topics in name order, so the topics before the cursor are complete.
    const topics = names.filter((name) => name >= (cursor?.topicName ?? '')).map((name) => ({ name }))
    const page = await connection.request(DescribeTopicPartitionsApi, { topics, cursor })
    for (const topic of page.topics) {
      throwUnlessKnown(topic)
      const state = stateOf(topic)
      const before = states.get(state.name)?.partitions ?? []
      states.set(state.name, { ...state, partitions: [...before, ...state.partitions] })
    }
    cursor = page.nextCursor
  } while (cursor !== null)
  return [...states.values()]
}

function throwUnlessKnown({ name, errorCode }: { readonly name: string | null; readonly errorCode: number }): void {
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw unknownTopic(name ?? '')
  checked(errorCode, `topic ${name}`)
}

function stateOf(topic: Omit<DescribeTopicPartitionsResponseTopic, 'topicAuthorizedOperations'>): TopicState {
  return {
    name: topic.name ?? '',
    id: topic.topicId,
    internal: topic.isInternal,
    partitions: topic.partitions
      .map((partition) => ({
        partition: partition.partitionIndex,
        leader: partition.leaderId,
        leaderEpoch: partition.leaderEpoch,
        replicas: partition.replicaNodes,
        isr: partition.isrNodes,
        elr: partition.eligibleLeaderReplicas,
        lastKnownElr: partition.lastKnownElr,
        offline: partition.offlineReplicas
      }))
      .toSorted((a, b) => a.partition - b.partition)
  }
}
