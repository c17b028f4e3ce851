import { err, ok, type Result } from '@gregor/base'
import {
  type BatchHeader,
  ErrorCode,
  hasValidCrc,
  hasWholeBatch,
  MAGIC_V2,
  magicOf,
  readBatchHeader
} from '@gregor/protocol'
import { activeSegment, logName, type LogState } from '../log-state.ts'
import type { AppendRefusal } from '../types.ts'

/** Validates the batch at position `at` in the leader's records. Returns undefined if the log already has it. */
export function checkReplicatedBatch(
  state: LogState,
  records: Buffer,
  at: number,
  allowsGaps: boolean
): Result<BatchHeader | undefined, AppendRefusal> {
  if (!hasWholeBatch(records, at) || magicOf(records, at) !== MAGIC_V2) {
    return err(corrupt(state, `no record batch starts at byte ${at} of the leader's records (${records.length} bytes)`))
  }
  const header = readBatchHeader(records, at)
  if (header.lastOffset < state.logEndOffset) return ok(undefined)
  const fault = faultOf(state, records, header, allowsGaps)
  return fault === undefined ? ok(header) : err(fault)
}

function faultOf(
  state: LogState,
  records: Buffer,
  header: BatchHeader,
  allowsGaps: boolean
): AppendRefusal | undefined {
  if (!hasValidCrc(records, header.position)) {
    return corrupt(state, `${describeBatch(header)} does not match its CRC`)
  }
  if (header.lastOffset < header.baseOffset) {
    return corrupt(state, `${describeBatch(header)} ends at ${header.lastOffset}`)
  }
  if (holdsStartOfEmptyLog(state, header)) return undefined
  // The leader's log has gaps only where it was compacted. Any other gap means that records were lost in transit.
  const follows = allowsGaps ? header.baseOffset >= state.logEndOffset : header.baseOffset === state.logEndOffset
  if (!follows) {
    const message = `the leader's batch starts at offset ${header.baseOffset}, but ${logName(state)} ends at ${state.logEndOffset}`
    return { code: ErrorCode.OFFSET_OUT_OF_RANGE, message }
  }
  const { latestEpoch } = state.epochs
  if (header.leaderEpoch < latestEpoch || header.leaderEpoch < 0) {
    const message = `${describeBatch(header)} has epoch ${header.leaderEpoch}, but ${logName(state)} has epoch ${latestEpoch}`
    return { code: ErrorCode.FENCED_LEADER_EPOCH, message }
  }
  return undefined
}

/**
 * The leader's log may start in the middle of a batch. A follower that starts fetching at that offset receives the
 * entire batch.
 */
function holdsStartOfEmptyLog(state: LogState, header: BatchHeader): boolean {
  return isEmpty(state) && header.baseOffset < state.logEndOffset && header.lastOffset >= state.logEndOffset
}

function isEmpty(state: LogState): boolean {
  return (
    state.segments.length === 1 && activeSegment(state).sizeBytes === 0 && state.logStartOffset === state.logEndOffset
  )
}

/** If several branches format the same number inline, V8 does so in front of them, even for a valid batch. */
function describeBatch({ baseOffset }: BatchHeader): string {
  return `the leader's batch at offset ${baseOffset}`
}

function corrupt(state: LogState, what: string): AppendRefusal {
  return { code: ErrorCode.CORRUPT_MESSAGE, message: `${what} (${logName(state)})` }
}
