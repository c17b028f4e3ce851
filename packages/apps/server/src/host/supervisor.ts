import { pause } from '@gregor/base'
import type { HostConfig, ProcessConfig } from './host-config.ts'
import { HostedBroker, type HostedBrokerPorts } from './hosted-broker.ts'

const POLL_INTERVAL_MS = 250
const LOG_INTERVAL_MS = 30_000

export class Supervisor {
  readonly #ports: HostedBrokerPorts
  readonly #onGiveUp: () => void
  /** The first broker is the node that the config file itself defines. */
  #brokers: readonly HostedBroker[] = []
  #stopping = false
  /** The broker that is currently starting with an untested config. */
  #trying: HostedBroker | undefined

  /** `onGiveUp` is called if a broker cannot run. The whole host should then exit. */
  constructor(ports: HostedBrokerPorts, onGiveUp: () => void) {
    this.#ports = ports
    this.#onGiveUp = onGiveUp
  }

  get brokers(): readonly HostedBroker[] {
    return this.#brokers
  }

  /** Starts all brokers. Resolves with true if all of them become ready. */
  async start({ processes }: HostConfig): Promise<boolean> {
    this.#brokers = processes.map((config) => this.#host(config))
    const serve = await Promise.all(this.#brokers.map((broker) => broker.start()))
    return serve.every(Boolean)
  }

  /**
   * Stops all brokers. The first broker stops last, because it may be the controller that moves leadership away from
   * the others. The others stop together, so that leadership does not hop from one stopping broker to the next.
   */
  async stop(): Promise<void> {
    this.#stopping = true
    const [first, ...others] = this.#brokers
    await Promise.all(others.map((broker) => broker.close()))
    await first?.close()
  }

  /**
   * Performs a rolling restart with a new config. Each broker's replicas must be in sync before the next broker
   * restarts. If a broker fails to start, that broker and the remaining ones keep their old config. Resolves with true
   * if all brokers have the new config.
   */
  async change({ processes }: HostConfig): Promise<boolean> {
    const stay = new Set<number>(processes.map(({ config }) => config.nodeId))
    const surplus = this.#brokers.filter(({ id }) => !stay.has(id))
    this.#brokers = this.#brokers.filter(({ id }) => stay.has(id))
    for (const broker of surplus) {
      this.#ports.logger.info({ broker: broker.id }, `broker ${broker.id} is stopping permanently`)
      await broker.close()
    }
    // The first broker is restarted last, because it may be the quorum leader, and every restart of the leader would
    // cause an election.
    for (const config of [...processes.slice(1), ...processes.slice(0, 1)]) {
      if (this.#stopping) return false
      const id = config.config.nodeId
      const known = this.#brokers.find((broker) => broker.id === id)
      this.#ports.logger.info({ broker: id }, `broker ${id} is ${known === undefined ? 'starting' : 'restarting'}`)
      const broker = known ?? this.#host(config)
      if (known === undefined) this.#brokers = [...this.#brokers, broker]
      const before = broker.config
      this.#trying = broker
      const serves = await (known === undefined ? broker.start() : broker.restart(config))
      this.#trying = undefined
      if (this.#stopping) return false
      if (!serves) {
        await this.#undo(broker, known && before)
        return false
      }
      await this.#untilInSync(broker)
    }
    return !this.#stopping
  }

  #host(config: ProcessConfig): HostedBroker {
    return new HostedBroker(config, this.#ports, (broker) => {
      if (broker !== this.#trying) this.#onGiveUp()
    })
  }

  /** `before` is undefined for a newly added broker. */
  async #undo(broker: HostedBroker, before: ProcessConfig | undefined): Promise<void> {
    const { logger } = this.#ports
    const outcome = before === undefined ? 'is not running' : 'continues with its previous config'
    logger.error(
      { broker: broker.id },
      `broker ${broker.id} cannot start with the changed file, and ${outcome}. The remaining brokers are not restarted`
    )
    if (before !== undefined) {
      await broker.restart(before)
      return
    }
    this.#brokers = this.#brokers.filter((each) => each !== broker)
    await broker.close()
  }

  async #untilInSync(broker: HostedBroker): Promise<void> {
    const { clock, scheduler, logger } = this.#ports
    let logAtMs = clock.monotonicMs() + LOG_INTERVAL_MS
    while (!this.#stopping) {
      const { status, text } = await broker.ask('/in-sync')
      if (status === 200) return
      if (clock.monotonicMs() >= logAtMs) {
        logAtMs += LOG_INTERVAL_MS
        logger.info({ broker: broker.id }, `the next restart is waiting for broker ${broker.id}: ${text.trim()}`)
      }
      await pause(scheduler, POLL_INTERVAL_MS)
    }
  }
}
