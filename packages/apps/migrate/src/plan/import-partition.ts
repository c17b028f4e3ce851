import { BrokerId, LeaderEpoch, NO_BROKER, PartitionEpoch, type PartitionIndex, type TopicId } from '@gregor/base'
import { type MetadataRecord, replicasWhileMoving } from '@gregor/metadata'
import type { KafkaPartition } from '../kafka/kafka-image.ts'

/** The replicas that have every committed record. */
export const completeReplicas = ({ isr, elr }: KafkaPartition): number[] => [...new Set([...isr, ...elr])]

export const isMoving = ({ adding, removing }: KafkaPartition): boolean => adding.length + removing.length > 0

/**
 * A partition starts without a leader and waits for its last leader, because only that broker is certain to have the
 * records that were acknowledged with acks=1. The other complete replicas are listed in the last known ELR. They take
 * over if the last leader was killed (see `giveWay` in the controller).
 */
export function importPartition(
  place: { readonly topicId: TopicId; readonly partition: PartitionIndex },
  state: KafkaPartition
): MetadataRecord[] {
  const complete = completeReplicas(state)
  // In a snapshot, the last known ELR is the only place where the last leader is recorded.
  const last = [state.lastLeader, ...state.lastKnownElr].find((broker) => complete.includes(broker))
  const except = (brokers: readonly number[]): BrokerId[] =>
    state.replicas.filter((broker) => !brokers.includes(broker)).map(BrokerId)
  const reassignment = { original: except(state.adding), target: except(state.removing) }
  const partition: MetadataRecord = {
    type: 'partition',
    ...place,
    replicas: replicasWhileMoving(reassignment),
    isr: [],
    elr: (last === undefined ? complete : [last]).map(BrokerId),
    lastKnownElr: (complete.length > 0 ? complete : state.lastKnownElr).map(BrokerId),
    leader: NO_BROKER,
    leaderEpoch: LeaderEpoch(state.leaderEpoch + (state.leader === NO_BROKER ? 0 : 1)),
    partitionEpoch: PartitionEpoch(state.partitionEpoch + 1)
  }
  return isMoving(state) ? [partition, { type: 'reassignment', ...place, reassignment }] : [partition]
}
