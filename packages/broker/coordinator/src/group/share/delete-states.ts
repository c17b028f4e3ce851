import { ErrorCode } from '@gregor/protocol'
import { partitionsIn } from '../consumer/assignment.ts'
import type { GroupContext } from '../context.ts'
import { nextEpoch } from './epochs.ts'
import type { ShareRecord } from './records.ts'
import type { ShareGroup } from './share-group.ts'
import type { CallOutcome, StateCall } from './state-calls.ts'
import { forgetTopics, markDeleting, namesOf, partitionsOfTopics } from './state-partitions.ts'

interface Deletion {
  readonly topicIds: ReadonlySet<string>
  readonly records: readonly ShareRecord[]
  readonly calls: readonly StateCall[]
}

type FinishedDeletion = Deletion & { readonly outcomes: readonly CallOutcome[] }

/**
 * Returns the records and calls that delete all share state for these topics. The records mark entire topics as being
 * deleted, rather than individual partitions.
 */
export function deletionOf(context: GroupContext, group: ShareGroup, topicIds: ReadonlySet<string>): Deletion {
  const { topics } = context.cluster
  const partitions = partitionsOfTopics(topics, namesOf(topics, topicIds))
  return {
    topicIds,
    records: nextEpoch(context, group, { states: markDeleting(group.states, topicIds) }).records,
    calls: Array.from(partitionsIn(partitions), ([topicId, partition]) => ({ topicId, partition }))
  }
}

/** Returns an error for each topic whose state may still exist. */
export function deletionFailures({ calls, outcomes }: FinishedDeletion): ReadonlyMap<string, CallOutcome> {
  const byTopic = calls.map(({ topicId }, index) => [topicId, outcomes[index]!] as const)
  return new Map(byTopic.filter(([, { errorCode }]) => errorCode !== ErrorCode.NONE))
}

/** Returns the records that remove the topics whose state is fully deleted. Deletion is retried for the others. */
export function recordsAfterDeletion(
  context: GroupContext,
  group: ShareGroup,
  deletion: FinishedDeletion
): readonly ShareRecord[] {
  const failures = deletionFailures(deletion)
  const states = forgetTopics(group.states, (topicId) => deletion.topicIds.has(topicId) && !failures.has(topicId))
  return nextEpoch(context, group, { states }).records
}
