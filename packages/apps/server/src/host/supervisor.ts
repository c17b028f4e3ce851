import type { HostConfig, ProcessConfig } from './host-config.ts'
import { HostedBroker, type HostedBrokerPorts } from './hosted-broker.ts'

/** How often a restarted broker is asked whether its replicas are in sync. */
const POLL_INTERVAL_MS = 250
/** How often the log says what a restart waits for. */
const LOG_INTERVAL_MS = 30_000

/** The brokers of one host, as one unit. */
export class Supervisor {
  readonly #ports: HostedBrokerPorts
  readonly #onGiveUp: () => void
  /** The node of the config file is the first. */
  #brokers: readonly HostedBroker[] = []
  #stopping = false
  /** It starts with a config that none had before. */
  #trying: HostedBroker | undefined

  /** `onGiveUp`: called when a broker cannot run, so that the unit should end. */
  constructor(ports: HostedBrokerPorts, onGiveUp: () => void) {
    this.#ports = ports
    this.#onGiveUp = onGiveUp
  }

  get brokers(): readonly HostedBroker[] {
    return this.#brokers
  }

  /** Starts all brokers. Resolves with whether all came to serve clients. */
  async start({ processes }: HostConfig): Promise<boolean> {
    this.#brokers = processes.map((config) => this.#host(config))
    const serve = await Promise.all(this.#brokers.map((broker) => broker.start()))
    return serve.every(Boolean)
  }

  /**
   * Stops all brokers. The first may lead the quorum, which moves the leaderships of the others away. These stop together: else a
   * partition would move from one to the next.
   */
  async stop(): Promise<void> {
    this.#stopping = true
    const [first, ...others] = this.#brokers
    await Promise.all(others.map((broker) => broker.close()))
    await first?.close()
  }

  /**
   * Restarts one broker after the other with a new config, each when the replicas of the one before are in sync again. When one does
   * not start, it goes on with the config that it had, as do those after it. Resolves with whether all have the new one.
   */
  async change({ processes }: HostConfig): Promise<boolean> {
    const stay = new Set<number>(processes.map(({ config }) => config.nodeId))
    const surplus = this.#brokers.filter(({ id }) => !stay.has(id))
    this.#brokers = this.#brokers.filter(({ id }) => stay.has(id))
    for (const broker of surplus) {
      this.#ports.logger.info({ broker: broker.id }, `broker ${broker.id} is stopping permanently`)
      await broker.close()
    }
    // The first may lead the quorum, and each restart of that costs an election.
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

  /** `before`: undefined for a broker that there was not. */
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
    let tellMs = clock.monotonicMs() + LOG_INTERVAL_MS
    while (!this.#stopping) {
      const { status, text } = await broker.ask('/in-sync')
      if (status === 200) return
      if (clock.monotonicMs() >= tellMs) {
        tellMs += LOG_INTERVAL_MS
        logger.info({ broker: broker.id }, `the next restart is waiting for broker ${broker.id}: ${text.trim()}`)
      }
      await new Promise<void>((resolve) => void scheduler.after(POLL_INTERVAL_MS, resolve))
    }
  }
}
