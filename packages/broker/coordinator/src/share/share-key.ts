import type { SavedState, SharePartitionKey, StateSummary } from './share-states.ts'

/** Kafka's key for a share partition, as used in FindCoordinator. It selects the partition of __share_group_state. */
export const shareKeyName = ({ groupId, topicId, partition }: SharePartitionKey): string =>
  `${groupId}:${topicId}:${partition}`

/** Whether a string is a share partition key. The group id may itself contain colons. */
export const isShareKeyName = (name: string): boolean => /.:[\w-]{22}:\d{1,10}$/s.test(name)

/** The result of a call when there is no state to return. */
export function withoutState(errorCode: number, errorMessage: string | null = null): SavedState & StateSummary {
  const unknown = { leaderEpoch: -1, startOffset: -1, deliveryCompleteCount: -1, seenEndOffset: -1, revision: '' }
  return { errorCode, errorMessage, stateEpoch: 0, ...unknown, stateBatches: [], logEpochs: [], notes: [] }
}
