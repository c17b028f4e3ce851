import type { BrokerId } from '@gregor/base'
import type { PartitionImage, PartitionRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { changePartition } from './partition-change.ts'
import { canLead, type ControllerState } from './state.ts'
import { partitionRules, type TopicRules } from './topic-rules.ts'

/**
 * Removes a replica with a damaged log from the ISR and from the eligible leader replicas. If the replica is the
 * leader, it steps down. The record always starts a new leader epoch, because the replica is about to be emptied and
 * the leader must not readmit it based on its earlier progress. Returns ELIGIBLE_LEADERS_NOT_AVAILABLE if no other
 * replica can have the complete log. In that case nothing changes, and the partition waits for the damaged replica.
 */
export function withdrawReplica(
  state: ControllerState,
  brokerId: BrokerId,
  { partition, rules }: { readonly partition: PartitionImage; readonly rules: TopicRules }
): PartitionRecord | number {
  if (!partition.replicas.includes(brokerId)) return ErrorCode.INVALID_REQUEST
  const mayLead = (broker: BrokerId): boolean => broker !== brokerId && canLead(state, broker)
  const isr = partition.isr.filter((broker) => broker !== brokerId)
  const change = { isr, wiped: brokerId, newEpoch: true }
  const record = changePartition(partition, change, partitionRules(state, partition, rules, mayLead))
  const remaining = record === undefined ? 0 : record.isr.length + record.elr.length + record.lastKnownElr.length
  return remaining === 0 ? ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE : record!
}
