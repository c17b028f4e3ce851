import { type Assignment, filterPartitions, partitionsIn, subtract } from '../consumer/assignment.ts'
import type { GroupContext } from '../context.ts'
import { appendShareChange } from './changes.ts'
import { deletionOf, recordsAfterDeletion } from './delete-states.ts'
import { nextEpoch } from './epochs.ts'
import { initializationOf, recordsAfterInitialization, UNINITIALIZED_OFFSET } from './initialize-states.ts'
import type { ShareGroup } from './share-group.ts'
import { startJob } from './state-jobs.ts'
import { knowsTopic, partitionsOfTopics, topicsWithState } from './state-partitions.ts'

export function onUpkeepTimer(context: GroupContext, groupId: string): void {
  const soft = context.state.shareSoftState.get(groupId)
  if (soft !== undefined) soft.upkeepTimer = undefined
  const group = context.state.shareGroups.get(groupId)
  if (group !== undefined) runUpkeep(context, group)
}

/** Initializes or deletes share state as needed. A new coordinator can resume this work from the records alone. */
export function runUpkeep(context: GroupContext, group: ShareGroup): void {
  const { groupId, states } = group
  const { topics } = context.cluster
  const soft = context.shareSoftStateOf(groupId)
  if (soft.job !== undefined || soft.upkeepTimer !== undefined || context.cluster.whyNoShareGroups() !== undefined)
    return
  if (states.deleting.size > 0) return resumeDeletion(context, group)
  const subscribed = new Set([...group.members.entries()].flatMap(([, member]) => member.subscribedTopicNames))
  const missing = subtract(partitionsOfTopics(topics, subscribed), states.initialized)
  if (missing.size > 0) return initialize(context, group, missing)
  soft.failure = undefined
  const hasDeletedTopics = [...topicsWithState(states)].some((topicId) => topics.nameOf(topicId) === undefined)
  if (hasDeletedTopics) appendShareChange(context, groupId, nextEpoch(context, group, { states }).records)
}

function resumeDeletion(context: GroupContext, group: ShareGroup): void {
  const deletion = deletionOf(context, group, group.states.deleting)
  startJob(context, group.groupId, {
    ...deletion,
    finish(next, current, outcomes) {
      appendShareChange(next, current.groupId, recordsAfterDeletion(next, current, { ...deletion, outcomes }))
    }
  })
}

/**
 * When partitions are added to a known topic, the group starts reading them at offset 0, because `latest` would skip
 * their first records.
 */
function initialize(context: GroupContext, group: ShareGroup, missing: Assignment): void {
  const { states } = group
  const added = filterPartitions(subtract(missing, states.initializing), (topicId) => () => knowsTopic(states, topicId))
  const at = (startOffset: number, partitions: Assignment) =>
    Array.from(partitionsIn(partitions), ([topicId, partition]) => ({ topicId, partition, startOffset }))
  const starts = [...at(0, added), ...at(UNINITIALIZED_OFFSET, subtract(missing, added))]
  const { records, calls } = initializationOf(context, group, starts)
  startJob(context, group.groupId, {
    records,
    calls,
    finish(next, current, outcomes) {
      appendShareChange(next, current.groupId, recordsAfterInitialization(next, current, { calls, outcomes }))
    }
  })
}
