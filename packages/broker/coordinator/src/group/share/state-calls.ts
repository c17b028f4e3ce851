import { PartitionIndex, TopicId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { SharePartitionKey, ShareStates, StateOutcome, StateStart, Ticket } from '../../share/share-states.ts'

export interface StateCall {
  readonly topicId: string
  readonly partition: number
  /** The initial state. If undefined, the state is deleted. */
  readonly start?: Omit<StateStart, 'ticket'>
}

/** The calls that the core wants to make to the share coordinators for one group. */
export interface StateTask {
  readonly type: 'share-task'
  readonly group: string
  readonly calls: readonly StateCall[]
}

export interface CallOutcome extends StateOutcome {
  /** The epoch of the newer state that fenced the call, if any. */
  readonly stateEpoch?: number
}

export const stateKey = (groupId: string, topicId: string, partition: number): SharePartitionKey => ({
  groupId,
  topicId: TopicId(topicId),
  partition: PartitionIndex(partition)
})

/** Makes all calls in one event-loop iteration, so that they are batched. */
export function runStateTask(
  states: ShareStates,
  { group, calls }: StateTask,
  ticket: Ticket
): Promise<readonly CallOutcome[]> {
  return Promise.all(
    calls.map(async ({ topicId, partition, start }) => {
      const key = stateKey(group, topicId, partition)
      if (start === undefined) return states.delete(key, ticket)
      const outcome = await states.initialize(key, { ...start, ticket })
      if (outcome.errorCode !== ErrorCode.FENCED_STATE_EPOCH) return outcome
      return { ...outcome, stateEpoch: (await states.readSummary(key)).stateEpoch }
    })
  )
}
