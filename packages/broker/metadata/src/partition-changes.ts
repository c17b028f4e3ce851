import { type BrokerId, invariant, type TopicId } from '@gregor/base'
import { finalizedLevel, gregorVersion } from './features.ts'
import type { ChangedFields, MetadataRecord, PartitionRecord } from './records.ts'
import { sameBrokers } from './same-brokers.ts'
import type { MetadataImage, PartitionImage } from './types.ts'

/**
 * At this `gregor.version` level and above, metadata log entries carry only the changed fields, and voters relay the
 * entries.
 */
export const LARGE_CLUSTER_LEVEL = 4

export function hasLargeClusterFormats(image: Pick<MetadataImage, 'featureLevels'>): boolean {
  return finalizedLevel(image, gregorVersion) >= LARGE_CLUSTER_LEVEL
}

/**
 * Reduces the partition records in a sequence of log entries to their changed fields, if the cluster's feature level
 * allows that. `image` must be the state before the first entry.
 */
export function withOnlyChanges(
  image: MetadataImage,
  entries: readonly (readonly MetadataRecord[])[]
): readonly (readonly MetadataRecord[])[] {
  if (!hasLargeClusterFormats(image)) return entries
  // Once a record has changed a partition, `image` is outdated for that partition, so its later records are kept in
  // full.
  const replaced = new Set<PartitionImage>()
  const removed = new Set<TopicId>()
  const changeOf = (record: PartitionRecord): ChangedFields | undefined => {
    const before = image.partition(record.topicId, record.partition)
    if (before === undefined || replaced.has(before) || removed.has(record.topicId)) return undefined
    replaced.add(before)
    return record.partitionEpoch === before.partitionEpoch + 1 ? changedFields(before, record) : undefined
  }
  return entries.map((records) => {
    const short: MetadataRecord[] = []
    let changes: ChangedFields[] = []
    for (const record of records) {
      if (record.type === 'removeTopic') removed.add(record.topicId)
      const change = record.type === 'partition' ? changeOf(record) : undefined
      const last = short.at(-1)
      if (change === undefined || record.type !== 'partition') short.push(record)
      else if (last?.type === 'partitionChanges' && last.changes === changes && last.topicId === record.topicId) {
        changes.push(change)
      } else {
        changes = [change]
        short.push({ type: 'partitionChanges', topicId: record.topicId, changes })
      }
    }
    return short
  })
}

function changedFields(before: PartitionImage, after: PartitionRecord): ChangedFields {
  return {
    partition: after.partition,
    partitionEpoch: after.partitionEpoch,
    replicas: ifChanged(before.replicas, after.replicas),
    isr: ifChanged(before.isr, after.isr),
    elr: ifChanged(before.elr, after.elr),
    lastKnownElr: ifChanged(before.lastKnownElr, after.lastKnownElr),
    leader: before.leader === after.leader ? undefined : after.leader,
    leaderEpoch: before.leaderEpoch === after.leaderEpoch ? undefined : after.leaderEpoch
  }
}

function ifChanged(before: readonly BrokerId[], after: readonly BrokerId[]): readonly BrokerId[] | undefined {
  return sameBrokers(before, after) ? undefined : after
}

/** Expands a partition change into a complete partition record. */
export function completeRecord(before: PartitionImage | undefined, change: ChangedFields): PartitionRecord {
  const { partition, partitionEpoch } = change
  invariant(
    before !== undefined && before.partitionEpoch + 1 === partitionEpoch,
    'a partition change does not directly follow the current partition epoch',
    { topic: before?.topic, partition, partitionEpoch, currentEpoch: before?.partitionEpoch }
  )
  return {
    type: 'partition',
    topicId: before.topicId,
    partition,
    replicas: change.replicas ?? before.replicas,
    isr: change.isr ?? before.isr,
    elr: change.elr ?? before.elr,
    lastKnownElr: change.lastKnownElr ?? before.lastKnownElr,
    leader: change.leader ?? before.leader,
    leaderEpoch: change.leaderEpoch ?? before.leaderEpoch,
    partitionEpoch
  }
}
