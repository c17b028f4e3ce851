import { isUncheckedSinceRecovery, kinds, type MetadataRecord, type PartitionRecord } from '@gregor/metadata'
import { electionKind } from './election-kind.ts'
import type { ControllerState } from './state.ts'

/** Returns the records that keep the lists of unreconciled replicas up to date when `records` are applied. */
export function trackUnreconciled(state: ControllerState, records: readonly MetadataRecord[]): MetadataRecord[] {
  return records.flatMap((record) => {
    if (record.type === 'partition') return trackPartition(state, record)
    const forgotten = record.type === 'removeTopic' ? state.image.unreconciled.entries(record.topicId) : []
    return forgotten.map(([topicId, partition]) => kinds.unreconciled.record(topicId, partition, undefined))
  })
}

function trackPartition({ image }: ControllerState, after: PartitionRecord): MetadataRecord[] {
  if (!image.topics.has(after.topicId)) return []
  const before = image.partition(after.topicId, after.partition)
  // A broker that missed a recovery may have hosted the partition under the lost quorum, even if it is only added now.
  const added =
    electionKind(before, after) === 'unclean'
      ? before!.replicas
      : after.replicas.filter((id) => before?.replicas.includes(id) !== true && isUncheckedSinceRecovery(image, id))
  const known = image.unreconciled.get(after.topicId, after.partition) ?? []
  if (known.length + added.length === 0) return []
  const brokers = [...new Set([...known, ...added])].filter((id) => !after.isr.includes(id))
  if (brokers.join() === known.join()) return []
  return [kinds.unreconciled.record(after.topicId, after.partition, brokers.length > 0 ? brokers : undefined)]
}
