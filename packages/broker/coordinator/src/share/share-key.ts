import type { SavedState, SharePartitionKey, StateSummary } from './share-states.ts'

/** Kafka's name of a share partition. It selects the partition of __share_group_state, and FindCoordinator takes it. */
export const shareKeyName = ({ groupId, topicId, partition }: SharePartitionKey): string =>
  `${groupId}:${topicId}:${partition}`

/** Whether a text is such a name. The id of the group may have colons itself. */
export const isShareKeyName = (name: string): boolean => /.:[\w-]{22}:\d{1,10}$/s.test(name)

/** The answer to any call that finds no state. */
export function withoutState(errorCode: number, errorMessage: string | null = null): SavedState & StateSummary {
  const unknown = { leaderEpoch: -1, startOffset: -1, deliveryCompleteCount: -1 }
  return { errorCode, errorMessage, stateEpoch: 0, ...unknown, stateBatches: [] }
}
