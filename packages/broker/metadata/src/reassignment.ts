import { BrokerId, PartitionIndex, TopicId } from '@gregor/base'
import type { ConfigRecordInput } from '@gregor/rpc'

/**
 * A partition that moves to other brokers (KIP-455). Meanwhile its `replicas` are the target in the wanted order, and then those
 * that leave.
 */
export interface Reassignment {
  /** The replicas before the move, to which a cancellation returns. */
  readonly original: readonly BrokerId[]
  readonly target: readonly BrokerId[]
}

/** A partition begins to move to other brokers, moves elsewhere, or has ended to move (undefined). Its own record comes with it. */
export interface ReassignmentRecord {
  readonly type: 'reassignment'
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  readonly reassignment: Reassignment | undefined
}

/** The replicas that the partition gets by the move. */
export const addingReplicas = ({ original, target }: Reassignment): readonly BrokerId[] =>
  target.filter((broker) => !original.includes(broker))

/** The replicas that the partition loses by the move. */
export const removingReplicas = ({ original, target }: Reassignment): readonly BrokerId[] =>
  original.filter((broker) => !target.includes(broker))

/** The replicas while a partition moves: all that it had, and all that it gets. */
export const replicasWhileMoving = (reassignment: Reassignment): readonly BrokerId[] => [
  ...reassignment.target,
  ...removingReplicas(reassignment)
]

/** The smaller number of replicas of before and after. */
export const smallerFactor = ({ original, target }: Reassignment): number => Math.min(original.length, target.length)

/** What `requiredReplicas` needs to know of a partition. */
interface Replicated {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
  readonly replicas: readonly BrokerId[]
}

/**
 * How many replicas a partition counts as having, for `min.insync.replicas`. One that gets more replicas would refuse writes until
 * all records are copied if the new ones counted at once.
 */
export function requiredReplicas(
  moves: { reassignment(topicId: TopicId, partition: PartitionIndex): Reassignment | undefined },
  { topicId, partition, replicas }: Replicated
): number {
  const moving = moves.reassignment(topicId, partition)
  return moving === undefined ? replicas.length : smallerFactor(moving)
}

/**
 * Moves are stored as configs of a resource type that Kafka does not have: versions that know nothing of moves keep them so, while
 * the brokers of a cluster are upgraded one after the other.
 */
export const REASSIGNMENT_RESOURCE_TYPE = 1_005
const key = 'replicas'

export function reassignmentToWire({ topicId, partition, reassignment }: ReassignmentRecord): ConfigRecordInput {
  const value = reassignment && `${reassignment.original.join()} ${reassignment.target.join()}`
  return { resourceType: REASSIGNMENT_RESOURCE_TYPE, resourceName: `${topicId} ${partition}`, key, value }
}

export function reassignmentFromWire(resourceName: string, value: string | undefined): ReassignmentRecord {
  const [topicId = '', partition] = resourceName.split(' ')
  const [original, target] = (value ?? '').split(' ').map((ids) => ids.split(',').map((id) => BrokerId(Number(id))))
  const reassignment = original === undefined || target === undefined ? undefined : { original, target }
  return { type: 'reassignment', topicId: TopicId(topicId), partition: PartitionIndex(Number(partition)), reassignment }
}
