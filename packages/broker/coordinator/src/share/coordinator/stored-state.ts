import type { ShareSnapshotValue } from '@gregor/protocol/messages/share-snapshot-value'
import type { ShareUpdateValue } from '@gregor/protocol/messages/share-update-value'
import { notesWeight, type RecordNote, type SharePartitionKey } from '../share-states.ts'
import { mergeNotes } from './notes.ts'
import { countOf, endOf, mergeRanges, type Ranges, toBatches, toRanges } from './ranges.ts'
import type { ShareStateRecord } from './record-codec.ts'

/** The fixed overhead of an update in the log, expressed as a number of batches. */
const UPDATE_WEIGHT = 4

/**
 * A snapshot is written once the updates contain a total of this many batches (about 1 MB), even if the number of
 * updates is small.
 */
const UPDATES_WEIGHT_MAX = 50_000

/** Changes that have not been merged into the ranges yet, newest first. */
interface Unmerged {
  readonly ranges: Ranges
  readonly notes: readonly RecordNote[]
  /** The total weight of this change and all earlier ones. */
  readonly weight: number
  readonly earlier: Unmerged | undefined
}

/** The snapshot fields that an update never changes. */
interface Origin extends Pick<ShareSnapshotValue, 'snapshotEpoch' | 'stateEpoch' | 'createTimestamp' | 'ticket'> {
  readonly key: SharePartitionKey
  /** The pruning round in which the snapshot was written, or 0 if it was loaded from the log. */
  readonly round: number
}

/**
 * The state of one share partition. The state is immutable and shares its ranges with the previous version. An update
 * therefore takes up only about as much memory as the change itself, which lets the undo log keep every version.
 */
export interface StoredState extends Pick<
  ShareUpdateValue,
  'leaderEpoch' | 'startOffset' | 'deliveryCompleteCount' | 'logEpochs'
> {
  readonly origin: Origin
  readonly ranges: Ranges
  readonly notes: readonly RecordNote[]
  /** The size of the ranges and notes, in batches. */
  readonly mergedWeight: number
  readonly unmerged: Unmerged | undefined
  /** The number of updates in the log since the snapshot. */
  readonly updateCount: number
  readonly updatesWeight: number
}

export function fromSnapshot(key: SharePartitionKey, snapshot: ShareSnapshotValue, round: number): StoredState {
  const { snapshotEpoch, stateEpoch, createTimestamp, leaderEpoch, startOffset, deliveryCompleteCount } = snapshot
  return {
    origin: { key, snapshotEpoch, stateEpoch, createTimestamp, ticket: snapshot.ticket, round },
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    logEpochs: snapshot.logEpochs,
    ...weighed(toRanges(snapshot.stateBatches), snapshot.notes),
    unmerged: undefined,
    updateCount: 0,
    updatesWeight: 0
  }
}

/**
 * Applies an update. Changes accumulate until they are as large as the stored ranges, and are merged only then. As a
 * result, merges are rare for a large state.
 */
export function withUpdate(state: StoredState, update: ShareUpdateValue): StoredState {
  const weight = UPDATE_WEIGHT + update.stateBatches.length + notesWeight(update.notes)
  const startOffset = Math.max(state.startOffset, update.startOffset)
  const earlier = state.unmerged
  const unmerged = {
    ranges: toRanges(update.stateBatches),
    notes: update.notes,
    weight: weight + (earlier?.weight ?? 0),
    earlier
  }
  const merges = unmerged.weight >= state.mergedWeight
  const { ranges, notes, mergedWeight } = merges ? merged({ ...state, unmerged, startOffset }) : state
  return {
    origin: state.origin,
    leaderEpoch: Math.max(state.leaderEpoch, update.leaderEpoch),
    startOffset,
    deliveryCompleteCount: update.deliveryCompleteCount,
    // An update without epochs comes from an older broker, which may have advanced the state in another log.
    logEpochs: update.logEpochs,
    ranges,
    notes,
    mergedWeight,
    unmerged: merges ? undefined : unmerged,
    updateCount: state.updateCount + 1,
    updatesWeight: state.updatesWeight + weight
  }
}

type Content = Pick<StoredState, 'ranges' | 'notes' | 'mergedWeight'>

const weighed = (ranges: Ranges, notes: readonly RecordNote[]): Content => ({
  ranges,
  notes,
  mergedWeight: countOf(ranges) + notesWeight(notes)
})

/** Returns the ranges and notes with all changes applied. */
export function merged(state: StoredState): Content {
  const { unmerged, startOffset } = state
  if (unmerged === undefined) return state
  const changes: Unmerged[] = []
  for (let change: Unmerged | undefined = unmerged; change !== undefined; change = change.earlier) changes.push(change)
  const ranges = mergeRanges(
    state.ranges,
    changes.map((change) => change.ranges),
    startOffset
  )
  const notes = [...state.notes, ...changes.flatMap((change) => change.notes)]
  return weighed(ranges, mergeNotes(notes, ranges, startOffset))
}

/** The offset after the last record that the group has seen. */
export function seenEndOf({ startOffset, ranges, unmerged }: StoredState): number {
  let end = Math.max(startOffset, endOf(ranges))
  for (let change = unmerged; change !== undefined; change = change.earlier) end = Math.max(end, endOf(change.ranges))
  return end
}

/** The approximate size of the state's snapshot, in batches. */
export const weightOf = ({ mergedWeight, unmerged }: StoredState): number =>
  UPDATE_WEIGHT + mergedWeight + (unmerged?.weight ?? 0)

/**
 * Whether the next update should be followed by a snapshot. For a large state, the snapshot is delayed until the
 * updates are as large as the state itself. This way, snapshots at most double the amount of data written.
 */
export function isSnapshotDue(
  { updateCount, updatesWeight, mergedWeight }: StoredState,
  updateCountMax: number
): boolean {
  return (updateCount + 1 >= updateCountMax || updatesWeight >= UPDATES_WEIGHT_MAX) && updatesWeight >= mergedWeight
}

export function snapshotOf(state: StoredState, writeTimestamp: number): ShareStateRecord {
  const { key, snapshotEpoch, stateEpoch, createTimestamp, ticket } = state.origin
  const { leaderEpoch, startOffset, deliveryCompleteCount, logEpochs } = state
  const { ranges, notes } = merged(state)
  const value = {
    snapshotEpoch: nextSnapshotEpoch(snapshotEpoch),
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    createTimestamp,
    writeTimestamp,
    stateBatches: toBatches(ranges),
    logEpochs,
    notes,
    ticket
  }
  return { type: 'snapshot', key, value }
}

export const nextSnapshotEpoch = (epoch: number): number => (epoch + 1) % 2 ** 31
