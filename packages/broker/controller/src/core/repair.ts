import type { BrokerId } from '@gregor/base'
import type { MetadataRecord, PartitionImage } from '@gregor/metadata'
import { changePartition } from './partition-change.ts'
import { canLead, type ControllerState } from './state.ts'
import { hasEnoughInSync, partitionRules, topicRules } from './topic-rules.ts'

/**
 * Updates all partitions to reflect which brokers are fenced. A new active controller does this once, because its
 * predecessor may have died partway through a change that spans several log entries.
 */
export function repairPartitions(state: ControllerState): MetadataRecord[] {
  return changeAll(state, () => true)
}

/** Elects leaders for leaderless partitions. Called after a config change that may allow an unclean election. */
export function electMissingLeaders(state: ControllerState): MetadataRecord[] {
  return changeAll(state, (partition) => !canLead(state, partition.leader))
}

/**
 * Clears the ELR (eligible leader replicas) of each partition that has enough in-sync replicas. Such partitions exist
 * after a `min.insync.*` config was lowered or a broker changed its rack. Their leaders commit records that the former
 * ISR members do not have.
 */
export function dropStaleEligible(state: ControllerState): MetadataRecord[] {
  const rules = topicRules(state.image, state.config)
  return changeAll(
    state,
    (partition) => partition.elr.length > 0 && hasEnoughInSync(state.image, partition, rules(partition.topic))
  )
}

function changeAll(state: ControllerState, concerned: (partition: PartitionImage) => boolean): MetadataRecord[] {
  const rules = topicRules(state.image, state.config)
  const live = (broker: BrokerId): boolean => state.image.brokers.get(broker)?.fenced === false
  const records: MetadataRecord[] = []
  for (const { partitions } of state.image.topics.values()) {
    for (const partition of partitions) {
      if (!concerned(partition) || isHealthy(state, partition, live)) continue
      const isr = partition.isr.filter(live)
      const record = changePartition(partition, { isr }, partitionRules(state, partition, rules(partition.topic)))
      if (record !== undefined) records.push(record)
    }
  }
  return records
}

/** A fast path, since most partitions need no change. */
function isHealthy(state: ControllerState, partition: PartitionImage, live: (broker: BrokerId) => boolean): boolean {
  const { leader, isr, elr, lastKnownElr } = partition
  return elr.length + lastKnownElr.length === 0 && isr.includes(leader) && canLead(state, leader) && isr.every(live)
}
