import { BrokerEpoch, Offset } from '@gregor/base'
import { JoinWait } from './join-wait.ts'

interface EndMark {
  readonly endOffset: Offset
  readonly atMs: number
}

/** The placeholder for a follower that has not reported an offset in this leader epoch. */
const UNKNOWN_OFFSET = Offset(-1)

/**
 * The leader's view of one follower. Invariant: the follower acknowledged `flushedOffset` in the current leader epoch,
 * after its log was verified to match the leader's. Everything below that offset is therefore durable on the follower
 * and identical to the leader's log. (P5)
 */
export class FollowerProgress {
  flushedOffset: Offset = UNKNOWN_OFFSET
  /** The follower's durable log start offset. */
  logStartOffset: Offset = UNKNOWN_OFFSET
  /** The broker epoch in the follower's acknowledgements, or -1 if there have been none yet. */
  brokerEpoch: BrokerEpoch = BrokerEpoch(-1)
  /** True if the follower's disk is too full to accept records. */
  lacksRoom = false
  /** True if consumers may fetch from the follower. */
  servesConsumers = false
  /** Whether a session is currently pushing to the follower. */
  attached = false
  /** When the last session ended. The value has no meaning while a session is attached. */
  detachedMs: number
  /** The time when the remote broker became a follower of this leader. */
  readonly expectedMs: number
  /** Created lazily, because most followers never have to catch up. */
  #joinWait: JoinWait | undefined
  /** The last time that the follower was caught up to the leader's log end offset. */
  #caughtUpMs: number
  /**
   * The leader's log end offset at time `atMs`. A follower that reaches this offset counts as caught up as of `atMs`.
   * Only one such sample is kept, so the leader may take up to one extra round to notice that the follower has caught
   * up.
   */
  #mark: EndMark

  constructor(start: { readonly caughtUpMs: number; readonly logEndOffset: Offset; readonly nowMs: number }) {
    this.#caughtUpMs = start.caughtUpMs
    this.detachedMs = start.nowMs
    this.expectedMs = start.nowMs
    this.#mark = { endOffset: start.logEndOffset, atMs: start.nowMs }
  }

  /**
   * Called when a session starts. The follower's log is durable and matches the leader's below `flushedOffset`. That
   * offset may be lower than in an earlier session.
   */
  attach(state: {
    brokerEpoch: BrokerEpoch
    flushedOffset: Offset
    logStartOffset: Offset
    lacksRoom: boolean
    servesConsumers: boolean
    logEndOffset: Offset
    nowMs: number
  }): void {
    this.brokerEpoch = state.brokerEpoch
    this.lacksRoom = state.lacksRoom
    this.servesConsumers = state.servesConsumers
    this.attached = true
    this.logStartOffset = state.logStartOffset
    this.flushedOffset = UNKNOWN_OFFSET
    this.acknowledge(state.flushedOffset, state.logEndOffset, state.nowMs)
  }

  detach(nowMs: number): void {
    this.attached = false
    this.detachedMs = nowMs
  }

  /** Returns whether the follower's flushed offset advanced. */
  acknowledge(flushedOffset: Offset, logEndOffset: Offset, nowMs: number): boolean {
    if (flushedOffset <= this.flushedOffset) return false
    this.flushedOffset = flushedOffset
    if (flushedOffset >= logEndOffset) this.#caughtUpMs = nowMs
    else if (flushedOffset >= this.#mark.endOffset) this.#caughtUpMs = Math.max(this.#caughtUpMs, this.#mark.atMs)
    if (flushedOffset >= this.#mark.endOffset) this.#mark = { endOffset: logEndOffset, atMs: nowMs }
    return true
  }

  /** Returns whether the follower's log start offset advanced. */
  acknowledgeLogStart(logStartOffset: Offset): boolean {
    if (logStartOffset <= this.logStartOffset) return false
    this.logStartOffset = logStartOffset
    return true
  }

  /** Called before an append. A follower that has all records counts as caught up, even if its last report is old. */
  beforeAppend(logEndOffset: Offset, nowMs: number): void {
    if (this.flushedOffset >= logEndOffset) this.#caughtUpMs = nowMs
  }

  /** Returns how long the follower has been behind the leader. */
  lagMs(nowMs: number): number {
    return nowMs - this.#caughtUpMs
  }

  get joinWait(): JoinWait {
    return (this.#joinWait ??= new JoinWait())
  }

  /** Whether the high watermark is being held back so that the follower can catch up and join the ISR. */
  get isJoining(): boolean {
    return this.#joinWait?.isActive === true
  }

  /**
   * True if the follower has all records. Also true if the follower was caught up at some point in the last
   * `lagTimeMaxMs`, provided that it is able to catch up again.
   */
  isCaughtUp(logEndOffset: Offset, nowMs: number, lagTimeMaxMs: number): boolean {
    return this.flushedOffset >= logEndOffset || (!this.lacksRoom && nowMs - this.#caughtUpMs <= lagTimeMaxMs)
  }
}
