import { asError } from '@gregor/base'
import { combineDetails } from '../core/task-state.ts'
import type { StoredJob } from '../job.ts'
import type { TableReport, TaskReport } from '../task.ts'
import type { RunnerPorts } from './ports.ts'

type Details = TaskReport['details']

/** What a job's tasks have saved about themselves. The status shows it while they report nothing newer. */
export class SavedReports {
  /** The tables of each task. */
  tables: readonly (readonly TableReport[])[] = []
  #details: Details | undefined
  #limits: (() => Details) | undefined
  #loading: Promise<void> | undefined
  readonly #job: StoredJob
  readonly #ports: Pick<RunnerPorts, 'node' | 'kinds'>

  constructor(job: StoredJob, ports: Pick<RunnerPorts, 'node' | 'kinds'>) {
    this.#job = job
    this.#ports = ports
  }

  /** Tasks that serve their result report all that they save. Other tasks report only their progress. */
  completing(live: Details, isServing: boolean): Details {
    return { ...(!isServing && this.#details), ...live, ...this.#limits?.() }
  }

  /** Call this when the tasks may have saved more. */
  expire(): void {
    this.#loading = undefined
  }

  /** Never rejects. After a failure, the next call tries again. */
  load(): Promise<void> {
    return (this.#loading ??= this.#read().catch((error: unknown) => {
      this.#ports.node.logger.debug({ job: this.#job.name }, `cannot read the job's figures: ${asError(error).message}`)
      this.expire()
    }))
  }

  async #read(): Promise<void> {
    const { node, kinds } = this.#ports
    const { status, savedTables } = (await kinds[this.#job.kind]?.()) ?? {}
    if (savedTables !== undefined) this.tables = await savedTables(node, this.#job)
    if (status === undefined) return
    this.#limits = () => status.limits(node)
    this.#details = combineDetails(await status.saved(node, this.#job))
  }
}
