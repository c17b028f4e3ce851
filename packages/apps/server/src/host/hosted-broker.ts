import { backoffMs, type Clock, type Logger, type Scheduler, type Timer, within } from '@gregor/base'
import type { ProcessEnd } from '../dev/io/broker-process.ts'
import type { AdminResponse } from '../node/admin/admin-responses.ts'
import type { ProcessConfig } from './host-config.ts'
import type { HostProcess } from './io/start-process.ts'

export interface HostedBrokerPorts {
  readonly startProcess: (config: ProcessConfig) => HostProcess
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** Prometheus times out after 10 s. Stop waiting for a frozen process before that, or the whole scrape would fail. */
const RESPONSE_TIMEOUT_MS = 8_000
/** A process that has run this long is not considered to be crash-looping. */
const STEADY_MS = 60_000
const backoff = { minMs: 1_000, maxMs: 30_000 }
/** These restarts take about three minutes in total. */
const RESTARTS_MAX = 10

/** One broker on this host. Its process is restarted whenever it exits. */
export class HostedBroker {
  readonly id: number
  readonly #onGiveUp: (broker: HostedBroker) => void
  readonly #ports: HostedBrokerPorts
  #config: ProcessConfig
  #process: HostProcess | undefined
  #timer: Timer | undefined
  #restarts = 0
  #hasServed = false
  #closed = false
  /** Resolves when every process that was asked to stop has exited. */
  #stopped: Promise<unknown> = Promise.resolve()

  /** `onGiveUp` is called when further restarts would not help. */
  constructor(config: ProcessConfig, ports: HostedBrokerPorts, onGiveUp: (broker: HostedBroker) => void) {
    this.id = config.config.nodeId
    this.#config = config
    this.#ports = ports
    this.#onGiveUp = onGiveUp
  }

  get config(): ProcessConfig {
    return this.#config
  }

  /** Starts a process. Resolves with true if it becomes ready. */
  start(): Promise<boolean> {
    if (this.#closed) return Promise.resolve(false)
    const { startProcess, clock } = this.#ports
    const startedMs = clock.monotonicMs()
    const process = startProcess(this.#config)
    this.#process = process
    void process.ended.then((end) => {
      // If this is no longer the current process, it was stopped on purpose.
      if (this.#process === process) this.#ended(end, clock.monotonicMs() - startedMs)
    })
    const serves = process.ready.then(() => {
      this.#hasServed = true
      return true
    })
    return Promise.race([serves, process.ended.then(() => false)])
  }

  /** Shuts the process down cleanly and does not restart it. */
  close(): Promise<void> {
    this.#closed = true
    return this.#stop()
  }

  /** Restarts the process cleanly with a new config. Resolves with true if the new process becomes ready. */
  async restart(config: ProcessConfig): Promise<boolean> {
    await this.#stop()
    this.#config = config
    return this.start()
  }

  async ask(url: string): Promise<AdminResponse> {
    const response = this.#process && (await within(this.#ports.scheduler, RESPONSE_TIMEOUT_MS, this.#process.ask(url)))
    return response ?? { status: 503, text: 'its process does not respond: check its log\n' }
  }

  readonly handOver: HostProcess['handOver'] = (socket, first) => this.#process?.handOver(socket, first) ?? false

  async #stop(): Promise<void> {
    const process = this.#process
    this.#process = undefined
    this.#timer?.cancel()
    if (process !== undefined) {
      process.signal('SIGTERM')
      this.#stopped = process.ended
    }
    await this.#stopped
  }

  #ended(end: ProcessEnd, ranMs: number): void {
    const { scheduler, logger } = this.#ports
    this.#process = undefined
    const how = end.signal === null ? `with code ${end.code}` : `on signal ${end.signal}`
    if (ranMs >= STEADY_MS) this.#restarts = 0
    if (!this.#hasServed || this.#restarts >= RESTARTS_MAX) {
      const when = this.#hasServed ? 'repeatedly' : 'before it served clients'
      logger.error({ broker: this.id }, `broker ${this.id} exited ${how}, ${when}: see its log for the cause`)
      this.#onGiveUp(this)
      return
    }
    const delayMs = backoffMs(this.#restarts++, backoff)
    logger.warn({ broker: this.id }, `broker ${this.id} exited ${how}: restarting in ${delayMs / 1000} s`)
    this.#timer = scheduler.after(delayMs, () => void this.start())
  }
}
