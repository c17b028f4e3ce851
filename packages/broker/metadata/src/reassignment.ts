import type { BrokerId, PartitionIndex, TopicId } from '@gregor/base'

/**
 * A partition reassignment (KIP-455). While it runs, the partition's `replicas` lists the target replicas in order,
 * followed by the replicas being removed.
 */
export interface Reassignment {
  /** The replicas before the reassignment. Canceling the reassignment restores them. */
  readonly original: readonly BrokerId[]
  readonly target: readonly BrokerId[]
}

/**
 * Starts or changes a reassignment, or ends it if `reassignment` is undefined. This record is written together with the
 * partition's record.
 */
export interface ReassignmentRecord {
  readonly type: 'reassignment'
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  readonly reassignment: Reassignment | undefined
}

export const addingReplicas = ({ original, target }: Reassignment): readonly BrokerId[] =>
  target.filter((broker) => !original.includes(broker))

export const removingReplicas = ({ original, target }: Reassignment): readonly BrokerId[] =>
  original.filter((broker) => !target.includes(broker))

/** The replicas during a reassignment: the union of the original and the target replicas. */
export const replicasWhileMoving = (reassignment: Reassignment): readonly BrokerId[] => [
  ...reassignment.target,
  ...removingReplicas(reassignment)
]

/** Returns the smaller of the replication factors before and after the reassignment. */
export const smallerFactor = ({ original, target }: Reassignment): number => Math.min(original.length, target.length)

interface Replicated {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  readonly replicas: readonly BrokerId[]
}

/**
 * Returns the effective replication factor for `min.insync.replicas`. New replicas do not count immediately. If they
 * did, raising the replication factor would make the partition reject writes until all records had been copied.
 */
export function requiredReplicas(
  moves: { reassignment(topicId: TopicId, partition: PartitionIndex): Reassignment | undefined },
  { topicId, partition, replicas }: Replicated
): number {
  const moving = moves.reassignment(topicId, partition)
  return moving === undefined ? replicas.length : smallerFactor(moving)
}
