import { decodeVersioned, encodeVersioned } from '@gregor/protocol'
import {
  decodeConsumerProtocolAssignment,
  encodeConsumerProtocolAssignment
} from '@gregor/protocol/messages/consumer-protocol-assignment'
import { encodeConsumerProtocolSubscription } from '@gregor/protocol/messages/consumer-protocol-subscription'
import { split } from './partition-names.ts'

const VERSION = { version: 1 }

export function encodeSubscription(topics: readonly string[]): Buffer {
  return encodeVersioned(encodeConsumerProtocolSubscription, { topics, ownedPartitions: [] }, VERSION)
}

/** The group leader's assignor, which distributes all partitions round-robin. */
export function assign(
  memberIds: readonly string[],
  partitions: readonly string[]
): { readonly memberId: string; readonly assignment: Buffer }[] {
  return memberIds.map((memberId, turn) => {
    const own = partitions.filter((_, index) => index % memberIds.length === turn)
    const assignedPartitions = own.map(split).map(({ topic, index }) => ({ topic, partitions: [index] }))
    return { memberId, assignment: encodeVersioned(encodeConsumerProtocolAssignment, { assignedPartitions }, VERSION) }
  })
}

/** Returns the partitions in an assignment. The list is empty if the leader assigned nothing to the member. */
export function decodeAssignment(assignment: Buffer): string[] {
  if (assignment.length === 0) return []
  const { assignedPartitions } = decodeVersioned(decodeConsumerProtocolAssignment, assignment)
  return assignedPartitions.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`))
}
