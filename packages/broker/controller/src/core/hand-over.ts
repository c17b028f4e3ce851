import { type BrokerId, NO_BROKER } from '@gregor/base'
import type { PartitionRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { Move } from './move-partition.ts'
import { changePartition } from './partition-change.ts'
import { canTakeOver, type ControllerState } from './state.ts'
import { partitionRules } from './topic-rules.ts'

/**
 * Elects another in-sync replica when the current leader is too low on disk space to accept records from producers.
 * Returns ELIGIBLE_LEADERS_NOT_AVAILABLE if no other broker has space, so that leadership does not keep moving between
 * full brokers.
 */
export function handOver(
  state: ControllerState,
  { partition, isr, rules }: Omit<Move, 'reassignment'>
): PartitionRecord | number {
  const mayLead = (broker: BrokerId): boolean => broker !== partition.leader && canTakeOver(state, broker)
  const record = changePartition(partition, { isr }, partitionRules(state, partition, rules, mayLead))
  return record === undefined || record.leader === NO_BROKER ? ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE : record
}
