import type { BrokerId } from '@gregor/base'

/** A follower counts as lost when its last sign of hearing the leader is this old … */
const LOST_MS = 2000
/** … and it has had this long to open a new stream. The leader itself may have been paused until a moment ago. */
const RECONNECT_MS = 500

/** How a stream to a follower ended. */
export interface ContactEnd {
  /** When the follower last showed on this stream that it hears the leader; undefined = never. */
  readonly confirmedMs: number | undefined
  /** 'reset': the connection broke, as when a process dies. 'silence': it timed out. 'closed': one side ended it. */
  readonly cause: 'reset' | 'silence' | 'closed'
  readonly nowMs: number
}

interface Loss {
  readonly confirmedMs: number
  readonly endedMs: number
  readonly isCut: boolean
}

/** The factor for timeouts that begin when a stream has ended. They are long enough for a peer that is twice as slow as usual. */
export function graceFactor(slowness: number): number {
  return Math.max(1, slowness / 2)
}

/**
 * Which followers can exchange messages with this broker in both directions. An open stream does not show that: if only the
 * leader's messages are lost, the follower opens one stream after another.
 */
export class FollowerContacts {
  readonly #connected = new Set<BrokerId>()
  readonly #losses = new Map<BrokerId, Loss>()

  has(follower: BrokerId): boolean {
    return this.#connected.has(follower)
  }

  /** The follower has shown that it hears this broker. */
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

  /** Whether a follower that should have been connected since `expectedMs` has been without contact for too long. */
  isLost(
    follower: BrokerId,
    { expectedMs, nowMs, slowness }: { readonly expectedMs: number; readonly nowMs: number; readonly slowness: number }
  ): boolean {
    if (this.#connected.has(follower)) return false
    const { confirmedMs = -Infinity, endedMs = -Infinity } = this.#losses.get(follower) ?? {}
    const factor = graceFactor(slowness)
    return nowMs - Math.max(confirmedMs, expectedMs) >= LOST_MS * factor && nowMs - endedMs >= RECONNECT_MS * factor
  }

  /** Whether messages of the follower or to it were dropped. After a reset, its process has more likely ended. */
  isCut(follower: BrokerId): boolean {
    return this.#losses.get(follower)?.isCut === true
  }
}
