import { asError, pause } from '@gregor/base'
import type { LocalStatus } from '../core/task-state.ts'
import type { Probe } from '../job-kind.ts'
import type { StoredJob } from '../job.ts'
import type { TaskReport } from '../task.ts'
import type { RunnerPorts } from './ports.ts'

const PROBE_INTERVAL_MS = 10_000
const CHECK_INTERVAL_MS = 1000

/** The details that the broker measures in the place of a job that is paused, stopped or failed. */
export class ProbedDetails {
  details: TaskReport['details'] = {}
  readonly #job: StoredJob
  readonly #ports: Pick<RunnerPorts, 'node' | 'kinds'>

  constructor(job: StoredJob, ports: Pick<RunnerPorts, 'node' | 'kinds'>) {
    this.#job = job
    this.#ports = ports
  }

  /** Never rejects. */
  async watch(stateOf: () => LocalStatus['state'], until: AbortSignal): Promise<void> {
    const { node, kinds } = this.#ports
    let probe: Probe | undefined
    while (!until.aborted) {
      const isIdle = ['paused', 'stopped', 'failed', 'unknown'].includes(stateOf())
      try {
        probe = isIdle ? (probe ?? (await kinds[this.#job.kind]?.())?.openProbe?.(node, this.#job)) : undefined
        if (isIdle && probe === undefined) return
        this.details = (await probe?.(until)) ?? {}
      } catch (error) {
        this.details = {}
        node.logger.debug({ job: this.#job.name }, `cannot measure a job: ${asError(error).message}`)
      }
      await pause(node.scheduler, isIdle ? PROBE_INTERVAL_MS : CHECK_INTERVAL_MS, until)
    }
  }
}
