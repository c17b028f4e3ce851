import type { ShareSnapshotValue } from '@gregor/protocol/messages/share-snapshot-value'
import type { ShareUpdateValue } from '@gregor/protocol/messages/share-update-value'
import type { SharePartitionKey, StateBatch } from '../share-states.ts'
import { countOf, mergeRanges, type Ranges, toBatches, toRanges } from './ranges.ts'
import type { ShareStateRecord } from './record-codec.ts'

/** An update without batches takes as many bytes in the log as so many batches. */
const UPDATE_WEIGHT = 4

/** Updates with so many batches, a megabyte, are worth a snapshot however few they are. */
const UPDATES_WEIGHT_MAX = 50_000

/** Changes that are not merged into the ranges yet, newest first. */
interface Unmerged {
  readonly ranges: Ranges
  /** Of this change and all earlier ones. */
  readonly weight: number
  readonly earlier: Unmerged | undefined
}

/** What the last snapshot of a state said, and no update changes. */
interface Origin extends Pick<ShareSnapshotValue, 'snapshotEpoch' | 'stateEpoch' | 'createTimestamp'> {
  readonly key: SharePartitionKey
  /** The round of pruning in which the snapshot was written; 0 for those that were loaded. */
  readonly round: number
}

/**
 * The state of one share partition. It is never changed, and shares its ranges with its predecessor: so an update costs
 * about its own size, and the undo log can keep each version.
 */
export interface StoredState extends Pick<ShareUpdateValue, 'leaderEpoch' | 'startOffset' | 'deliveryCompleteCount'> {
  readonly origin: Origin
  readonly ranges: Ranges
  readonly unmerged: Unmerged | undefined
  /** Updates in the log since the snapshot. */
  readonly updateCount: number
  readonly updatesWeight: number
}

export function fromSnapshot(key: SharePartitionKey, snapshot: ShareSnapshotValue, round: number): StoredState {
  const { snapshotEpoch, stateEpoch, createTimestamp, leaderEpoch, startOffset, deliveryCompleteCount } = snapshot
  return {
    origin: { key, snapshotEpoch, stateEpoch, createTimestamp, round },
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    ranges: toRanges(snapshot.stateBatches),
    unmerged: undefined,
    updateCount: 0,
    updatesWeight: 0
  }
}

/** Changes are merged when they weigh as much as the ranges: at once for a small state, and rarely for a large one. */
export function withUpdate(state: StoredState, update: ShareUpdateValue): StoredState {
  const weight = UPDATE_WEIGHT + update.stateBatches.length
  const startOffset = Math.max(state.startOffset, update.startOffset)
  const earlier = state.unmerged
  const unmerged = { ranges: toRanges(update.stateBatches), weight: weight + (earlier?.weight ?? 0), earlier }
  const merges = unmerged.weight >= countOf(state.ranges)
  return {
    origin: state.origin,
    leaderEpoch: Math.max(state.leaderEpoch, update.leaderEpoch),
    startOffset,
    deliveryCompleteCount: update.deliveryCompleteCount,
    ranges: merges ? merged({ ranges: state.ranges, unmerged, startOffset }) : state.ranges,
    unmerged: merges ? undefined : unmerged,
    updateCount: state.updateCount + 1,
    updatesWeight: state.updatesWeight + weight
  }
}

export const stateBatchesOf = (state: StoredState): StateBatch[] => toBatches(merged(state))

function merged({ ranges, unmerged, startOffset }: Pick<StoredState, 'ranges' | 'unmerged' | 'startOffset'>): Ranges {
  if (unmerged === undefined) return ranges
  const changes: Ranges[] = []
  for (let change: Unmerged | undefined = unmerged; change !== undefined; change = change.earlier)
    changes.push(change.ranges)
  return mergeRanges(ranges, changes, startOffset)
}

/** About the size of its snapshot, in batches. */
export const weightOf = ({ ranges, unmerged }: StoredState): number =>
  UPDATE_WEIGHT + countOf(ranges) + (unmerged?.weight ?? 0)

/**
 * Whether the next update is followed by a snapshot. A large state waits for updates of its own size, so that snapshots at
 * most double what is written.
 */
export function isSnapshotDue({ updateCount, updatesWeight, ranges }: StoredState, updateCountMax: number): boolean {
  return (updateCount + 1 >= updateCountMax || updatesWeight >= UPDATES_WEIGHT_MAX) && updatesWeight >= countOf(ranges)
}

export function snapshotOf(state: StoredState, writeTimestamp: number): ShareStateRecord {
  const { key, snapshotEpoch, stateEpoch, createTimestamp } = state.origin
  const { leaderEpoch, startOffset, deliveryCompleteCount } = state
  const value = {
    snapshotEpoch: nextSnapshotEpoch(snapshotEpoch),
    stateEpoch,
    leaderEpoch,
    startOffset,
    deliveryCompleteCount,
    createTimestamp,
    writeTimestamp,
    stateBatches: stateBatchesOf(state)
  }
  return { type: 'snapshot', key, value }
}

export const nextSnapshotEpoch = (epoch: number): number => (epoch + 1) % 2 ** 31
