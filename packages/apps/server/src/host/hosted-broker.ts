import { type Clock, type Logger, type Scheduler, type Timer, within } from '@gregor/base'
import type { ProcessEnd } from '../dev/io/broker-process.ts'
import type { AdminAnswer } from '../node/admin-answers.ts'
import type { ProcessConfig } from './host-config.ts'
import type { HostProcess } from './io/start-process.ts'
import { RestartBackoff } from './restart-backoff.ts'

export interface HostedBrokerPorts {
  readonly startProcess: (config: ProcessConfig) => HostProcess
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** A frozen process must not take the metrics of the others with it: Prometheus waits 10 s for a page. */
const RESPONSE_TIMEOUT_MS = 8_000
/** For a plan of moves, the controller first asks all brokers. */
const PLAN_MS = 60_000

/** One broker of this host: a process, and the next one when it ends. */
export class HostedBroker {
  readonly id: number
  readonly #onGiveUp: (broker: HostedBroker) => void
  readonly #ports: HostedBrokerPorts
  readonly #backoff = new RestartBackoff()
  #config: ProcessConfig
  /** Undefined between two processes. */
  #process: HostProcess | undefined
  #timer: Timer | undefined
  #hasServed = false
  #closed = false
  /** Resolves when no process runs that was told to stop. */
  #stopped: Promise<unknown> = Promise.resolve()

  /** `onGiveUp`: called when it is of no use to start it again. */
  constructor(config: ProcessConfig, ports: HostedBrokerPorts, onGiveUp: (broker: HostedBroker) => void) {
    this.id = config.config.nodeId
    this.#config = config
    this.#ports = ports
    this.#onGiveUp = onGiveUp
  }

  get config(): ProcessConfig {
    return this.#config
  }

  /** Starts a process. Resolves with whether that came to serve clients. */
  start(): Promise<boolean> {
    if (this.#closed) return Promise.resolve(false)
    const { startProcess, clock } = this.#ports
    const startedMs = clock.monotonicMs()
    const process = startProcess(this.#config)
    this.#process = process
    void process.ended.then((end) => {
      // Else it was to end.
      if (this.#process === process) this.#ended(end, clock.monotonicMs() - startedMs)
    })
    const serves = process.ready.then(() => {
      this.#hasServed = true
      return true
    })
    return Promise.race([serves, process.ended.then(() => false)])
  }

  /** Ends its process cleanly, for good. */
  close(): Promise<void> {
    this.#closed = true
    return this.#stop()
  }

  /** Ends its process cleanly and starts one with another config. Resolves with whether that came to serve clients. */
  async restart(config: ProcessConfig): Promise<boolean> {
    await this.#stop()
    this.#config = config
    return this.start()
  }

  /** What its admin server answers to a URL. */
  async ask(url: string): Promise<AdminAnswer> {
    const timeoutMs = url.startsWith('/balance') ? PLAN_MS : RESPONSE_TIMEOUT_MS
    const response = this.#process && (await within(this.#ports.scheduler, timeoutMs, this.#process.ask(url)))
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
    const backoffMs = this.#hasServed ? this.#backoff.next(ranMs) : undefined
    if (backoffMs === undefined) {
      const when = this.#hasServed ? 'repeatedly' : 'before it served clients'
      logger.error({ broker: this.id }, `broker ${this.id} exited ${how}, ${when}: see its log for the cause`)
      this.#onGiveUp(this)
      return
    }
    logger.warn({ broker: this.id }, `broker ${this.id} exited ${how}: restarting in ${backoffMs / 1000} s`)
    this.#timer = scheduler.after(backoffMs, () => void this.start())
  }
}
