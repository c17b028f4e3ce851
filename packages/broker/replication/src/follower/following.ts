import { err, LeaderEpoch, NO_EPOCH, ok, type Result, tryAllocate } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import type { AcknowledgeInput, FollowPartitionInput, Push, RecordsPart } from '@gregor/rpc'
import { lastTermId } from '../mirror/terms.ts'
import type { Partition } from '../partition.ts'

/**
 * The state of one partition that this broker replicates over a leader's stream.
 *
 * - 'wanted': the follow request has not been sent yet.
 * - 'following': the leader knows this broker's log end offset.
 * - 'truncating': the log is being truncated.
 * - 'failed': the request will be retried after a backoff.
 */
export class Following {
  readonly handle: number
  readonly partition: Partition
  readonly leaderEpoch: LeaderEpoch
  phase: 'wanted' | 'following' | 'truncating' | 'failed' = 'wanted'
  /** True if the leader has verified that this replica's log matches its own. Each follow request resets the flag. */
  isEqual = false
  /** True if the log has been empty at some point while following this leader. */
  wasEmpty = false
  /** True if the log has rejected records because its disk is full. */
  refused = false
  /** The number of failed attempts since replication last made progress. */
  failures = 0
  /** Bytes that have arrived since the last acknowledgement. */
  takenBytes = 0
  /** The leader's high watermark. This replica is out of sync if its log end offset is below this value. */
  committedEnd = 0
  /** Incremented with each follow request. Responses to earlier requests are ignored. */
  session = 0
  /** The parts of a multi-part push that have arrived so far. */
  #gathered: GatheredParts | undefined

  constructor(handle: number, partition: Partition, leaderEpoch: LeaderEpoch) {
    this.handle = handle
    this.partition = partition
    this.leaderEpoch = leaderEpoch
  }

  /** Returns the follow request, with the information that the leader needs to compare the logs. */
  ask(): FollowPartitionInput {
    const log = this.partition.openLog
    this.phase = 'following'
    this.wasEmpty ||= log.logEndOffset === log.logStartOffset
    this.session++
    this.#gathered = undefined
    this.takenBytes = 0
    return {
      handle: this.handle,
      session: this.session,
      topicId: this.partition.topicId,
      partition: this.partition.index,
      leaderEpoch: this.leaderEpoch,
      logEndOffset: log.logEndOffset,
      lastEpoch: latestEpoch(log),
      logStartOffset: log.savedStartOffset,
      flushedOffset: this.partition.durableOffset,
      // Without this flag, a 0.3.0 leader would not wait for this follower's log start offset.
      acknowledgesLogStart: true,
      mirrorTerm: lastTermId(log.mirror.history),
      lacksRoom: this.#isLowOnSpace()
    }
  }

  /** Returns the complete push, or undefined if some of its parts are still missing. */
  whole(push: Push): Result<Push | undefined, string> {
    if (push.part === undefined || push.records === undefined) return ok(push)
    if (push.part.position === 0) this.#gathered = undefined
    const gathered = gather(this.#gathered, push.records, push.part)
    this.#gathered = gathered.ok && !gathered.value.whole ? gathered.value : undefined
    if (!gathered.ok) return gathered
    return ok(gathered.value.whole ? { ...push, records: gathered.value.records } : undefined)
  }

  acknowledgement(): AcknowledgeInput {
    const { openLog, durableOffset } = this.partition
    return {
      handle: this.handle,
      session: this.session,
      flushedOffset: durableOffset,
      logStartOffset: openLog.savedStartOffset,
      lacksRoom: this.#isLowOnSpace(),
      awaitsHighWatermark: this.partition.fetches.size > 0
    }
  }

  /** Unlike producers, followers may use part of the disk reserve. */
  #isLowOnSpace(): boolean {
    const { room } = this.partition.openLog
    return room === 'full' || (this.refused && room === 'short')
  }
}

/**
 * Returns the latest epoch in the log, even if this broker was the leader in that epoch and appended nothing. The
 * leader responds to such an empty epoch with a truncation point, and the truncation removes the epoch. (B13, B14,
 * KIP-279)
 */
function latestEpoch(log: PartitionLog): LeaderEpoch {
  return log.endOffsetForEpoch(EVERY_EPOCH)?.epoch ?? NO_EPOCH
}

const EVERY_EPOCH = LeaderEpoch(2 ** 31 - 1)

interface GatheredParts {
  /** A buffer that is large enough for all parts. It is filled up to `filledBytes`. */
  readonly records: Buffer
  readonly filledBytes: number
  readonly whole: boolean
}

/** Appends a part of a push to the parts that were already received. Returns an error if they are not contiguous. */
function gather(
  before: GatheredParts | undefined,
  part: Buffer,
  { position, size }: RecordsPart
): Result<GatheredParts, string> {
  const expected = before?.filledBytes ?? 0
  const filledBytes = position + part.length
  if (position !== expected || filledBytes > size || (before !== undefined && before.records.length !== size)) {
    return err(
      `the leader sent bytes ${position} to ${filledBytes} of ${size}, but the next byte should have been ${expected}`
    )
  }
  const records = before?.records ?? tryAllocate(size)
  if (records === undefined) return err(`not enough memory for ${size} bytes of records`)
  part.copy(records, position)
  return ok({ records, filledBytes, whole: filledBytes === size })
}
