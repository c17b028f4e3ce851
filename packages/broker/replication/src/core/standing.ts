import { type BrokerId, NO_BROKER } from '@gregor/base'
import type { PartitionImage } from '@gregor/metadata'

/** What the metadata that this process has seen says about the completeness of a local replica. */
export interface Standing {
  readonly metadata: PartitionImage
  /** True if the replica has all committed records, because it has stayed in the ISR since it caught up. */
  readonly isComplete: boolean
  /** The last leader epoch in which only an unclean election could choose the replica. Undefined once it has caught up. */
  readonly behindInEpoch: number | undefined
}

/** `firstEpoch` is the leader epoch in which the partition was created or restored. */
export function nextStanding(
  before: Standing | undefined,
  metadata: PartitionImage,
  { self, firstEpoch }: { readonly self: BrokerId; readonly firstEpoch: number }
): Standing {
  const { isr, elr, lastKnownElr, leaderEpoch, partitionEpoch, replicas } = metadata
  if (!isr.includes(self)) {
    const isEligible = elr.includes(self) || lastKnownElr.includes(self)
    return { metadata, isComplete: false, behindInEpoch: isEligible ? before?.behindInEpoch : leaderEpoch }
  }
  const complete = { metadata, isComplete: true, behindInEpoch: undefined }
  // Electing a leader from outside the ISR always results in an ISR with one member.
  if (isr.length > 1 || leaderEpoch === firstEpoch) return complete
  if (before === undefined) return { metadata, isComplete: false, behindInEpoch: undefined }
  const { leader, ...last } = before.metadata
  if (partitionEpoch <= last.partitionEpoch + 1) {
    // The change that ends a reassignment can add the new replica to the ISR and remove all others.
    const hasMoved = leader !== NO_BROKER && !replicas.includes(leader)
    return hasMoved ? complete : { ...before, metadata }
  }
  // This broker has skipped changes, in which it may have left the ISR and won an unclean election.
  if (leader === self || leaderEpoch === last.leaderEpoch || elr.length > 0) return { ...before, metadata }
  return { metadata, isComplete: false, behindInEpoch: leaderEpoch - 1 }
}
