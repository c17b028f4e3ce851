import { ErrorCode } from '@gregor/protocol'
import type { DeliveryProgress } from '../../share/share-states.ts'
import { assignmentOf } from '../consumer/assignment.ts'
import type { GroupContext } from '../context.ts'
import { nextEpoch } from './epochs.ts'
import type { ShareRecord } from './records.ts'
import type { ShareGroup } from './share-group.ts'
import type { CallOutcome, StateCall } from './state-calls.ts'
import { markInitialized, addNewTopics, namesOf, partitionsOfTopics } from './state-partitions.ts'

/** This value tells the partition leader to choose a start offset according to share.auto.offset.reset. */
export const UNINITIALIZED_OFFSET = -1

export interface PartitionStart extends Partial<DeliveryProgress> {
  readonly topicId: string
  readonly partition: number
  readonly startOffset: number
}

/**
 * Returns the records and calls that are needed to create or replace share state. Each attempt uses a new group epoch
 * as its state epoch. The new epoch fences earlier attempts that arrive late. It also fences leaders that have read the
 * old state.
 */
export function initializationOf(
  context: GroupContext,
  group: ShareGroup,
  starts: readonly PartitionStart[]
): { readonly records: readonly ShareRecord[]; readonly calls: readonly StateCall[] } {
  const { topics } = context.cluster
  const names = namesOf(topics, new Set(starts.map(({ topicId }) => topicId)))
  const states = addNewTopics(group.states, partitionsOfTopics(topics, names))
  const { epoch: stateEpoch, records } = nextEpoch(context, group, { states })
  return {
    records,
    calls: starts.map(({ topicId, partition, ...start }) => ({ topicId, partition, start: { stateEpoch, ...start } }))
  }
}

/** Returns the records that mark the successfully initialized partitions as initialized and assign them to members. */
export function recordsAfterInitialization(
  context: GroupContext,
  group: ShareGroup,
  { calls, outcomes }: { readonly calls: readonly StateCall[]; readonly outcomes: readonly CallOutcome[] }
): readonly ShareRecord[] {
  const done = calls.filter((_, index) => outcomes[index]!.errorCode === ErrorCode.NONE)
  const partitions = assignmentOf(done.map(({ topicId, partition }) => ({ topicId, partitions: [partition] })))
  return nextEpoch(context, group, { states: markInitialized(group.states, partitions) }).records
}
