import { Offset, type LeaderEpoch } from '@gregor/base'
import type { PushInput } from '@gregor/rpc'
import { PushWindow } from '../core/push-window.ts'
import type { FollowerSession, Partition } from '../partition.ts'
import type { PushParts } from './push-parts.ts'

/** What a session needs from its stream. */
export interface SessionOwner {
  wake(session: PushSession): void
  wakeForHighWatermark(session: PushSession): void
  /** The session is over: nothing more is sent for it. */
  dropped(session: PushSession): void
}

/** Pushes one partition to one follower: knows what was sent last, and what is not acknowledged yet. */
export class PushSession implements FollowerSession {
  readonly handle: number
  readonly session: number
  readonly partition: Partition
  /** The log dir of the partition. */
  readonly dir: string
  readonly leaderEpoch: LeaderEpoch
  readonly window = new PushWindow()
  readonly #owner: SessionOwner
  /** The partition's `appendedBytes` up to here are sent, or belong to what the follower lacked when it fell behind. */
  #countedBytes: number
  /** The next offset to send. The follower cannot acknowledge more than that. */
  nextOffset: Offset
  /** Where the last records were read. */
  readOffset = Offset(-1)
  sentHighWatermark = Offset(-1)
  sentLogStartOffset = Offset(-1)
  sentTierEndOffset = Offset(-1)
  /** The rest of the last push, if it is sent in parts. */
  parts: PushParts | undefined
  /** Records for it are being read from a file. */
  reading = false
  /** Consumers wait on the follower to hear what is committed. */
  isAwaited = false
  /** Its next records wait until earlier ones are acknowledged. */
  held = false
  /** The follower cannot take what comes next. */
  stuck = false
  ended = false
  #lastPushMs = 0
  #previousPushMs = 0

  constructor(start: {
    readonly handle: number
    readonly session: number
    readonly partition: Partition
    readonly leaderEpoch: LeaderEpoch
    readonly nextOffset: Offset
    readonly owner: SessionOwner
  }) {
    this.handle = start.handle
    this.session = start.session
    this.partition = start.partition
    this.dir = start.partition.openLog.dir
    this.leaderEpoch = start.leaderEpoch
    this.nextOffset = start.nextOffset
    this.#owner = start.owner
    this.#countedBytes = start.partition.appendedBytes
  }

  wake(): void {
    if (!this.ended) this.#owner.wake(this)
  }

  wakeForHighWatermark(): void {
    if (!this.ended) this.#owner.wakeForHighWatermark(this)
  }

  end(): void {
    if (!this.ended) this.#owner.dropped(this)
  }

  /** Whether there is something that the follower has not been sent yet. */
  get behind(): boolean {
    const log = this.partition.openLog
    return (
      this.nextOffset < log.logEndOffset ||
      this.sentHighWatermark !== log.highWatermark ||
      this.sentLogStartOffset !== log.logStartOffset ||
      this.sentTierEndOffset !== log.tierEndOffset
    )
  }

  /** How long the follower takes to acknowledge a push. One slow acknowledgement does not count. */
  get pushMs(): number {
    return Math.min(this.#lastPushMs, this.#previousPushMs)
  }

  notePushTime(pushMs: number): void {
    this.#previousPushMs = this.#lastPushMs
    this.#lastPushMs = pushMs
  }

  /** Bytes that producers have written meanwhile. They may be sent in addition, or the follower would never catch up. */
  get freshBytes(): number {
    return this.partition.appendedBytes - this.#countedBytes
  }

  noteInSync(): void {
    this.#countedBytes = this.partition.appendedBytes
  }

  /** The part of what was sent by which the follower catches up. */
  countCatchUp(sentBytes: number): number {
    const fresh = Math.min(sentBytes, this.freshBytes)
    this.#countedBytes += fresh
    return sentBytes - fresh
  }

  /** A push, to which the current high watermark and log start are added. */
  push(what: Pick<PushInput, 'records' | 'part' | 'errorCode'>): PushInput {
    const { highWatermark, logStartOffset, tierEndOffset, mayHaveGaps } = this.partition.openLog
    this.sentHighWatermark = highWatermark
    this.sentLogStartOffset = logStartOffset
    this.sentTierEndOffset = tierEndOffset
    return {
      handle: this.handle,
      session: this.session,
      leaderEpoch: this.leaderEpoch,
      highWatermark,
      logStartOffset,
      tierEndOffset: Math.max(0, tierEndOffset),
      gapsFrom: mayHaveGaps && what.records !== undefined ? this.readOffset : undefined,
      ...what
    }
  }
}
