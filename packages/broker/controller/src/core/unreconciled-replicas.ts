import {
  forgetUnreconciled,
  isUncheckedSinceRecovery,
  type MetadataRecord,
  type PartitionRecord,
  unreconciledBrokers,
  unreconciledRecord
} from '@gregor/metadata'
import { electionKind } from './election-kind.ts'
import type { ControllerState } from './state.ts'

/** Returns the records that keep the lists of unreconciled replicas up to date when `records` are applied. */
export function trackUnreconciled(state: ControllerState, records: readonly MetadataRecord[]): MetadataRecord[] {
  return records.flatMap((record) => {
    if (record.type === 'removeTopic') return forgetUnreconciled(state.image, record.topicId)
    return record.type === 'partition' ? trackPartition(state, record) : []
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
  const known = unreconciledBrokers(image, after)
  if (known.length + added.length === 0) return []
  const brokers = [...new Set([...known, ...added])].filter((id) => !after.isr.includes(id))
  return brokers.join() === known.join() ? [] : [unreconciledRecord(after, brokers)]
}
