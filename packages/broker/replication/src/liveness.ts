import { type BrokerId, type Clock, type Scheduler, type Timer, untilNextTick } from '@gregor/base'
import type { FailureDetector } from '@gregor/rpc'

export interface LivenessOptions {
  readonly peer: BrokerId
  /** The peer's role on this stream. Two brokers have at most one stream for each role. */
  readonly peerRole: 'leader' | 'follower'
  readonly detector: FailureDetector
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly heartbeatMs: number
  /** How long a peer may be silent. A peer that is known to be slow or far away gets more time. */
  readonly timeoutMs: number
  readonly sendHeartbeat: () => void
  readonly onSilence: (silentMs: number) => void
}

/** Sends heartbeats on an idle stream and reports a peer that has gone silent. All streams are checked together. */
export class Liveness {
  readonly #options: LivenessOptions
  #heardMs: number
  #sentMs: number
  #tickedMs: number
  #timer: Timer
  #stopped = false

  constructor(options: LivenessOptions) {
    this.#options = options
    this.#heardMs = this.#sentMs = this.#tickedMs = options.clock.monotonicMs()
    this.#timer = this.#arm()
  }

  heard(): void {
    const { clock, detector, peer, peerRole } = this.#options
    const nowMs = clock.monotonicMs()
    detector.heard(peer, { gapMs: nowMs - this.#heardMs, nowMs, channel: peerRole })
    this.#heardMs = nowMs
  }

  sent(): void {
    this.#sentMs = this.#options.clock.monotonicMs()
  }

  stop(): void {
    this.#stopped = true
    this.#timer.cancel()
  }

  #arm(): Timer {
    const { clock, scheduler, heartbeatMs } = this.#options
    return scheduler.after(untilNextTick(clock, heartbeatMs), () => this.#tick())
  }

  #tick(): void {
    const { clock, scheduler, heartbeatMs, sendHeartbeat } = this.#options
    const nowMs = clock.monotonicMs()
    // This process could not read anything while it was stalled, so messages from that period may still be queued.
    const stalledMs = nowMs - this.#tickedMs - 2 * heartbeatMs
    if (stalledMs > 0) this.#heardMs = Math.min(nowMs, this.#heardMs + stalledMs)
    this.#tickedMs = nowMs
    this.#timer = this.#arm()
    // Defer the check, so that messages that have already arrived are read first.
    if (this.#isSilent(nowMs)) scheduler.defer(() => this.#giveUpIfSilent())
    // Use half the interval, because the time between checks varies.
    if (nowMs - this.#sentMs >= heartbeatMs / 2) sendHeartbeat()
  }

  #isSilent(nowMs: number): boolean {
    const { peer, detector, timeoutMs } = this.#options
    return nowMs - this.#heardMs > detector.timeoutMs(peer, timeoutMs, nowMs)
  }

  #giveUpIfSilent(): void {
    const { clock, peer, peerRole, detector, onSilence } = this.#options
    const nowMs = clock.monotonicMs()
    if (this.#stopped || !this.#isSilent(nowMs)) return
    detector.gaveUp(peer, this.#heardMs, peerRole)
    onSilence(nowMs - this.#heardMs)
  }
}
