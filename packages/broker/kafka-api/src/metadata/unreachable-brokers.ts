import { type BrokerEpoch, type BrokerId, type Clock, NO_BROKER, pause, type Scheduler } from '@gregor/base'
import type { MetadataSource } from '../ports.ts'

/**
 * The maximum time that a response waits for the controller's decision. It takes about 50 ms to fence a dead broker and
 * elect new leaders, or about 300 ms if the active controller died too. The wait is worthwhile, because a client that
 * finds no leader may not retry for a second.
 */
const DECISION_MS_MAX = 600

/** If the controller makes no decision about a broker within this time, the broker is considered reachable again. */
const UNREACHABLE_MS_MAX = 2_000

export interface UnreachableBrokersPorts {
  /** This broker, which is always reachable. */
  readonly self: BrokerId
  readonly metadata: MetadataSource
  readonly clock: Clock
  readonly scheduler: Scheduler
  /**
   * The minimum delay for a response that refers the client to other brokers. When a process dies, the kernel closes
   * its connections one by one. A client may therefore ask for the new leader before this broker notices the failure.
   * Defaults to 0.
   */
  readonly noticeMs?: number
}

interface LostConnection {
  readonly epoch: BrokerEpoch
  readonly sinceMs: number
}

/**
 * Tracks unreachable brokers until the controller decides whether they are alive. When a leader dies, its clients
 * request metadata just as the other brokers notice the failure. If the response still named the dead leader, the
 * clients would keep trying to use it for a second or more. To avoid this, a response that involves an unreachable
 * broker is delayed until the controller decides. If no decision arrives in time, the response reports no leader.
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

  /**
   * Notes that a connection was lost. `alive` resolves to true if the controller considers the broker alive. It
   * resolves to false if the broker is dead or the controller does not know.
   */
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

  /** Whether any broker may be unreachable. This is cheaper than calling `has` for each broker. */
  get any(): boolean {
    return this.#lost.size > 0
  }

  /** Waits up to `DECISION_MS_MAX` for the controller to decide if the given unreachable brokers are alive. */
  async awaitDecision(brokers: ReadonlySet<BrokerId>): Promise<void> {
    const { self, scheduler, noticeMs = 0 } = this.#ports
    const others = Array.from(brokers).filter((broker) => broker !== self && broker !== NO_BROKER)
    if (others.length === 0) return
    if (noticeMs > 0) await pause(scheduler, noticeMs)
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
