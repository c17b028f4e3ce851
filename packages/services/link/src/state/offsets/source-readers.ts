import { atBrokers, checked, type Cluster, type Connection } from '@gregor/client'
import { decodeVersioned, ErrorCode, ProtocolError } from '@gregor/protocol'
import { ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import {
  ConsumerProtocolSubscriptionVersions,
  decodeConsumerProtocolSubscription
} from '@gregor/protocol/messages/consumer-protocol-subscription'
import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import { ShareGroupDescribeApi } from '@gregor/protocol/messages/share-group-describe'
import { StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import { listGroupsAt } from './read-offsets.ts'

/** The topics that a group's members read. They are unknown during a rebalance, or if ACLs hide one of them. */
export type ReadTopics = ReadonlySet<string> | 'unknown'

type Reader = readonly [group: string, topics: ReadTopics]

/** Returns the wanted groups of the given protocol types that have members, and the errors of the brokers that failed. */
export async function readersAt(
  cluster: Cluster,
  isGroupWanted: (group: string) => boolean,
  protocolTypes: readonly string[] = ['consumer', 'streams']
): Promise<{ readonly readers: ReadonlyMap<string, ReadTopics>; readonly missing: readonly string[] }> {
  const { found, missing } = await atBrokers(cluster, async (id) => {
    const broker = await cluster.broker(id)
    const listed = (await listGroupsAt(broker)).filter(
      ({ groupId, groupState, protocolType }) =>
        groupState !== 'Empty' && protocolTypes.includes(protocolType) && isGroupWanted(groupId)
    )
    const readers: Reader[] = []
    for (const [type, describe] of Object.entries(describers)) {
      const ids = listed.filter(({ groupType }) => (groupType.toLowerCase() || 'classic') === type)
      if (ids.length > 0)
        readers.push(
          ...(await describe(
            broker,
            ids.map(({ groupId }) => groupId)
          ))
        )
    }
    return readers
  })
  return { readers: new Map(found), missing }
}

const describers: Record<string, (broker: Connection, groupIds: string[]) => Promise<Reader[]>> = {
  async classic(broker, groupIds) {
    const { groups } = await broker.request(DescribeGroupsApi, { groups: groupIds })
    return readersAmong(groups, ({ members }) => members.flatMap(({ memberMetadata }) => subscribed(memberMetadata)))
  },
  async consumer(broker, groupIds) {
    const { groups } = await broker.request(ConsumerGroupDescribeApi, { groupIds, includeAuthorizedOperations: false })
    return readersAmong(groups, ({ members }) =>
      members.flatMap(({ subscribedTopicNames, targetAssignment }) => [
        ...subscribedTopicNames,
        ...targetAssignment.topicPartitions.map(({ topicName }) => topicName)
      ])
    )
  },
  async share(broker, groupIds) {
    const { groups } = await broker.request(ShareGroupDescribeApi, { groupIds, includeAuthorizedOperations: false })
    return readersAmong(groups, ({ members }) => members.flatMap(({ subscribedTopicNames }) => subscribedTopicNames))
  },
  async streams(broker, groupIds) {
    const { groups } = await broker.request(StreamsGroupDescribeApi, { groupIds, includeAuthorizedOperations: false })
    return readersAmong(groups, ({ topology }) =>
      (topology?.subtopologies ?? []).flatMap(({ sourceTopics, repartitionSourceTopics }) => [
        ...sourceTopics,
        ...repartitionSourceTopics.map(({ name }) => name)
      ])
    )
  }
}

function readersAmong<Group extends { groupId: string; errorCode: number; members: readonly unknown[] }>(
  groups: readonly Group[],
  topicsOf: (group: Group) => readonly string[]
): Reader[] {
  return groups.flatMap((group): Reader[] => {
    const { groupId, errorCode, members } = group
    if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return [[groupId, 'unknown']]
    if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND || errorCode === ErrorCode.GROUP_AUTHORIZATION_FAILED) return []
    checked(errorCode, `the members of group ${groupId}`)
    const topics = new Set(topicsOf(group))
    return members.length === 0 ? [] : [[groupId, topics.size === 0 ? 'unknown' : topics]]
  })
}

function subscribed(metadata: Buffer): readonly string[] {
  try {
    const versionMax = ConsumerProtocolSubscriptionVersions.max
    return decodeVersioned(decodeConsumerProtocolSubscription, metadata, { versionMax }).topics
  } catch (error) {
    if (error instanceof ProtocolError) return []
    throw error
  }
}
