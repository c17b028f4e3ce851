import { LeaderEpoch, NO_BROKER, PartitionEpoch, PartitionIndex, type TopicId } from '@gregor/base'
import type { PartitionRecord } from '@gregor/metadata'
import { canLead, type ControllerState } from '../state.ts'
import type { Replicas } from './replica-assignment.ts'

export function newPartition(
  state: ControllerState,
  options: { readonly topicId: TopicId; readonly partition: number; readonly replicas: Replicas }
): PartitionRecord {
  const { topicId, partition, replicas } = options
  const isr = replicas.filter((broker) => canLead(state, broker))
  return {
    type: 'partition',
    topicId,
    partition: PartitionIndex(partition),
    replicas,
    isr,
    leader: isr[0] ?? NO_BROKER,
    elr: [],
    lastKnownElr: [],
    leaderEpoch: LeaderEpoch(0),
    partitionEpoch: PartitionEpoch(0)
  }
}
