import { err, invariant, LeaderEpoch, Offset, ok, type Result, TimestampMs } from '@gregor/base'
import {
  batchBytesOf,
  type BatchHeader,
  readBatchHeader,
  setBaseOffset,
  setLeaderEpoch,
  setLogAppendTime
} from '@gregor/protocol'
import { pushAborted } from '../index/transaction-index.ts'
import { usesLogAppendTime } from '../log-config.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import { forgetAmbiguousProducers } from '../mirror/forget-producers.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import type { ProducerBatch } from '../producers/producer-entry.ts'
import { trackProducer } from '../producers/track-producer.ts'
import { mustRoll, placeBatch, type PlacedBatch, Segment } from '../segment/segment.ts'
import type { AppendedBatch, AppendRefusal, LeaderAppendOptions } from '../types.ts'
import { checkReplicatedBatch } from './check-follower-append.ts'
import { type CheckedBatches, checkLeaderAppend } from './check-leader-append.ts'
import { checkWritable } from './check-writable.ts'

const NO_APPEND_TIME = TimestampMs(-1)

/** Validates, stamps and appends batches from a client or a coordinator. Appends either all of them or none. */
export function appendAsLeader(
  state: LogState,
  services: LogServices,
  records: Buffer,
  options: LeaderAppendOptions
): Result<AppendedBatch, AppendRefusal> {
  const checked = checkLeaderAppend(state, services, records, options)
  if (!checked.ok) return checked
  const { repeated } = checked.value
  if (repeated !== undefined) return ok(firstOutcome(state, repeated))
  return ok(stampAndAppend(state, services, checked.value, options.leaderEpoch))
}

/** A duplicate batch gets the original response, including its append time. */
function firstOutcome(state: LogState, { lastOffset, offsetDelta, timestampMs }: ProducerBatch): AppendedBatch {
  const baseOffset = Offset(lastOffset - offsetDelta)
  const logAppendTimeMs = usesLogAppendTime(state.config) ? timestampMs : NO_APPEND_TIME
  return { baseOffset, lastOffset, logAppendTimeMs, duplicate: true }
}

function stampAndAppend(
  state: LogState,
  services: LogServices,
  { records, headers }: CheckedBatches,
  leaderEpoch: LeaderEpoch
): AppendedBatch {
  const { latestEpoch } = state.epochs
  // Avoids building the error fields unless the check fails.
  if (leaderEpoch < latestEpoch) {
    invariant(false, 'a leader must append in the latest epoch', { log: state.directory, leaderEpoch, latestEpoch })
  }
  state.isFollowing = false
  const baseOffset = state.logEndOffset
  const stampsTime = usesLogAppendTime(state.config)
  const logAppendTimeMs = stampsTime ? TimestampMs(services.clock.wallMs()) : NO_APPEND_TIME
  for (const { position } of headers) {
    setBaseOffset(records, position, state.logEndOffset)
    setLeaderEpoch(records, position, leaderEpoch)
    if (stampsTime) setLogAppendTime(records, position, logAppendTimeMs)
    appendBatch(state, services, records, readBatchHeader(records, position))
  }
  return { baseOffset, lastOffset: Offset(state.logEndOffset - 1), logAppendTimeMs, duplicate: false }
}

/** Appends the leader's batches unchanged, stopping at the first invalid one. Skips batches already in the log. */
export function appendAsFollower(
  state: LogState,
  services: LogServices,
  records: Buffer,
  allowsGaps: boolean
): Result<{ readonly nextOffset: Offset }, AppendRefusal> {
  const refusal = checkWritable(state, services, 'leader')
  if (refusal !== undefined) return err(refusal)
  state.isFollowing = true
  return appendUnchanged(state, services, records, allowsGaps)
}

/** Like `appendAsFollower`, but the caller checks that the log is writable. */
export function appendUnchanged(
  state: LogState,
  services: LogServices,
  records: Buffer,
  allowsGaps: boolean
): Result<{ readonly nextOffset: Offset }, AppendRefusal> {
  for (let at = 0; at < records.length; at += batchBytesOf(records, at)) {
    const checked = checkReplicatedBatch(state, records, at, allowsGaps)
    if (!checked.ok) return checked
    const header = checked.value
    if (header === undefined) continue
    if (header.baseOffset < state.logEndOffset) rebase(state, services, Offset(header.baseOffset))
    appendBatch(state, services, records, header)
  }
  return ok({ nextOffset: state.logEndOffset })
}

/** Lowers the segment's base offset in an empty log, so that a batch can start before the log start offset. */
function rebase(state: LogState, services: LogServices, baseOffset: Offset): void {
  const createdMs = TimestampMs(services.clock.wallMs())
  const [empty] = state.segments.splice(0, 1, new Segment({ directory: state.directory, baseOffset, createdMs }))
  if (empty !== undefined && empty.nameDurable) state.obsolete.push(empty)
}

/** Leaders and followers share this code path, so their logs stay identical. */
function appendBatch(state: LogState, services: LogServices, source: Buffer, header: BatchHeader): void {
  const { sizeBytes } = header
  const baseOffset = Offset(header.baseOffset)
  const placed: PlacedBatch = {
    sizeBytes,
    baseOffset,
    lastOffset: Offset(header.lastOffset),
    maxTimestampMs: TimestampMs(header.maxTimestamp)
  }
  const now = { config: state.config, wallMs: services.clock.wallMs() }
  forgetAmbiguousProducers(state.producers, state.mirrorHistory, state.logEndOffset, baseOffset)
  if (mustRoll(activeSegment(state), placed, now)) roll(state, services, baseOffset)
  const segment = activeSegment(state)
  const filePosition = segment.sizeBytes
  placeBatch(segment, placed, state.config['index.interval.bytes'])
  const nextOffset = Offset(header.lastOffset + 1)
  // A read that starts in an offset gap must find the next batch in the cache, because that batch may not be in the
  // file yet.
  const from = baseOffset > state.logEndOffset ? state.logEndOffset : baseOffset
  state.tail.append(segment, filePosition, { source, at: header.position, sizeBytes, baseOffset: from, nextOffset })
  state.diskSpace.append(sizeBytes)
  services.cacheBudget.account(state)
  const epochStart = Offset(Math.max(baseOffset, state.logStartOffset))
  // If a leader starts an epoch while its log is empty, the epoch is not saved until the first batch is appended.
  const isFirst = state.logEndOffset === 0
  if (state.epochs.assign(LeaderEpoch(header.leaderEpoch), epochStart) || isFirst) state.epochsChanged = true
  const aborted = trackProducer(state.producers, source, header)
  if (aborted !== undefined) pushAborted(segment.transactionIndex, aborted)
  state.logEndOffset = nextOffset
  forgetAmbiguousProducers(state.producers, state.mirrorHistory, nextOffset, nextOffset)
}

/** Rolls a new segment. The next flush completes the previous segment before it writes to the new one. */
export function roll(state: LogState, services: LogServices, baseOffset: Offset): void {
  const closed = activeSegment(state)
  const snapshot = encodeProducerSnapshot([...state.producers.entries()])
  state.closing.push({ segment: closed, snapshot, endOffset: baseOffset })
  const createdMs = TimestampMs(services.clock.wallMs())
  state.segments.push(new Segment({ directory: state.directory, baseOffset, createdMs }))
}
