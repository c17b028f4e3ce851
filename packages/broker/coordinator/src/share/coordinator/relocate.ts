// Finds share state that Kafka stored in the wrong partition of __share_group_state, and relocates it.
import { ErrorCode } from '@gregor/protocol'
import { type Adoption, COPIED } from '../../relocation/inputs.ts'
import { committedResponse } from '../../runtime/core.ts'
import { append, respond } from './calls.ts'
import type { InputOf, ShareContext, ShareEffect } from './context.ts'
import { snapshotOf } from './stored-state.ts'

export function listMisplacedStates({ shard, now }: ShareContext, input: InputOf<'list-misplaced'>): ShareEffect[] {
  const response = [...shard.states.committedEntries()]
    .filter(([name]) => input.isMisplaced(name))
    .map(([key, state]) => ({ key, records: [snapshotOf(state, now.wallMs)], isUndecided: false, isFinal: true }))
  return respond(input.requestId, response)
}

/**
 * Copies the state of a share partition to this coordinator partition. The state is not copied if the coordinator
 * partition has already created or deleted a state with the same key.
 */
export function adoptState({ shard }: ShareContext, { requestId, misplaced }: InputOf<'adopt'>): ShareEffect[] {
  const { states, deletedStates } = shard
  const { key } = misplaced
  const snapshot = misplaced.records[0]!
  if (!states.has(key) && deletedStates?.has(key) !== true && shard.leaderEpochOf(snapshot.key) !== undefined) {
    const reply = committedResponse<Adoption | number>(requestId, COPIED, (errorCode) => errorCode)
    return [append(shard, snapshot, reply)]
  }
  const isComplete = states.committed(key) !== undefined || deletedStates?.committed(key) === true
  return respond(requestId, { wasCopied: false, isComplete, isSuperseded: false, isAwaited: false })
}

export function releaseState({ shard }: ShareContext, { requestId, key }: InputOf<'release'>): ShareEffect[] {
  const state = shard.states.committed(key)
  if (state === undefined) return respond(requestId, ErrorCode.NONE)
  const reply = committedResponse(requestId, ErrorCode.NONE, (errorCode) => errorCode)
  return [append(shard, { type: 'tombstone', key: state.origin.key }, reply)]
}
