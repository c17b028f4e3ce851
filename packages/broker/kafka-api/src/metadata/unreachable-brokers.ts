import { type BrokerEpoch, type BrokerId, type Clock, NO_BROKER, type Scheduler } from '@gregor/base'
import type { MetadataSource } from '../ports.ts'

/**
 * The longest that a response waits for the controller to decide. A dead broker is fenced, and its partitions have new leaders,
 * within about 50 ms; within about 300 ms when the active controller died with it. A client that is told of no leader may ask
 * again only a second later.
 */
const DECISION_MS_MAX = 600

/** A broker about which the controller has decided nothing counts as reachable again after this long. */
const UNREACHABLE_MS_MAX = 2_000

export interface UnreachableBrokersPorts {
  /** This broker, which always reaches itself. */
  readonly self: BrokerId
  readonly metadata: MetadataSource
  readonly clock: Clock
  readonly scheduler: Scheduler
  /**
   * How long a response about other brokers waits in any case. The operating system closes the connections of a dying process one
   * by one, so a client may ask for the new leader before this broker notices the death. 0 (default) = not at all.
   */
  readonly noticeMs?: number
}

interface LostConnection {
  readonly epoch: BrokerEpoch
  readonly sinceMs: number
}

/**
 * Brokers to which this one has lost its connection, until the controller decides whether they are alive. When a leader dies,
 * its clients ask for metadata in the same millisecond in which the brokers notice. They would believe a response that still
 * names the dead leader for a second or more. Responses about an unreachable broker therefore wait for the decision, and name
 * no leader when there is none by then.
 */
export class UnreachableBrokers {
  readonly #ports: UnreachableBrokersPorts
  readonly #lost = new Map<BrokerId, LostConnection>()
  readonly #waiters = new Set<() => void>()

  constructor(ports: UnreachableBrokersPorts) {
    this.#ports = ports
    ports.metadata.onDelta(({ brokers }) => {
      if (brokers.some((broker) => this.#lost.has(broker))) this.#checkWaiters()
    })
  }

  /** The connection to a broker broke. `alive` is the controller's answer about it: false also when it cannot tell. */
  connectionLost(broker: BrokerId, alive: Promise<boolean>): void {
    const { metadata, clock } = this.#ports
    const registration = metadata.image.brokers.get(broker)
    if (registration === undefined || registration.fenced || this.has(broker)) return
    const connection = { epoch: registration.epoch, sinceMs: clock.monotonicMs() }
    this.#lost.set(broker, connection)
    void alive.then((isAlive) => {
      if (!isAlive || this.#lost.get(broker) !== connection) return
      this.#lost.delete(broker)
      this.#checkWaiters()
    })
  }

  has(broker: BrokerId): boolean {
    const connection = this.#lost.get(broker)
    if (connection === undefined) return false
    const registration = this.#ports.metadata.image.brokers.get(broker)
    const decided = registration?.epoch !== connection.epoch || registration.fenced
    if (!decided && this.#ports.clock.monotonicMs() - connection.sinceMs < UNREACHABLE_MS_MAX) return true
    this.#lost.delete(broker)
    return false
  }

  /** Whether any broker is unreachable. This is cheap to ask before anything else. */
  get any(): boolean {
    return this.#lost.size > 0
  }

  /** Resolves when none of these brokers is unreachable any more, or after `DECISION_MS_MAX`. */
  async awaitDecision(brokers: ReadonlySet<BrokerId>): Promise<void> {
    const { self, scheduler, noticeMs = 0 } = this.#ports
    const others = Array.from(brokers).filter((broker) => broker !== self && broker !== NO_BROKER)
    if (others.length === 0) return
    if (noticeMs > 0) await new Promise<void>((resolve) => void scheduler.after(noticeMs, resolve))
    await this.#decided(others)
  }

  #decided(brokers: readonly BrokerId[]): Promise<void> {
    const allDecided = (): boolean => brokers.every((broker) => !this.has(broker))
    if (allDecided()) return Promise.resolve()
    return new Promise((resolve) => {
      const finish = (): void => {
        timer.cancel()
        this.#waiters.delete(check)
        resolve()
      }
      const check = (): void => {
        if (allDecided()) finish()
      }
      const timer = this.#ports.scheduler.after(DECISION_MS_MAX, finish)
      this.#waiters.add(check)
    })
  }

  #checkWaiters(): void {
    for (const check of this.#waiters) check()
  }
}
