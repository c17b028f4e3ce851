import { stoppedTables, stopReasons } from '@gregor/admin/jobs'
import { asError, pause } from '@gregor/base'
import { cacheIdOf } from '../core/holds.ts'
import { combineTables } from '../core/tables.ts'
import { combineReports, type LocalStatus, nextPauseMs } from '../core/task-state.ts'
import type { StoredJob } from '../job.ts'
import type { TaskFailure } from '../task.ts'
import { JobProcess } from './job-process.ts'
import type { RunnerPorts } from './ports.ts'
import { ProbedDetails } from './probed-details.ts'
import { SavedReports } from './saved-reports.ts'

/**
 * After a failure, a job is shown as failed until it has run for this long, so that a crash loop never appears as
 * `running`.
 */
const RECOVERED_MS = 10_000
const MAINTAIN_INTERVAL_MS = 10_000
const ERROR_CHARACTERS_MAX = 2000

/** Keeps one revision of a job in its target state on this broker, until `stop` is called. */
export class Assignment {
  readonly job: StoredJob
  /** Whether the job is paused here although its definition may say otherwise. See `whyHeld`. */
  readonly isHeld: boolean
  readonly cacheId: string
  /**
   * Resolves when the previous revision's process has exited. For a paused or stopped job, it also waits until the
   * transactional ids are fenced.
   */
  readonly settled: Promise<void>
  /** Resolves after `stop`, when no process is left. */
  readonly done: Promise<void>
  readonly #ports: RunnerPorts
  readonly #saved: SavedReports
  readonly #probed: ProbedDetails
  readonly #stop = new AbortController()
  #isSettled = false
  #process: JobProcess | undefined
  #restarts = 0
  #error: string | null = null

  constructor(stored: StoredJob, previous: Promise<void> | undefined, ports: RunnerPorts, isHeld: boolean) {
    const job: StoredJob = isHeld && stored.target === 'running' ? { ...stored, target: 'paused' } : stored
    this.job = job
    this.isHeld = isHeld
    this.cacheId = cacheIdOf(ports.node.metadata.image, job)
    this.#ports = ports
    this.#saved = new SavedReports(job, ports)
    this.#probed = new ProbedDetails(job, ports)
    this.settled = this.#settle(previous)
    this.done = this.settled.then(() => (job.target === 'running' ? this.#repeat(() => this.#runProcess()) : undefined))
    // The topics and the external systems of a copy are the business of the cluster that runs the job.
    if (isHeld) return
    void this.#maintain()
    void this.settled.then(() => this.#probed.watch(() => this.status.state, this.#stop.signal))
  }

  get isStopped(): boolean {
    return this.#stop.signal.aborted
  }

  get status(): Omit<LocalStatus, 'lag'> {
    const process = this.#process
    const tasks = Array.from(process?.reports ?? [], ([task, report]) => ({ task, ...report }))
    const { state, details } = combineReports(tasks, this.job.taskCount)
    const ofTasks = Array.from({ length: this.job.taskCount }, (_, task) => [
      ...(process?.tables.get(task)?.values() ?? this.#saved.tables[task] ?? [])
    ])
    // A task can keep running while the system that it writes to is down. In that case, the task reports the error
    // itself.
    const reportedError = typeof details['error'] === 'string' ? details['error'] : errorOfTables(ofTasks, state)
    const memoryBytes = process?.residentBytes ?? null
    const shown = this.#stateOr(reportedError === undefined ? state : 'failed')
    const error = (shown === 'failed' ? reportedError : undefined) ?? this.#errorIn(shown)
    return {
      state: shown,
      restarts: this.#restarts,
      error,
      memoryBytes,
      details: { ...this.#probed.details, ...this.#saved.completing(details, state === 'running') },
      tasks,
      ...combineTables(ofTasks, shown)
    }
  }

  /** Reads the details that `status` shows in the place of reports, unless they are known. Never rejects. */
  async loadSaved(): Promise<void> {
    if (this.#isSettled && !this.isStopped) await this.#saved.load()
  }

  stop(): void {
    this.#stop.abort()
  }

  #stateOr(reported: LocalStatus['state']): LocalStatus['state'] {
    if (this.job.target !== 'running') return this.#isSettled ? this.job.target : 'stopping'
    if (this.#process?.isSilent === true) return 'unknown'
    const ranMs = this.#ports.node.clock.monotonicMs() - (this.#process?.reportedAtMs ?? Infinity)
    return this.#restarts > 0 && ranMs < RECOVERED_MS ? 'failed' : reported
  }

  #errorIn(state: LocalStatus['state']): string | null {
    if (state === 'unknown') return "The job's process is not responding."
    const isCurrent = state === 'failed' || state === 'stopping'
    return this.#error === null || isCurrent ? this.#error : `Recovered from: ${this.#error}`
  }

  async #settle(previous: Promise<void> | undefined): Promise<void> {
    await previous
    // Fence the predecessor here only if the job will not run. A running job does its own fencing.
    if (this.job.target !== 'running') await this.#repeat(() => this.#ports.resources.fence(this.job))
    this.#isSettled = true
    void this.loadSaved()
  }

  async #maintain(): Promise<void> {
    const { node, kinds } = this.#ports
    while (!this.isStopped && Object.hasOwn(kinds, this.job.kind)) {
      try {
        const { maintain } = await kinds[this.job.kind]!()
        if (maintain === undefined) return
        await maintain(node, this.job)
      } catch (error) {
        if (this.#stop.signal.aborted) return
        node.logger.warn({ job: this.job.name }, `cannot update the topics of a job yet: ${asError(error).message}`)
      }
      await pause(node.scheduler, MAINTAIN_INTERVAL_MS, this.#stop.signal)
    }
  }

  async #runProcess(): Promise<void> {
    this.#ports.node.logger.info({ job: this.job.name }, 'starting a job')
    this.#process = new JobProcess(this.job, this.cacheId, this.#ports)
    try {
      await this.#process.run(this.#stop.signal)
    } finally {
      this.#process = undefined
      this.#saved.expire()
      void this.loadSaved()
    }
  }

  /** Repeats `attempt` until it succeeds or the assignment is stopped. */
  async #repeat(attempt: () => Promise<void>): Promise<void> {
    const { clock, scheduler, logger } = this.#ports.node
    let pauseMs = 0
    while (!this.isStopped) {
      const startMs = clock.monotonicMs()
      try {
        return await attempt()
      } catch (error) {
        if (this.#stop.signal.aborted) return
        this.#restarts++
        this.#error = asError(error).message.slice(0, ERROR_CHARACTERS_MAX)
        const { pauseMsMax = Infinity } = error as TaskFailure
        pauseMs = Math.min(nextPauseMs(pauseMs, clock.monotonicMs() - startMs), pauseMsMax)
        logger.warn({ job: this.job.name, pauseMs }, `a job failed and will be started again: ${this.#error}`)
        await pause(scheduler, pauseMs, this.#stop.signal)
      }
    }
  }
}

/** A job whose tables are all stopped has failed. */
function errorOfTables(...[ofTasks, state]: Parameters<typeof combineTables>): string | undefined {
  if (state !== 'running' || !ofTasks.flat().some((table) => table.state === 'stopped')) return undefined
  const combined = combineTables(ofTasks, state)
  const stopped = stoppedTables(combined)
  const gone = ofTasks.flat().filter((table) => table.state === 'gone')
  if (stopped.length + gone.length !== combined.tableCount) return undefined
  return stopped.length === 1 ? stopped[0]!.reason : stopReasons(stopped).slice(0, ERROR_CHARACTERS_MAX)
}
