import type { BrokerEpoch, BrokerId } from '@gregor/base'
import type { LogEnd } from '@gregor/rpc'

/** A broker's log end offsets, as reported at `heardMs`. */
export interface ReportedLogEnds {
  readonly heardMs: number
  readonly logs: readonly LogEnd[]
}

/** The active controller's in-memory state for a live broker incarnation. */
export interface BrokerSession {
  readonly epoch: BrokerEpoch
  readonly openedMs: number
  heardMs: number
  appliedIndex: number
  /** A fenced broker is unfenced once it has applied this index, which covers every change that it missed. */
  catchUpIndex: number
  /** True if the broker is too low on disk space to accept produced records. */
  lacksRoom: boolean
  /** True if all log dirs are cordoned. The broker then gets only explicitly assigned replicas (KIP-1066). */
  cordoned: boolean
  /** Reported only after a recovery of the quorum. */
  logEnds?: ReportedLogEnds
}

/** Sessions do not survive a controller failover. The new active controller starts a new session for every broker. */
export class BrokerSessions {
  readonly #sessions = new Map<BrokerId, BrokerSession>()

  open(broker: BrokerId, epoch: BrokerEpoch, nowMs: number): BrokerSession {
    const session: BrokerSession = {
      epoch,
      openedMs: nowMs,
      heardMs: nowMs,
      appliedIndex: 0,
      catchUpIndex: epoch,
      lacksRoom: false,
      cordoned: false
    }
    this.#sessions.set(broker, session)
    return session
  }

  get(broker: BrokerId): BrokerSession | undefined {
    return this.#sessions.get(broker)
  }

  /** Returns the brokers that were last heard from before `beforeMs`. */
  silentSince(beforeMs: number): BrokerId[] {
    return [...this.#sessions].filter(([, session]) => session.heardMs < beforeMs).map(([broker]) => broker)
  }

  /** Extends all sessions by `ms` to compensate for a pause of the controller itself. */
  shift(ms: number): void {
    for (const session of this.#sessions.values()) session.heardMs += ms
  }
}
