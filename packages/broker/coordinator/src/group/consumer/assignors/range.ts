import type { Assignment } from '../assignment.ts'
import { compareText, type Assignor, type AssignorMember } from './assignor.ts'

/**
 * Kafka's "range" assignor. It splits each topic into one range of partitions per subscriber, ordered by member id.
 * Topics with the same number of partitions and the same subscribers are split identically, so that their records can
 * be joined. Static members come first, so that their ranges start at the same partition when other members join or
 * leave.
 */
export const assignRanges: Assignor = ({ members, partitionCounts }) => {
  const ordered = [...members].sort(byInstanceThenId)
  const assignments = new Map<string, Map<string, readonly number[]>>()
  for (const { memberId } of ordered) assignments.set(memberId, new Map())
  for (const [topicId, partitionCount] of partitionCounts) {
    const subscribers = ordered.filter(({ topicIds }) => topicIds.has(topicId))
    cut(partitionCount, subscribers.length).forEach((range, index) => {
      if (range.length > 0) assignments.get(subscribers[index]!.memberId)!.set(topicId, range)
    })
  }
  return assignments satisfies ReadonlyMap<string, Assignment>
}

/** Splits the partitions into ranges whose lengths differ by at most one. The longer ranges come first. */
function cut(partitionCount: number, rangeCount: number): readonly (readonly number[])[] {
  const shortest = Math.floor(partitionCount / rangeCount)
  const longerCount = partitionCount % rangeCount
  let next = 0
  return Array.from({ length: rangeCount }, (_, index) =>
    Array.from({ length: index < longerCount ? shortest + 1 : shortest }, () => next++)
  )
}

function byInstanceThenId(left: AssignorMember, right: AssignorMember): number {
  if (left.instanceId !== null && right.instanceId !== null) return compareText(left.instanceId, right.instanceId)
  if (left.instanceId !== null) return -1
  if (right.instanceId !== null) return 1
  return compareText(left.memberId, right.memberId)
}
