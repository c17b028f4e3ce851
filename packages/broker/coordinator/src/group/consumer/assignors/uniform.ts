import { assignmentOf, type Assignment } from '../assignment.ts'
import { compareText, isHomogeneous, type Assignor, type AssignorInput } from './assignor.ts'
import { createTaken, drop, take, unassigned, type Share, type Taken } from './shares.ts'
import { balanceUnequal } from './uniform-unequal.ts'

/**
 * Kafka's "uniform" assignor. The partition counts of any two members differ by at most one. Subject to that
 * constraint, members keep their previous partitions. Racks are ignored, as in Kafka 4.0 and later.
 */
export const assignUniformly: Assignor = (input) => {
  if (input.members.length === 0) return new Map()
  const taken = createTaken(input.partitionCounts)
  const shares = keepPrevious(input, taken)
  if (isHomogeneous(input)) balanceEqual(input, shares, taken)
  else balanceUnequal(input, shares, taken)
  return new Map(
    shares.map(({ member, kept, changed }) => [member.memberId, changed ? toAssignment(kept) : member.previous])
  )
}

/**
 * A member keeps a partition if the topic still exists and the member still subscribes to it. If several members claim
 * a partition, the first one keeps it.
 */
function keepPrevious({ members }: AssignorInput, taken: Taken): readonly Share[] {
  const ordered = [...members].sort((left, right) => compareText(left.memberId, right.memberId))
  return ordered.map((member) => {
    const share: Share = { member, kept: new Map(), size: 0, quota: 0, changed: false }
    for (const [topicId, partitions] of member.previous) {
      const marks = member.topicIds.has(topicId) ? taken.get(topicId) : undefined
      const kept = partitions.filter((partition) => {
        if (marks?.[partition] !== 0) return false
        marks[partition] = 1
        return true
      })
      if (kept.length > 0) share.kept.set(topicId, kept)
      if (kept.length < partitions.length) share.changed = true
      share.size += kept.length
    }
    return share
  })
}

/**
 * Balances partitions across members that subscribe to the same topics. Each member gets the same number of partitions.
 * If there is a remainder, the members that already have the most partitions each get one more. Members with too many
 * partitions release them to the others.
 */
function balanceEqual({ partitionCounts }: AssignorInput, shares: readonly Share[], taken: Taken): void {
  let total = 0
  for (const count of partitionCounts.values()) total += count
  const least = Math.floor(total / shares.length)
  let extras = total % shares.length
  for (const share of [...shares].sort((left, right) => right.size - left.size)) {
    share.quota = extras > 0 ? least + 1 : least
    if (extras > 0) extras--
  }
  for (const share of shares) if (share.size > share.quota) releaseExcess(share, taken)
  const free = unassigned(taken)
  let next = 0
  for (const share of shares) {
    while (share.size < share.quota && next < free.length) take(share, ...free[next++]!)
  }
}

/**
 * Releases the partitions that exceed the member's quota. Each is taken from the topic in which the member then owns
 * the most partitions, so that each topic stays spread across the members.
 */
function releaseExcess(share: Share, taken: Taken): void {
  const owned = [...share.kept].flatMap(([topicId, partitions]) => partitions.map((_, rank) => ({ topicId, rank })))
  const excess = owned.sort((left, right) => right.rank - left.rank).slice(0, share.size - share.quota)
  for (const { topicId } of excess) taken.get(topicId)![drop(share, topicId)] = 0
}

const toAssignment = (kept: ReadonlyMap<string, readonly number[]>): Assignment =>
  assignmentOf(Array.from(kept, ([topicId, partitions]) => ({ topicId, partitions })))
