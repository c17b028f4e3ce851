import type { BrokerId } from '@gregor/base'
import type { BrokerRegistration, MetadataRecord, PartitionRecord } from '@gregor/metadata'
import { changePartition } from './partition-change.ts'
import { canLead, type ControllerState } from './state.ts'
import { partitionRules, topicRules } from './topic-rules.ts'

/** Fences a broker, removes it from all ISRs and takes away all of its leaderships. */
export function fence(state: ControllerState, broker: BrokerRegistration): MetadataRecord[] {
  return [...withdraw(state, broker.id), fencingRecord(broker, { fenced: true })]
}

/** Like `fence`, but for a controlled shutdown. The broker stays unfenced so that it can still redirect clients. */
export function startShutdown(state: ControllerState, broker: BrokerRegistration): MetadataRecord[] {
  return [fencingRecord(broker, { inControlledShutdown: true }), ...withdraw(state, broker.id)]
}

/** Unfences a broker and makes it the leader of the partitions that were waiting for it. */
export function unfence(state: ControllerState, broker: BrokerRegistration): MetadataRecord[] {
  const rules = topicRules(state.image, state.config)
  const mayLead = (other: BrokerId): boolean => other === broker.id || canLead(state, other)
  const records: MetadataRecord[] = [fencingRecord(broker, { fenced: false, inControlledShutdown: false })]
  for (const partition of state.image.partitionsOf(broker.id)) {
    if (mayLead(partition.leader)) continue
    const record = changePartition(partition, {}, partitionRules(state, partition, rules(partition.topic), mayLead))
    if (record !== undefined) records.push(record)
  }
  return records
}

/** Returns the records that remove a broker from all ISRs and take away all of its leaderships. */
function withdraw(state: ControllerState, broker: BrokerId): PartitionRecord[] {
  const rules = topicRules(state.image, state.config)
  const mayLead = (other: BrokerId): boolean => other !== broker && canLead(state, other)
  const records: PartitionRecord[] = []
  for (const partition of state.image.partitionsOf(broker)) {
    if (partition.leader !== broker && !partition.isr.includes(broker)) continue
    const isr = partition.isr.filter((other) => other !== broker)
    const conditions = partitionRules(state, partition, rules(partition.topic), mayLead)
    const record = changePartition(partition, { isr }, conditions)
    if (record !== undefined) records.push(record)
  }
  return records
}

function fencingRecord(
  { id, epoch, fenced, inControlledShutdown }: BrokerRegistration,
  change: { readonly fenced?: boolean; readonly inControlledShutdown?: boolean }
): MetadataRecord {
  return { type: 'brokerFencing', brokerId: id, brokerEpoch: epoch, fenced, inControlledShutdown, ...change }
}
