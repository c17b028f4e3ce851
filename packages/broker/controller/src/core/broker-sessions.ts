import type { BrokerEpoch, BrokerId } from '@gregor/base'
import type { LogEnd } from '@gregor/rpc'

/** The ends of a broker's logs, as it reported them at `heardMs`. */
export interface ReportedLogEnds {
  readonly heardMs: number
  readonly logs: readonly LogEnd[]
}

/** What the active controller remembers of a live incarnation outside of the metadata log. */
export interface BrokerSession {
  readonly epoch: BrokerEpoch
  readonly openedMs: number
  heardMs: number
  /** Metadata index up to which the broker has applied changes, as last reported. */
  appliedIndex: number
  /** A fenced broker is unfenced when it has applied this index: all decisions made during its absence. */
  catchUpIndex: number
  /** The broker has no room for records of producers. */
  lacksRoom: boolean
  /** All its log dirs are cordoned: it gets no replicas that nobody assigned to it by name (KIP-1066). */
  cordoned: boolean
  /** Reported only after a recovery of the quorum. */
  logEnds?: ReportedLogEnds
}

/** Sessions are lost with the leadership of the quorum; a new active controller starts a new one for every broker. */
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

  /** Brokers that have been silent since before `beforeMs`. */
  silentSince(beforeMs: number): BrokerId[] {
    return [...this.#sessions].filter(([, session]) => session.heardMs < beforeMs).map(([broker]) => broker)
  }

  /** Extends all sessions by `ms`, during which the controller itself did not run. */
  shift(ms: number): void {
    for (const session of this.#sessions.values()) session.heardMs += ms
  }
}
