import { CONSUMER_PROTOCOL_TYPE } from '../group/classic/classic-group.ts'
import type { TopicsView } from '../group/cluster-view.ts'
import { decodeAssignment } from '../group/consumer-protocol.ts'
import { type Assignment, NO_PARTITIONS, partitionsIn } from '../group/consumer/assignment.ts'
import { topicsOfGroup } from '../group/consumer/member-records.ts'
import { protocolTypeOf } from '../group/groups.ts'
import type { HistoryEvent } from '../group/history.ts'
import type { GroupsState } from '../group/state.ts'
import { partitionsOfTasks } from '../group/streams/task-sets.ts'
import type { UncommittedPartition } from './member-starts.ts'
import type { GroupPosition } from './ports.ts'

interface Holder {
  readonly memberId: string
  readonly clientId: string
  readonly clientHost: string
  readonly assigned: Assignment
}

/**
 * Returns the partitions that count toward a consumer group's lag. If the group has members, these are the partitions
 * of the topics that the members subscribe to. Offsets in other topics are left over from an earlier subscription.
 */
export function consumerPositions(state: GroupsState, topics: TopicsView, group: string): GroupPosition[] {
  const committed = new Map(state.offsets.committedTopics(group))
  const consumerGroup = state.consumerGroups.get(group)
  const subscribed = consumerGroup
    ? topicsOfGroup(consumerGroup)
    : (state.streamsGroups.get(group) ?? state.classicGroups.get(group))?.subscribedTopics
  const isWhole = readsWholeTopics(state, group)
  return [...(subscribed?.size ? subscribed : committed.keys())].flatMap((topic) => {
    const offsets = new Map(committed.get(topic))
    const length = topics.byName(topic)?.partitionCount ?? 0
    const partitions = isWhole ? Array.from({ length }, (_, partition) => partition) : [...offsets.keys()]
    return partitions.map((partition) => ({ topic, partition, offset: offsets.get(partition)?.offset }))
  })
}

/** Consumers that assign partitions manually may read only some partitions of a topic. */
export const readsWholeTopics = (state: GroupsState, group: string): boolean =>
  [CONSUMER_PROTOCOL_TYPE, 'streams'].includes(protocolTypeOf(state, group))

export function uncommittedPartitions(state: GroupsState, topics: TopicsView, group: string): UncommittedPartition[] {
  return holdersOf(state, topics, group).flatMap(({ assigned, ...member }) => {
    const assignedAtMs = firstAssignmentMs(state.history.of(group), member.memberId)
    return [...partitionsIn(assigned)].flatMap(([topicId, partition]) => {
      const topic = topics.nameOf(topicId)
      if (topic === undefined || state.offsets.committed({ group, topic, partition }) !== undefined) return []
      return { ...member, topic, topicId, partition, assignedAtMs }
    })
  })
}

function holdersOf(state: GroupsState, topics: TopicsView, group: string): Holder[] {
  const streamsGroup = state.streamsGroups.get(group)
  const topology = streamsGroup?.header.topology
  if (streamsGroup !== undefined && topology !== undefined)
    return Array.from(streamsGroup.members.entries(), ([memberId, { clientId, clientHost }]) => {
      const assigned = partitionsOfTasks(topology, topics, streamsGroup.currentOf(memberId).assigned.active)
      return { memberId, clientId, clientHost, assigned }
    })
  if (protocolTypeOf(state, group) !== CONSUMER_PROTOCOL_TYPE) return []
  const consumerGroup = state.consumerGroups.get(group)
  if (consumerGroup !== undefined)
    return Array.from(consumerGroup.members.entries(), ([memberId, { clientId, clientHost }]) => {
      return { memberId, clientId, clientHost, assigned: consumerGroup.currentOf(memberId).assigned }
    })
  const members = state.classicGroups.get(group)?.members.values() ?? []
  return Array.from(members, ({ memberId, clientId, clientHost, assignment }) => {
    return { memberId, clientId, clientHost, assigned: decodeAssignment(assignment, topics) ?? NO_PARTITIONS }
  })
}

function firstAssignmentMs(events: readonly HistoryEvent[], memberId: string): number | undefined {
  const joined = events.findLastIndex(({ what, member }) => what === 'joined' && member === memberId)
  if (joined < 0) return undefined
  return (events.slice(joined).find(({ what }) => what === 'generation' || what === 'assigned') ?? events[joined]!).atMs
}
