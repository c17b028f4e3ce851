import type { BrokerId } from '@gregor/base'

/**
 * A follower is considered lost once its last confirmation is this old and its stream ended at least `RECONNECT_MS`
 * ago.
 */
const LOST_MS = 2000
/** The time that a follower is given to open a new stream. This covers the case where the leader itself was paused. */
const RECONNECT_MS = 500

export interface ContactEnd {
  /** When the follower last confirmed on this stream that it is receiving messages. Undefined if it never has. */
  readonly confirmedMs: number | undefined
  /**
   * 'reset': the connection broke, for example because the process died. 'silence': the connection timed out. 'closed':
   * one side closed the connection.
   */
  readonly cause: 'reset' | 'silence' | 'closed'
  readonly nowMs: number
}

interface Loss {
  readonly confirmedMs: number
  readonly endedMs: number
  readonly isCut: boolean
}

/**
 * Returns the scale factor for the timeouts that apply after a stream ends. Even without scaling, those timeouts are
 * long enough for a peer that is twice as slow as normal.
 */
export function graceFactor(slowness: number): number {
  return Math.max(1, slowness / 2)
}

/**
 * Tracks which followers can exchange messages with this broker in both directions. An open stream does not prove that
 * they can. If only the leader's messages are lost, the follower keeps opening new streams.
 */
export class FollowerContacts {
  readonly #connected = new Set<BrokerId>()
  readonly #losses = new Map<BrokerId, Loss>()

  has(follower: BrokerId): boolean {
    return this.#connected.has(follower)
  }

  /** Called when the follower confirms that it is receiving this broker's messages. */
  confirm(follower: BrokerId): void {
    this.#connected.add(follower)
    this.#losses.delete(follower)
  }

  end(follower: BrokerId, { confirmedMs, cause, nowMs }: ContactEnd): void {
    this.#connected.delete(follower)
    if (confirmedMs !== undefined) {
      this.#losses.set(follower, { confirmedMs, endedMs: nowMs, isCut: cause === 'silence' })
      return
    }
    const { confirmedMs: earlierMs = -Infinity, endedMs = -Infinity } = this.#losses.get(follower) ?? {}
    this.#losses.set(follower, { confirmedMs: earlierMs, endedMs, isCut: cause !== 'reset' })
  }

  /**
   * Whether a follower has been out of contact for too long. `expectedMs` is the time at which the follower was first
   * expected to connect.
   */
  isLost(
    follower: BrokerId,
    { expectedMs, nowMs, slowness }: { readonly expectedMs: number; readonly nowMs: number; readonly slowness: number }
  ): boolean {
    if (this.#connected.has(follower)) return false
    const { confirmedMs = -Infinity, endedMs = -Infinity } = this.#losses.get(follower) ?? {}
    const factor = graceFactor(slowness)
    return nowMs - Math.max(confirmedMs, expectedMs) >= LOST_MS * factor && nowMs - endedMs >= RECONNECT_MS * factor
  }

  /**
   * Whether messages to or from the follower were lost. A connection reset suggests a crash, so it is not treated as
   * message loss.
   */
  isCut(follower: BrokerId): boolean {
    return this.#losses.get(follower)?.isCut === true
  }
}
