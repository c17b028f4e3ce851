import { NO_EPOCH } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ShareUpdateValue } from '@gregor/protocol/messages/share-update-value'
import { coordinatorAppendError } from '../../runtime/append-outcome.ts'
import type { CommittedResponse, RequestId } from '../../runtime/core.ts'
import { shareKeyName, withoutState } from '../share-key.ts'
import {
  DeliveryState,
  REPLACES_STATE,
  type SavedState,
  type SharePartitionKey,
  type StateBatch,
  type StateChange,
  type StateOutcome,
  type Ticket
} from '../share-states.ts'
import type { InputOf, ShareContext, ShareEffect, ShareShard } from './context.ts'
import { mergeNotes } from './notes.ts'
import { isValidBatch, mergeRanges, toBatches, toRanges } from './ranges.ts'
import type { ShareStateRecord } from './record-codec.ts'
import {
  isSnapshotDue,
  merged,
  seenEndOf,
  nextSnapshotEpoch,
  snapshotOf,
  type StoredState,
  withUpdate
} from './stored-state.ts'

type Rejection = ReturnType<typeof withoutState>

const success: StateOutcome = { errorCode: ErrorCode.NONE, errorMessage: null }
const unknownPartition = withoutState(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'The topic has no such partition')
const notInitialized = withoutState(ErrorCode.INVALID_REQUEST, 'The share group has no state for this partition')
const newerState = withoutState(ErrorCode.FENCED_STATE_EPOCH, 'The state of the share partition was reinitialized')
const newerLeader = withoutState(ErrorCode.FENCED_LEADER_EPOCH, 'The partition has a newer leader')
const invalidBatch = withoutState(
  ErrorCode.INVALID_REQUEST,
  'A state batch has invalid offsets, an invalid state or an invalid count'
)

/** Replaces the state. A retry is a no-op, because leaders may have updated the state since the first attempt. */
export function initialize({ shard, now }: ShareContext, input: InputOf<'initialize'>): ShareEffect[] {
  const { requestId, key, stateEpoch, startOffset, ticket, stateBatches = [], notes = [] } = input
  const epoch = shard.leaderEpochOf(key)
  if (epoch === undefined) return respond(requestId, unknownPartition)
  if (!stateBatches.every(isValidBatch) || (startOffset < 0 && stateBatches.length > 0))
    return respond(requestId, invalidBatch)
  const state = shard.states.get(shareKeyName(key))
  if (state !== undefined && (stateEpoch < state.origin.stateEpoch || precedes(ticket, state.origin.ticket)))
    return respond(requestId, newerState)
  if (stateEpoch === state?.origin.stateEpoch && !precedes(state.origin.ticket, ticket)) {
    return [save(shard, { type: 'update', key, value: unchanged(state) }, requestId, success)]
  }
  const ranges = mergeRanges([], [toRanges(stateBatches)], startOffset)
  const batches = toBatches(ranges)
  const value = {
    snapshotEpoch: state === undefined ? 0 : nextSnapshotEpoch(state.origin.snapshotEpoch),
    stateEpoch,
    leaderEpoch: -1,
    startOffset,
    deliveryCompleteCount: startOffset < 0 ? -1 : doneCountOf(batches),
    createTimestamp: now.wallMs,
    writeTimestamp: now.wallMs,
    stateBatches: batches,
    // The offsets were chosen in the log as it is now, which may lose records before a leader reads the state.
    logEpochs: startOffset > 0 || batches.length > 0 ? [{ epoch, startOffset }] : [],
    notes: mergeNotes(notes, ranges, startOffset),
    ticket
  }
  return [save(shard, { type: 'snapshot', key, value }, requestId, success)]
}

/** Tickets from different partitions are not ordered. An older broker sends no ticket, which reads as partition -1. */
const precedes = (one: Ticket, other: Ticket): boolean =>
  one.coordinatorPartition === other.coordinatorPartition &&
  (one.coordinatorEpoch - other.coordinatorEpoch || one.sequence - other.sequence) < 0

/**
 * Every read by a leader writes a record, even if the leader epoch is already known. Once that record is committed, we know that
 * everything in the response is committed and that this broker was still the coordinator.
 */
export function read({ shard }: ShareContext, { requestId, key, leaderEpoch }: InputOf<'read'>): ShareEffect[] {
  const isLeader = leaderEpoch !== NO_EPOCH
  const state = isLeader ? shard.states.get(shareKeyName(key)) : shard.states.committed(shareKeyName(key))
  if (state === undefined) return respond(requestId, whyMissing(shard, key))
  if (isLeader && leaderEpoch < state.leaderEpoch) return respond(requestId, newerLeader)
  let content: ReturnType<typeof merged> | undefined
  const saved: SavedState = {
    ...success,
    stateEpoch: state.origin.stateEpoch,
    startOffset: state.startOffset,
    logEpochs: state.logEpochs,
    // Build the rest lazily, because it may not fit in the response.
    get stateBatches() {
      return toBatches((content ??= merged(state)).ranges)
    },
    get notes() {
      return (content ??= merged(state)).notes
    }
  }
  if (!isLeader) return respond(requestId, saved)
  return [save(shard, { type: 'update', key, value: { ...unchanged(state), leaderEpoch } }, requestId, saved)]
}

