import type { TopicsView } from '../cluster-view.ts'
import { type Assignment, NO_PARTITIONS, sameAssignment } from './assignment.ts'
import type { Assignor, AssignorMember } from './assignors/assignor.ts'
import { assignRanges } from './assignors/range.ts'
import { assignUniformly } from './assignors/uniform.ts'
import type { ConsumerMember, ConsumerRecord } from './records.ts'
import { type Members, type Regexes, sameSubscription, topicsOf } from './subscriptions.ts'

interface TargetInput {
  readonly groupId: string
  readonly members: Members
  readonly regexes: Regexes
  /** Returns a member's previous target assignment. A new static instance inherits the old instance's assignment. */
  readonly previous: (memberId: string) => Assignment | undefined
  readonly topics: TopicsView
  /** Assignor names in the order of group.consumer.assignors. The first is the default. */
  readonly assignors: readonly string[]
}

interface Target {
  readonly assignor: string
  readonly assignments: ReadonlyMap<string, Assignment>
  /** The records that turn the previous target assignment into the new one. */
  readonly records: readonly ConsumerRecord[]
}

export function computeTarget(input: TargetInput): Target {
  const { groupId, members, previous } = input
  const assignor = chooseAssignor(members.values(), input.assignors)
  const partitionCounts = new Map<string, number>()
  const assignments = assignors.get(assignor)!({ members: describeMembers(input, partitionCounts), partitionCounts })
  const records: ConsumerRecord[] = []
  for (const memberId of members.keys()) {
    const value = assignments.get(memberId) ?? NO_PARTITIONS
    const before = previous(memberId)
    if (before !== undefined && sameAssignment(before, value)) continue
    records.push({ type: 'consumer-target', group: groupId, member: memberId, value })
  }
  return { assignor, assignments, records }
}

/** Returns the assignor that the most members requested. In a tie, the assignor listed first in the config wins. */
export function chooseAssignor(members: Iterable<ConsumerMember>, configured: readonly string[]): string {
  const votes = new Map<string, number>()
  for (const { serverAssignor } of members) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1)
  }
  let chosen = configured[0]!
  for (const name of configured) if ((votes.get(name) ?? 0) > (votes.get(chosen) ?? 0)) chosen = name
  return chosen
}

/** Builds the assignor's view of the members. Also adds their subscribed topics to `partitionCounts`. */
function describeMembers(
  { members, regexes, previous, topics }: TargetInput,
  partitionCounts: Map<string, number>
): readonly AssignorMember[] {
  const described: AssignorMember[] = []
  let last: ConsumerMember | undefined
  let topicIds = new Set<string>()
  for (const [memberId, member] of members) {
    // Usually all members subscribe to the same topics, so they can share one set.
    if (last === undefined || !sameSubscription(last, member)) {
      last = member
      topicIds = new Set()
      for (const name of topicsOf(member, regexes)) {
        const topic = topics.byName(name)
        if (topic === undefined) continue
        topicIds.add(topic.id)
        partitionCounts.set(topic.id, topic.partitionCount)
      }
    }
    described.push({ memberId, instanceId: member.instanceId, topicIds, previous: previous(memberId) ?? NO_PARTITIONS })
  }
  return described
}

export const assignors: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', assignUniformly],
  ['range', assignRanges]
])
