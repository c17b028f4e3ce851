import { stoppedTables } from '@gregor/admin/jobs'
import { queryFigures, rejectionRemedies } from '@gregor/admin/jobs/query-figures'
import type { MetricDefinition } from '@gregor/base'
import { jobMetrics } from '../metrics.ts'
import type { Assignment } from './assignment.ts'
import type { RunnerPorts } from './ports.ts'

type Sample = readonly [metric: MetricDefinition, value: number | undefined, labels?: Record<string, string>]

/** Reports the metrics of the jobs that belong to this broker. */
export class JobGauges {
  readonly #ports: RunnerPorts
  readonly #assignments: () => readonly Assignment[]
  #lags = new Map<string, number | undefined>()
  #reported: readonly (() => void)[] = []

  constructor(ports: RunnerPorts, assignments: () => readonly Assignment[]) {
    this.#ports = ports
    this.#assignments = assignments
    ports.node.metrics.onScrape(() => this.#report())
  }

  /** This requires requests to other brokers, so it cannot be done during a scrape. */
  async measure(): Promise<void> {
    for (const assignment of this.#assignments()) void assignment.loadSaved()
    const lags = this.#assignments().map(
      async ({ job }) => [job.id, (await this.#ports.resources.lagOf(job))?.total] as const
    )
    this.#lags = new Map(await Promise.all(lags))
  }

  #report(): void {
    const { metrics } = this.#ports.node
    for (const remove of this.#reported) remove()
    this.#reported = this.#assignments().flatMap((assignment) =>
      samplesOf(assignment, this.#lags.get(assignment.job.id)).flatMap(([metric, value, more]) => {
        if (value === undefined) return []
        const labels = { name: assignment.job.name, ...more }
        metrics.gauge(metric, labels).set(value)
        return () => metrics.remove(metric, labels)
      })
    )
  }
}

function samplesOf({ job, status }: Assignment, lag: number | undefined): Sample[] {
  const { state, memoryBytes, details } = status
  const figure = (name: string, unit = 1) => (typeof details[name] === 'number' ? details[name] / unit : undefined)
  const samples: Sample[] = [
    [jobMetrics.failing, job.target === 'running' ? Number(state === 'failed' || state === 'unknown') : undefined],
    [jobMetrics.memory, job.target === 'running' ? (memoryBytes ?? 0) : undefined],
    [jobMetrics.lag, lag],
    [jobMetrics.stoppedTables, job.connector && stoppedTables(status).length],
    [jobMetrics.slot, figure('slotRetainedBytes')],
    [jobMetrics.slotLag, figure('slotLagBytes')],
    [jobMetrics.slotLagTime, figure('slotLagMs', 1000)]
  ]
  const figures = queryFigures(status)
  if (figures === undefined) return samples
  const causes = new Map([...Object.keys(rejectionRemedies).map((cause) => [cause, 0] as const), ...figures.rejected])
  if (figures.badRecords > 0) causes.set('unreadable', figures.badRecords)
  for (const [cause, records] of causes) samples.push([jobMetrics.rejected, records, { cause }])
  for (const { medium, bytes, bytesMax } of figures.state)
    samples.push([jobMetrics.state, bytes, { medium }], [jobMetrics.stateLimit, bytesMax, { medium }])
  return [...samples, [jobMetrics.failedRows, figures.failedRows], [jobMetrics.stuck, figures.stuckSeconds]]
}
