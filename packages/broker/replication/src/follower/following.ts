import { LeaderEpoch, NO_EPOCH, ok, type Result } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import type { AcknowledgeInput, FollowPartitionInput, Push } from '@gregor/rpc'
import type { Partition } from '../partition.ts'
import { gather, type GatheredParts } from './gather-parts.ts'

/**
 * One partition that this broker follows on one stream.
 * 'wanted': to be asked for. 'following': the leader knows where this broker's log ends. 'truncating': the log is being truncated.
 * 'failed': to be asked for again after a pause.
 */
export class Following {
  readonly handle: number
  readonly partition: Partition
  readonly leaderEpoch: LeaderEpoch
  phase: 'wanted' | 'following' | 'truncating' | 'failed' = 'wanted'
  /** The leader has found the log equal to its own since the partition was last asked for. */
  isEqual = false
  /** The log has refused records, since its disk has no room. */
  refused = false
  /** Bytes that have arrived since the last acknowledgement. */
  takenBytes = 0
  /** The leader's high watermark: whoever has less is not in sync. */
  committedEnd = 0
  /** How often the partition was asked for. Answers to an earlier request are ignored. */
  session = 0
  /** What has arrived of records that the leader sends in parts. */
  #gathered: GatheredParts | undefined

  constructor(handle: number, partition: Partition, leaderEpoch: LeaderEpoch) {
    this.handle = handle
    this.partition = partition
    this.leaderEpoch = leaderEpoch
  }

  /** The request to follow, with what the leader needs to compare the logs. */
  ask(): FollowPartitionInput {
    const log = this.partition.openLog
    this.phase = 'following'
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
      acknowledgesLogStart: true,
      lacksRoom: this.#isLowOnSpace
    }
  }

  /** The push with all of its records; undefined while parts are missing. */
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
      lacksRoom: this.#isLowOnSpace,
      awaitsHighWatermark: this.partition.fetches.size > 0
    }
  }

  /** Followers may use a part of the room that is kept from producers. */
  get #isLowOnSpace(): boolean {
    const { room } = this.partition.openLog
    return room === 'full' || (this.refused && room === 'short')
  }
}

/**
 * The latest epoch that the log knows, even if it is that of a leadership of this broker in which nothing was appended. The
 * leader then says where to truncate, and the truncated log forgets that epoch. (B13, B14, KIP-279)
 */
function latestEpoch(log: PartitionLog): LeaderEpoch {
  return log.endOffsetForEpoch(EVERY_EPOCH)?.epoch ?? NO_EPOCH
}

const EVERY_EPOCH = LeaderEpoch(2 ** 31 - 1)
