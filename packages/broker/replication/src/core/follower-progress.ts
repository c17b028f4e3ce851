import { BrokerEpoch, Offset } from '@gregor/base'
import { JoinWait } from './join-wait.ts'

/** Where the leader's log ended at some time. */
interface EndMark {
  readonly endOffset: Offset
  readonly atMs: number
}

/** The follower has not reported to the leader in this leadership. */
const UNKNOWN_OFFSET = Offset(-1)
/** The follower runs a version that does not report its log start: nobody waits for it. */
const NEVER_REPORTED = Offset(Number.MAX_SAFE_INTEGER)

/**
 * What the leader knows of one follower.
 * Invariant: the follower acknowledged `flushedOffset` in the present leadership, after its log was found equal to the
 * leader's. So everything below that offset is durable on the follower and the same as here. (P5)
 */
export class FollowerProgress {
  flushedOffset: Offset = UNKNOWN_OFFSET
  /** The start of its log, as saved on its disk. */
  logStartOffset: Offset = UNKNOWN_OFFSET
  /** The broker epoch under which it acknowledged; -1 = it has not yet. */
  brokerEpoch: BrokerEpoch = BrokerEpoch(-1)
  /** Its disk takes no records. */
  lacksRoom = false
  /** Consumers may read from it. */
  servesConsumers = false
  /** Whether a session pushes to it now. */
  attached = false
  /** Since when no session has pushed to it; meaningless while one does. */
  detachedMs: number
  /** Since when it has been a follower in this leadership. */
  readonly expectedMs: number
  /** Created when it first catches up: most followers never have to. */
  #joinWait: JoinWait | undefined
  /** The latest time at which it had everything that the leader had at that time. */
  #caughtUpMs: number
  /** Once the follower is past `endOffset`, it was caught up at `atMs`. With one mark this is noticed at most one round late. */
  #mark: EndMark

  constructor(start: { readonly caughtUpMs: number; readonly logEndOffset: Offset; readonly nowMs: number }) {
    this.#caughtUpMs = start.caughtUpMs
    this.detachedMs = start.nowMs
    this.expectedMs = start.nowMs
    this.#mark = { endOffset: start.logEndOffset, atMs: start.nowMs }
  }

  /**
   * A session began: the follower's log below `flushedOffset` is durable and equal to the leader's. That may be less than it
   * had before. `logStartOffset` is undefined for a follower that does not report it.
   */
  attach(state: {
    brokerEpoch: BrokerEpoch
    flushedOffset: Offset
    logStartOffset: Offset | undefined
    lacksRoom: boolean
    servesConsumers: boolean
    logEndOffset: Offset
    nowMs: number
  }): void {
    this.brokerEpoch = state.brokerEpoch
    this.lacksRoom = state.lacksRoom
    this.servesConsumers = state.servesConsumers
    this.attached = true
    this.logStartOffset = state.logStartOffset ?? NEVER_REPORTED
    this.flushedOffset = UNKNOWN_OFFSET
    this.acknowledge(state.flushedOffset, state.logEndOffset, state.nowMs)
  }

  detach(nowMs: number): void {
    this.attached = false
    this.detachedMs = nowMs
  }

  /** Returns whether it moved forward. */
  acknowledge(flushedOffset: Offset, logEndOffset: Offset, nowMs: number): boolean {
    if (flushedOffset <= this.flushedOffset) return false
    this.flushedOffset = flushedOffset
    if (flushedOffset >= logEndOffset) this.#caughtUpMs = nowMs
    else if (flushedOffset >= this.#mark.endOffset) this.#caughtUpMs = Math.max(this.#caughtUpMs, this.#mark.atMs)
    if (flushedOffset >= this.#mark.endOffset) this.#mark = { endOffset: logEndOffset, atMs: nowMs }
    return true
  }

  /** Returns whether the start of its log moved forward. */
  acknowledgeLogStart(logStartOffset: Offset): boolean {
    if (logStartOffset <= this.logStartOffset) return false
    this.logStartOffset = logStartOffset
    return true
  }

  /** The leader is about to append: a follower that has everything so far was caught up until now, however long ago it reported. */
  beforeAppend(logEndOffset: Offset, nowMs: number): void {
    if (this.flushedOffset >= logEndOffset) this.#caughtUpMs = nowMs
  }

  /** It has everything that the leader had this long ago. */
  lagMs(nowMs: number): number {
    return nowMs - this.#caughtUpMs
  }

  get joinWait(): JoinWait {
    return (this.#joinWait ??= new JoinWait())
  }

  /** Whether the high watermark waits for it, so that it can join the ISR. */
  get isJoining(): boolean {
    return this.#joinWait?.isActive === true
  }

  /** Whether it has everything, or had it within `lagTimeMaxMs` (`replica.lag.time.max.ms`) and may catch up. */
  isCaughtUp(logEndOffset: Offset, nowMs: number, lagTimeMaxMs: number): boolean {
    return this.flushedOffset >= logEndOffset || (!this.lacksRoom && nowMs - this.#caughtUpMs <= lagTimeMaxMs)
  }
}
