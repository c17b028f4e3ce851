import { decodeVersioned, encodeVersioned, ProtocolError, versionedPrefix } from '@gregor/protocol'
import {
  ConsumerProtocolAssignmentVersions,
  decodeConsumerProtocolAssignment,
  encodeConsumerProtocolAssignment
} from '@gregor/protocol/messages/consumer-protocol-assignment'
import {
  ConsumerProtocolSubscriptionVersions,
  decodeConsumerProtocolSubscription,
  type ConsumerProtocolSubscription
} from '@gregor/protocol/messages/consumer-protocol-subscription'
import { assignmentOf, NO_PARTITIONS, type Assignment } from './consumer/assignment.ts'
import type { TopicsView } from './cluster-view.ts'

/** Decodes the subscription that a consumer sends in JoinGroup. Returns undefined if the bytes are not valid. */
export function decodeSubscription(metadata: Buffer): ConsumerProtocolSubscription | undefined {
  const versionMax = ConsumerProtocolSubscriptionVersions.max
  return orUndefined(() => decodeVersioned(decodeConsumerProtocolSubscription, metadata, { versionMax }))
}

/** Returns undefined if the bytes are not valid. An empty buffer is an empty assignment. */
export function decodeAssignment(bytes: Buffer, topics: TopicsView): Assignment | undefined {
  if (bytes.length === 0) return NO_PARTITIONS
  const versionMax = ConsumerProtocolAssignmentVersions.max
  const decoded = orUndefined(() => decodeVersioned(decodeConsumerProtocolAssignment, bytes, { versionMax }))
  return decoded && byTopicId(decoded.assignedPartitions, topics)
}

/** Encodes an assignment for SyncGroup, using the same version as the member's own `metadata`. */
export function encodeAssignment(assignment: Assignment, metadata: Buffer, topics: TopicsView): Buffer {
  const assignedPartitions = Array.from(assignment).flatMap(([topicId, partitions]) => {
    const topic = topics.nameOf(topicId)
    return topic === undefined ? [] : [{ topic, partitions }]
  })
  const { min, max } = ConsumerProtocolAssignmentVersions
  const version = Math.min(Math.max(versionedPrefix(metadata), min), max)
  return encodeVersioned(encodeConsumerProtocolAssignment, { assignedPartitions, userData: null }, { version })
}

/** Converts partitions to an assignment keyed by topic id. Topics that do not exist are omitted. */
export function byTopicId(
  lists: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  topics: TopicsView
): Assignment {
  return assignmentOf(
    lists.flatMap(({ topic, partitions }) => {
      const topicId = topics.byName(topic)?.id
      return topicId === undefined ? [] : [{ topicId, partitions }]
    })
  )
}

function orUndefined<Message>(decode: () => Message): Message | undefined {
  try {
    return decode()
  } catch (error) {
    if (error instanceof ProtocolError) return undefined
    throw error
  }
}
