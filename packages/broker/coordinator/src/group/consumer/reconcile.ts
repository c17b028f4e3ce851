import { filterPartitions, intersect, subtract, union, NO_PARTITIONS, type Assignment } from './assignment.ts'
import { isReconciled } from './consumer-group.ts'
import { MemberState, type MemberAssignment } from './records.ts'

interface ReconcileInput {
  readonly current: MemberAssignment
  readonly target: Assignment
  readonly targetEpoch: number
  /** The partitions that the member says it owns, or null if they are unchanged. */
  readonly owned: Assignment | null
  /** Whether another member owns a partition. This includes a partition that the other member is still revoking. */
  readonly isTaken: (topicId: string, partition: number) => boolean
  /** The ids of the member's topics. Set only if this request has changed the subscription. */
  readonly subscribed: ReadonlySet<string> | undefined
}

/** Whether the member's state is recognized. A newer version of Kafka may have written an unknown state. */
export const isKnownState = (state: number): boolean => state >= MemberState.stable && state <= MemberState.unreleased

/**
 * Moves a member one step towards its target assignment. First the member revokes partitions that are not in the
 * target. Then it gets the new epoch and the partitions that other members have released. This way a partition never
 * has two owners.
 */
export function reconcile(input: ReconcileInput): MemberAssignment {
  const { current, targetEpoch, owned } = input
  if (isReconciled(current, targetEpoch)) return current
  if (current.state === MemberState.unrevoked && ownsAny(owned, current.pendingRevocation))
    return revokeUnsubscribed(input)
  return nextStep(input)
}

/**
 * When a member unsubscribes from a topic, the topic's partitions are revoked immediately, even if an earlier
 * revocation is still in progress (KAFKA-19431).
 */
function revokeUnsubscribed({ current, subscribed }: ReconcileInput): MemberAssignment {
  if (subscribed === undefined) return current
  const assigned = filterPartitions(current.assigned, (topicId) => () => subscribed.has(topicId))
  const pendingRevocation = union(current.pendingRevocation, subtract(current.assigned, assigned))
  return { ...current, assigned, pendingRevocation }
}

function nextStep({ current, target, targetEpoch, owned, isTaken }: ReconcileInput): MemberAssignment {
  const kept = intersect(current.assigned, target)
  const pendingRevocation = subtract(current.assigned, kept)
  if (pendingRevocation.size > 0 && ownsAny(owned, pendingRevocation)) {
    return { ...current, state: MemberState.unrevoked, assigned: kept, pendingRevocation }
  }
  const wanted = subtract(target, kept)
  const free = filterPartitions(wanted, (topicId) => (partition) => !isTaken(topicId, partition))
  const waits = subtract(wanted, free).size > 0
  return {
    memberEpoch: targetEpoch,
    previousMemberEpoch: current.memberEpoch === targetEpoch ? current.previousMemberEpoch : current.memberEpoch,
    state: waits ? MemberState.unreleased : MemberState.stable,
    assigned: union(kept, free),
    pendingRevocation: NO_PARTITIONS
  }
}

/** If a member does not list its partitions, assume that it still owns them. */
function ownsAny(owned: Assignment | null, partitions: Assignment): boolean {
  return owned === null || intersect(partitions, owned).size > 0
}