export function write({ shard, now }: ShareContext, { requestId, key, change }: InputOf<'write'>): ShareEffect[] {
  const name = shareKeyName(key)
  const state = shard.states.get(name)
  if (state === undefined) return respond(requestId, whyMissing(shard, key))
  const rejection = checkChange(state, change)
  if (rejection !== undefined) return respond(requestId, rejection)
  if (change.deliveryCompleteCount === REPLACES_STATE) {
    return [save(shard, snapshotOf(replaced(state, change), now.wallMs), requestId, success)]
  }
  const value = updateOf(state, change)
  const update = save(shard, { type: 'update', key, value }, requestId, success)
  const updateCountMax = shard.settings['share.coordinator.snapshot.update.records.per.snapshot']
  if (!isSnapshotDue(state, updateCountMax) || shard.oversized.has(name)) return [update]
  // The snapshot is written in addition to the update, not instead of it. That way, the update is saved even if the
  // snapshot is too large.
  const whenComplete = (errorCode: number): ShareEffect[] => {
    if (errorCode === ErrorCode.MESSAGE_TOO_LARGE) shard.oversized.add(name)
    return []
  }
  const records = [snapshotOf(withUpdate(state, value), now.wallMs)]
  return [update, { type: 'append', records, completion: { responses: [], whenComplete } }]
}

export function readSummary({ shard }: ShareContext, { requestId, key }: InputOf<'read-summary'>): ShareEffect[] {
  if (shard.leaderEpochOf(key) === undefined) return respond(requestId, unknownPartition)
  const state = shard.states.committed(shareKeyName(key))
  if (state === undefined) return respond(requestId, withoutState(ErrorCode.NONE))
  const { origin, leaderEpoch, startOffset, deliveryCompleteCount, logEpochs } = state
  return respond(requestId, {
    ...success,
    stateEpoch: origin.stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    logEpochs,
    seenEndOffset: seenEndOf(state),
    revision: [origin.createTimestamp, origin.stateEpoch, origin.snapshotEpoch, state.updateCount].join('.')
  })
}

/** Writes a tombstone even if the state is missing, because the record that removed it may not be committed yet. */
export function deleteState({ shard }: ShareContext, { requestId, key, ticket }: InputOf<'delete'>): ShareEffect[] {
  const state = shard.states.get(shareKeyName(key))
  if (state !== undefined && precedes(ticket, state.origin.ticket)) return respond(requestId, newerState)
  return [save(shard, { type: 'tombstone', key }, requestId, success)]
}

/** Returns the error for missing state. Reads and writes must fail rather than assume a start offset of 0. */
const whyMissing = (shard: ShareShard, key: SharePartitionKey): Rejection =>
  shard.leaderEpochOf(key) === undefined ? unknownPartition : notInitialized

/**
 * A leader may write only to the state that it has read. A group's epochs are reset when the group is recreated, so an
 * equal or higher state epoch does not prove that the leader has read this state.
 */
function checkChange(state: StoredState, change: StateChange): Rejection | undefined {
  if (change.leaderEpoch < state.leaderEpoch) return newerLeader
  if (change.stateEpoch !== state.origin.stateEpoch || state.leaderEpoch < 0) return newerState
  return change.stateBatches.every(isValidBatch) ? undefined : invalidBatch
}

function doneCountOf(stateBatches: readonly StateBatch[]): number {
  const doneCount = stateBatches
    .filter(
      ({ deliveryState }) => deliveryState === DeliveryState.acknowledged || deliveryState === DeliveryState.archived
    )
    .reduce((count, { firstOffset, lastOffset }) => count + lastOffset - firstOffset + 1, 0)
  return Math.min(doneCount, 2 ** 31 - 1)
}

function replaced(state: StoredState, change: StateChange): StoredState {
  const { leaderEpoch, startOffset, stateBatches, logEpochs, notes } = change
  return {
    ...state,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount: doneCountOf(stateBatches),
    ranges: toRanges(stateBatches),
    logEpochs,
    notes,
    unmerged: undefined
  }
}

/**
 * A change that arrives late never moves the state backwards. The number of completed records is counted from the start
 * offset. As long as that offset stays the same, the number can only increase.
 */
function updateOf(state: StoredState, change: StateChange): ShareUpdateValue {
  const startOffset = change.startOffset < 0 ? state.startOffset : change.startOffset
  const ahead = startOffset - state.startOffset || change.deliveryCompleteCount - state.deliveryCompleteCount
  const hasOlderLog = (change.logEpochs.at(-1)?.epoch ?? Infinity) < (state.logEpochs.at(-1)?.epoch ?? -1)
  return {
    snapshotEpoch: state.origin.snapshotEpoch,
    leaderEpoch: change.leaderEpoch,
    startOffset: Math.max(startOffset, state.startOffset),
    deliveryCompleteCount: (ahead > 0 ? change : state).deliveryCompleteCount,
    stateBatches: change.stateBatches,
    logEpochs: (hasOlderLog ? state : change).logEpochs,
    notes: change.notes
  }
}

function unchanged({
  origin,
  leaderEpoch,
  startOffset,
  deliveryCompleteCount,
  logEpochs
}: StoredState): ShareUpdateValue {
  return {
    snapshotEpoch: origin.snapshotEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    stateBatches: [],
    logEpochs,
    notes: []
  }
}

export function respond<Response>(request: RequestId<Response>, response: NoInfer<Response>): ShareEffect[] {
  return [{ type: 'respond', request, response }]
}

function save<Response>(
  shard: ShareShard,
  record: ShareStateRecord,
  request: RequestId<Response>,
  response: Response
): ShareEffect {
  return append(shard, record, { request, response, failure: notSaved })
}

export function append(shard: ShareShard, record: ShareStateRecord, response: CommittedResponse): ShareEffect {
  shard.hasObsolete = true
  return { type: 'append', records: [record], completion: { responses: [response] } }
}

function notSaved(errorCode: number): Rejection {
  const message = `__share_group_state rejected the change: ${errorInfo(errorCode).name}`
  return withoutState(coordinatorAppendError(errorCode) ?? errorCode, message)
}
