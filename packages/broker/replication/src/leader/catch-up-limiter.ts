import type { BrokerId } from '@gregor/base'
import type { ReplicationContext } from '../context.ts'
import { isThrottled } from '../throttle/replication-throttles.ts'
import type { Throttle } from '../throttle/throttle.ts'
import type { PushSession } from './push-session.ts'

/** The target time for sending one chunk at the current rate. Other partitions can send data between chunks. */
const PIECE_MS = 10
const PIECE_BYTES_MIN = 65_536

const none: readonly Throttle[] = []

/** The sessions that one throttle is currently blocking. */
interface Held {
  readonly sessions: Set<PushSession>
  readonly resume: () => void
}

/** Applies this broker's throttles to the records that one stream sends to out-of-sync replicas. */
export class CatchUpLimiter {
  readonly #context: ReplicationContext
  readonly #follower: BrokerId
  readonly #resume: (session: PushSession) => void
  readonly #held = new Map<Throttle, Held>()

  /** `resume` is called for each session that was held back. */
  constructor(context: ReplicationContext, follower: BrokerId, resume: (session: PushSession) => void) {
    this.#context = context
    this.#follower = follower
    this.#resume = resume
  }

  /** Returns how many bytes the session may send now, up to `most`. Returns 0 if the session is throttled. */
  admit(session: PushSession, most: number): number {
    const throttles = this.#throttlesOf(session)
    if (throttles === none) {
      session.noteInSync()
      return most
    }
    let rate = Infinity
    for (const throttle of throttles) {
      rate = Math.min(rate, throttle.bytesPerSecond)
      if (throttle.isOpen || (throttle === this.#context.throttles.catchUp && session.freshBytes > 0)) continue
      this.#hold(throttle, session)
      return 0
    }
    // Allow for the newly produced bytes as well. Otherwise, producers would write more during a round trip than the
    // leader sends.
    const freshBytes = throttles.includes(this.#context.throttles.leader) ? 0 : session.freshBytes
    return Math.min(most, freshBytes + Math.max(PIECE_BYTES_MIN, Math.ceil((rate * PIECE_MS) / 1000)))
  }

  /** Reserves the bytes that are about to be read. Returns a callback that takes the number of bytes actually sent. */
  reserve(session: PushSession, bytes: number): (sentBytes: number) => void {
    const throttles = this.#throttlesOf(session)
    for (const throttle of throttles) throttle.spend(bytes)
    return (sentBytes) => this.#count(session, throttles, sentBytes, bytes)
  }

  sent(session: PushSession, bytes: number): void {
    this.#count(session, this.#throttlesOf(session), bytes, 0)
  }

  dropped(session: PushSession): void {
    for (const { sessions } of this.#held.values()) sessions.delete(session)
  }

  close(): void {
    for (const { sessions } of this.#held.values()) sessions.clear()
  }

  #count(session: PushSession, throttles: readonly Throttle[], sentBytes: number, reservedBytes: number): void {
    if (throttles === none) return
    this.#context.meters.catchUpBytes.inc(sentBytes)
    for (const throttle of throttles) {
      const counted = throttle === this.#context.throttles.catchUp ? session.countCatchUp(sentBytes) : sentBytes
      throttle.spend(counted - reservedBytes)
    }
  }

  /** Returns `none` for a follower that is in sync (KIP-73) or almost in sync. */
  #throttlesOf({ partition }: PushSession): readonly Throttle[] {
    const { throttles, self } = this.#context
    const { leader, settings, index } = partition
    if (leader === undefined || leader.waitsFor(this.#follower)) return none
    const limits: Throttle[] = []
    // Skip the catch-up throttle if the partition is rejecting writes, because producers are waiting for the follower.
    if (!leader.isUnderMinIsr(settings['min.insync.replicas'])) limits.push(throttles.catchUp)
    if (isThrottled(settings['leader.replication.throttled.replicas'], index, self.brokerId))
      limits.push(throttles.leader)
    return limits
  }

  #hold(throttle: Throttle, session: PushSession): void {
    let held = this.#held.get(throttle)
    if (held === undefined) {
      const sessions = new Set<PushSession>()
      const resume = (): void => {
        for (const next of sessions) {
          if (!throttle.isOpen) return throttle.wait(resume)
          sessions.delete(next)
          this.#resume(next)
        }
      }
      this.#held.set(throttle, (held = { sessions, resume }))
    }
    held.sessions.add(session)
    throttle.wait(held.resume)
  }
}
