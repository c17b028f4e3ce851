import { err, type Offset, type Result } from '@gregor/base'
import {
  attributesOf,
  baseOffsetOf,
  batchBytesOf,
  ErrorCode,
  hasWholeBatch,
  isTransactional,
  leaderEpochOf,
  MAGIC_V2,
  magicOf,
  producerIdOf,
  setLeaderEpoch
} from '@gregor/protocol'
import { appendUnchanged } from '../append/append-batches.ts'
import { checkWritable } from '../append/check-writable.ts'
import { logName, type LogServices, type LogState } from '../log-state.ts'
import type { AppendRefusal } from '../types.ts'

/** Appends the batches of a fetch response from another cluster. Stops at the first invalid batch. */
export function appendCopied(
  state: LogState,
  services: LogServices,
  records: Buffer,
  leaderEpoch: number
): Result<{ readonly nextOffset: Offset }, AppendRefusal> {
  const refusal = checkWritable(state, services, 'client')
  if (refusal !== undefined) return err(refusal)
  let epoch = Math.max(0, state.epochs.latestEpoch)
  let end = 0
  // A fetch response may end with a partial batch.
  for (; hasWholeBatch(records, end); end += batchBytesOf(records, end)) {
    if (magicOf(records, end) !== MAGIC_V2) continue
    if (isTransactional(attributesOf(records, end)) && producerIdOf(records, end) > Number.MAX_SAFE_INTEGER) {
      const message = `the source's batch at offset ${baseOffsetOf(records, end)} belongs to a transaction whose producer id is 2^53 or more. Gregor cannot track such transactions`
      return err({ code: ErrorCode.INVALID_RECORD, message })
    }
    // The CRC does not cover the epoch.
    if (leaderEpochOf(records, end) < 0) setLeaderEpoch(records, end, epoch)
    epoch = Math.max(epoch, leaderEpochOf(records, end))
    if (epoch < leaderEpoch) continue
    const message = `the source has a batch with leader epoch ${epoch}, so the leader epoch of ${logName(state)} must first be raised from ${leaderEpoch}`
    return err({ code: ErrorCode.UNKNOWN_LEADER_EPOCH, message })
  }
  state.isFollowing = false
  return appendUnchanged(state, services, records.subarray(0, end), true)
}
