import { LeaderEpoch, NO_BROKER, PartitionEpoch, PartitionIndex, type TopicId } from '@gregor/base'
import type { PartitionRecord } from '@gregor/metadata'
import { canLead, type ControllerState } from '../state.ts'
import { hasEnoughInSync, type TopicRules } from '../topic-rules.ts'
import type { Replicas } from './replica-assignment.ts'

/**
 * If too few replicas are up, nothing can be committed until another one joins the ISR. The replicas that are down
 * therefore lack no committed record, and are eligible to lead (KIP-966). Otherwise, the partition would have no leader
 * candidate left if its first leader lost its disk.
 */
export function newPartition(
  state: ControllerState,
  options: { readonly topicId: TopicId; readonly partition: number; readonly replicas: Replicas },
  rules: TopicRules
): PartitionRecord {
  const { topicId, partition, replicas } = options
  const isr = replicas.filter((broker) => canLead(state, broker))
  const record: PartitionRecord = {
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
  if (hasEnoughInSync(state.image, record, rules)) return record
  return { ...record, elr: replicas.filter((broker) => !isr.includes(broker)) }
}
