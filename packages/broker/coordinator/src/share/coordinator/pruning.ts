import { ErrorCode } from '@gregor/protocol'
import type { InputOf, Mark, Pruning, ShareContext, ShareEffect, ShareShard } from './context.ts'
import type { ShareStateRecord } from './record-codec.ts'
import { snapshotOf, weightOf } from './stored-state.ts'

/**
 * The number of state batches written per step (about 200 KB). A share partition with more batches than this is written
 * in a separate step.
 */
const STEP_WEIGHT = 10_000

const STEP_TIMER = 1

/**
 * Starts a pruning round and marks the current end of the log. The round writes a new snapshot for each state whose
 * last snapshot is below the previous round's mark. After that, all records below the previous mark are obsolete. If
 * the log has not changed, no mark is set and nothing is rewritten.
 */
export function beginPruning(context: ShareContext, { requestId, highWatermark }: InputOf<'prune'>): ShareEffect[] {
  const { shard } = context
  const { mark } = shard
  shard.round++
  shard.mark = shard.hasObsolete ? { round: shard.round, offset: highWatermark } : undefined
  shard.hasObsolete = false
  shard.oversized.clear()
  const tombstones = removeOrphans(shard)
  if (mark === undefined) return [...tombstones, { type: 'respond', request: requestId, response: undefined }]
  return [...tombstones, nextStep({ requestId, mark, names: [...shard.states.keys()] })]
}

export function continuePruning({ shard, now }: ShareContext, pruning: Pruning): ShareEffect[] {
  const { names, mark } = pruning
  const records: ShareStateRecord[] = []
  for (let weight = 0; weight < STEP_WEIGHT && names.length > 0;) {
    const name = names.pop()!
    const state = shard.states.get(name)
    if (state === undefined || (shard.states.committed(name) ?? state).origin.round >= mark.round) continue
    records.push(snapshotOf(state, now.wallMs))
    weight += weightOf(state)
  }
  if (records.length === 0) return [isNeeded(shard, mark) ? giveUp(shard, pruning) : end(pruning, mark.offset)]
  const whenComplete = (errorCode: number): ShareEffect[] => [
    errorCode === ErrorCode.NONE ? nextStep(pruning) : giveUp(shard, pruning)
  ]
  return [{ type: 'append', records, completion: { responses: [], whenComplete } }]
}

const nextStep = (pruning: Pruning): ShareEffect => ({
  type: 'set-timer',
  timer: STEP_TIMER,
  delayMs: 0,
  input: { type: 'prune-on', pruning }
})

/**
 * True if the records below the mark are still needed. That is the case if they belong to a state that has been
 * deleted, but whose tombstone has not been committed yet.
 */
const isNeeded = ({ states }: ShareShard, mark: Mark): boolean =>
  [...states.committedEntries()].some(([, { origin }]) => origin.round < mark.round)

const end = ({ requestId }: Pruning, offset: number | undefined): ShareEffect => ({
  type: 'respond',
  request: requestId,
  response: offset
})

/** Abandons this round. A later round will retry. */
function giveUp(shard: ShareShard, pruning: Pruning): ShareEffect {
  shard.hasObsolete = true
  return end(pruning, undefined)
}

/** Removes the states of deleted topics. If the log rejects the removal, the next round retries. */
export function removeOrphans(shard: ShareShard): ShareEffect[] {
  const keys = Array.from(shard.states.entries(), ([, { origin }]) => origin.key)
  return keys
    .filter((key) => shard.leaderEpochOf(key) === undefined)
    .map((key) => {
      shard.hasObsolete = true
      return { type: 'append', records: [{ type: 'tombstone', key }], completion: { responses: [] } }
    })
}
