import { Offset, type LeaderEpoch } from '@gregor/base'
import type { PushInput } from '@gregor/rpc'
import { PushWindow } from '../core/push-window.ts'
import { historyToSend } from '../mirror/share-history.ts'
import type { FollowerSession, Partition } from '../partition.ts'
import type { PushParts } from './push-parts.ts'

export interface SessionOwner {
  wake(session: PushSession): void
  wakeForHighWatermark(session: PushSession): void
  say(push: PushInput): void
  /** Called when the session has ended and nothing more will be sent for it. */
  dropped(session: PushSession): void
}

/** Pushes the records of one partition to one follower. Tracks what was sent last and what is still unacknowledged. */
export class PushSession implements FollowerSession {
  readonly handle: number
  readonly session: number
  readonly partition: Partition
  readonly dir: string
  readonly leaderEpoch: LeaderEpoch
  readonly window = new PushWindow()
  readonly #owner: SessionOwner
  /** A position in the partition's `appendedBytes`. All earlier bytes were either sent or counted as backlog. */
  #countedBytes: number
  /** The next offset to send. The follower cannot acknowledge a higher offset. */
  nextOffset: Offset
  /** The offset from which the last records were read. */
  readOffset = Offset(-1)
  sentHighWatermark = Offset(-1)
  sentLogStartOffset = Offset(-1)
  sentTierEndOffset = Offset(-1)
  /** The remaining parts of the last push, if it is a multi-part push. */
  parts: PushParts | undefined
  /** True while records for this session are being read from a file. */
  reading = false
  /** True if consumers on the follower are waiting for the high watermark to advance. */
  isAwaited = false
  /** True if further records are held back until earlier ones are acknowledged. */
  held = false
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

  restart(): void {
    if (!this.ended) this.#owner.say({ ...this.push({}), mirrorHistory: historyToSend(this.partition.openLog) })
    this.end()
  }

  /** Whether anything remains to be sent to the follower. */
  get behind(): boolean {
    const log = this.partition.openLog
    return (
      this.nextOffset < log.logEndOffset ||
      this.sentHighWatermark !== log.highWatermark ||
      this.sentLogStartOffset !== log.logStartOffset ||
      this.sentTierEndOffset !== log.tierEndOffset
    )
  }

  /** How long the follower takes to acknowledge a push. A single slow acknowledgement is ignored. */
  get pushMs(): number {
    return Math.min(this.#lastPushMs, this.#previousPushMs)
  }

  notePushTime(pushMs: number): void {
    this.#previousPushMs = this.#lastPushMs
    this.#lastPushMs = pushMs
  }

  /**
   * The number of unsent bytes that were produced after the follower fell out of sync. These bytes are exempt from
   * throttling so that the follower can catch up.
   */
  get freshBytes(): number {
    return this.partition.appendedBytes - this.#countedBytes
  }

  noteInSync(): void {
    this.#countedBytes = this.partition.appendedBytes
  }

  /** Returns how many of the sent bytes went toward reducing the follower's backlog. */
  countCatchUp(sentBytes: number): number {
    const fresh = Math.min(sentBytes, this.freshBytes)
    this.#countedBytes += fresh
    return sentBytes - fresh
  }

  /** Creates a push that includes the current high watermark and log start offset. */
  push({ records, part, errorCode }: Pick<PushInput, 'records' | 'part' | 'errorCode'>): PushInput {
    const { highWatermark, logStartOffset, tierEndOffset, mayHaveGaps, purgedBefore } = this.partition.openLog
    const describesGaps = mayHaveGaps && records !== undefined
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
      gapsFrom: describesGaps ? this.readOffset : undefined,
      purgedBefore: describesGaps ? purgedBefore : undefined,
      checkedEnd: records === undefined ? 0 : this.partition.openLog.checkedEndFrom(this.readOffset),
      records,
      part,
      errorCode
    }
  }
}
