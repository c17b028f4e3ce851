import { jobMetrics } from '../metrics.ts'
import type { Assignment } from './assignment.ts'
import type { RunnerPorts } from './ports.ts'

/** Reports the metrics of the jobs that this broker runs. */
export class JobGauges {
  readonly #ports: RunnerPorts
  readonly #assignments: () => readonly Assignment[]
  #lags = new Map<string, number | null>()
  #reported: readonly string[] = []

  constructor(ports: RunnerPorts, assignments: () => readonly Assignment[]) {
    this.#ports = ports
    this.#assignments = () => assignments().filter(({ job }) => job.target === 'running')
    ports.node.metrics.onScrape(() => this.#report())
  }

  /** Measuring the lag requires requests to other brokers, so it cannot be done during a scrape. */
  async measureLags(): Promise<void> {
    const lags = this.#assignments().map(async ({ job }) => [job.id, await this.#ports.resources.lagOf(job)] as const)
    this.#lags = new Map(await Promise.all(lags))
  }

  #report(): void {
    const { metrics } = this.#ports.node
    for (const name of this.#reported) for (const metric of Object.values(jobMetrics)) metrics.remove(metric, { name })
    this.#reported = this.#assignments().map(({ job: { name, id }, status: { state, memoryBytes, details } }) => {
      const lag = this.#lags.get(id) ?? null
      metrics.gauge(jobMetrics.failing, { name }).set(Number(state === 'failed' || state === 'unknown'))
      metrics.gauge(jobMetrics.memory, { name }).set(memoryBytes ?? 0)
      if (lag !== null) metrics.gauge(jobMetrics.lag, { name }).set(lag)
      const retained = details['slotRetainedBytes']
      if (typeof retained === 'number') metrics.gauge(jobMetrics.slot, { name }).set(retained)
      return name
    })
  }
}
