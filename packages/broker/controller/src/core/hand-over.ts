import { type BrokerId, NO_BROKER } from '@gregor/base'
import type { PartitionImage, PartitionRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { changePartition } from './partition-change.ts'
import { canTakeOver, type ControllerState } from './state.ts'
import { partitionRules, type TopicRules } from './topic-rules.ts'

/**
 * Elects another leader from the in-sync replicas, since the present one has no room for records of producers. Returns
 * ELIGIBLE_LEADERS_NOT_AVAILABLE when no other broker has room: moving the leadership would help nobody, and go on for ever.
 */
export function handOver(
  state: ControllerState,
  {
    partition,
    isr,
    rules
  }: { readonly partition: PartitionImage; readonly isr: readonly BrokerId[]; readonly rules: TopicRules }
): PartitionRecord | number {
  const mayLead = (broker: BrokerId): boolean => broker !== partition.leader && canTakeOver(state, broker)
  const record = changePartition(partition, { isr }, partitionRules(state.image, partition, rules, mayLead))
  return record === undefined || record.leader === NO_BROKER ? ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE : record
}
