import { asError, entryOf, onAbort, pause, sizeText, within } from '@gregor/base'
import { type Child, ChildError } from '@gregor/runtime/children'
import { groupIdOf, stateTopicOf, transactionalIdsOf } from '../core/names.ts'
import type { StoredJob } from '../job.ts'
import type { TableReport, TaskFailure, TaskReport } from '../task.ts'
import type { JobStart, ReportCall } from './job-calls.ts'
import type { RunnerPorts } from './ports.ts'

/** A process that is asked to stop gets this much time to commit. */
const STOP_GRACE_MS = 5000
const PING_INTERVAL_MS = 2000
/** After this time without a response, the job's state is unknown. */
const SILENT_MS = 5000
/** After this time without a response, the process is killed. */
const HUNG_MS = 60_000

/** One run of a job's tasks in a child process. */
export class JobProcess {
  readonly reports = new Map<number, TaskReport>()
  /** The tables of each task that has reported, by name. The tasks remove secrets from the reasons. */
  readonly tables = new Map<number, Map<string, TableReport>>()
  /** The time by which all tasks had reported at least once. */
  reportedAtMs: number | undefined
  readonly #job: StoredJob
  readonly #cacheId: string
  readonly #ports: RunnerPorts
  #child: Child | undefined
  #pingedAtMs: number | undefined
  #mask = (text: string): string => text

  constructor(job: StoredJob, cacheId: string, ports: RunnerPorts) {
    this.#job = job
    this.#cacheId = cacheId
    this.#ports = ports
  }

  get residentBytes(): number | null {
    return this.#child?.residentBytes ?? null
  }

  get isSilent(): boolean {
    return this.reports.size > 0 && this.#ports.node.clock.monotonicMs() - (this.#pingedAtMs ?? Infinity) > SILENT_MS
  }

  /**
   * Settles when the process has exited. Rejects if the process exited for any reason other than the `stopping` signal.
   */
  async run(stopping: AbortSignal): Promise<void> {
    const { scheduler, config } = this.#ports.node
    const memoryBytes = config.values['gregor.jobs.memory.max.bytes']
    const start = await this.#prepare(memoryBytes)
    const child = (this.#child = await this.#spawn(memoryBytes))
    const ended = new AbortController()
    const running = child.call('run', start)
    const stopped = new Promise<void>((resolve) => {
      const forget = onAbort(stopping, resolve)
      onAbort(ended.signal, forget)
    })
    try {
      await Promise.race([running, stopped, this.#watch(child, ended.signal)])
      await within(scheduler, STOP_GRACE_MS, Promise.all([child.call('stop'), running]))
    } catch (error) {
      if (!(error instanceof ChildError) || error.reason !== 'memory') throw this.#masked(error)
      const message = `The job needed more than ${sizeText(memoryBytes)} of memory. Raise gregor.jobs.memory.max.bytes, or reduce the job's state.`
      throw new Error(message, { cause: error })
    } finally {
      ended.abort()
      await child.kill()
    }
  }

  async #prepare(memoryBytes: number): Promise<JobStart> {
    const job = this.#job
    const tasks = transactionalIdsOf(job).map(async (transactionalId, task) => ({
      task,
      transactionalId,
      groupId: groupIdOf(job),
      stateTopic: stateTopicOf(job),
      directory: await this.#ports.directories.create(this.#cacheId, task),
      memoryBytes
    }))
    return { job, tasks: await Promise.all(tasks) }
  }

  async #spawn(memoryBytes: number): Promise<Child> {
    const { node, kinds, resources, startChild } = this.#ports
    const job = this.#job
    if (!Object.hasOwn(kinds, job.kind)) {
      throw new Error(`Broker ${node.nodeId} cannot run jobs of kind ${job.kind}. Upgrade it, or delete the job.`)
    }
    const { handlers, stateSettings, entry, environment } = await kinds[job.kind]!()
    const owner = node.actForJob(job, [stateTopicOf(job), groupIdOf(job), ...transactionalIdsOf(job)])
    const own = {
      createStateTopic: () => resources.createStateTopic(job, stateSettings?.(node, job)),
      report: ({ task, phase, details, changedTables = [] }: ReportCall) => {
        const tables = entryOf(this.tables, task, () => new Map<string, TableReport>())
        for (const table of changedTables) {
          if (table.state === null) tables.delete(table.name)
          else tables.set(table.name, table)
        }
        const masked = Object.entries(details).map(
          ([key, of]) => [key, typeof of === 'string' ? this.#mask(of) : of] as const
        )
        this.reports.set(task, { phase, details: Object.fromEntries(masked) })
        if (this.reports.size === job.taskCount) this.reportedAtMs ??= node.clock.monotonicMs()
      }
    }
    const all = { ...handlers?.({ node, owner, job, maskWith: (mask) => (this.#mask = mask) }), ...own }
    const child = startChild({ entry, ...(environment && { environment }), clientId: `job-${job.name}`, memoryBytes })
    child.grant({ caller: owner, handlers: all })
    return child
  }

  #masked(error: unknown): TaskFailure {
    const { message, pauseMsMax }: TaskFailure = asError(error)
    return Object.assign(new Error(this.#mask(message)), pauseMsMax !== undefined && { pauseMsMax })
  }

  /** Rejects if the process hangs. */
  async #watch(child: Child, ended: AbortSignal): Promise<void> {
    const { scheduler, clock } = this.#ports.node
    while (!ended.aborted) {
      this.#pingedAtMs = clock.monotonicMs()
      const responded = child.call('ping').then(() => true)
      if ((await within(scheduler, HUNG_MS, responded)) === undefined) {
        throw new Error(`The job's process did not respond for ${HUNG_MS / 1000} s.`)
      }
      this.#pingedAtMs = undefined
      await pause(scheduler, PING_INTERVAL_MS, ended)
    }
  }
}
