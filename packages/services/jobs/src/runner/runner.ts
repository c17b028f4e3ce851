import { asError, pause, within } from '@gregor/base'
import { hasJobs, isReadOnly, jobNameOf } from '@gregor/metadata'
import { Unavailable } from '@gregor/runtime'
import { cacheIdOf, whyHeld } from '../core/holds.ts'
import { brokerOf, stateTopicOf } from '../core/names.ts'
import type { LocalStatus } from '../core/task-state.ts'
import type { StoredJob } from '../job.ts'
import type { JobStore } from '../store/job-store.ts'
import { Assignment } from './assignment.ts'
import { JobGauges } from './job-gauges.ts'
import type { RunnerPorts } from './ports.ts'

/** The interval at which the runner checks for isolation, and tries again to read the definitions. */
const TICK_MS = 250
const HOUSEKEEPING_MS = 15_000
const LOOKUP_TIMEOUT_MS = 1000

export type RunnerStore = Pick<JobStore, 'known' | 'leaders' | 'current' | 'onCaughtUp'>

/**
 * Runs the jobs that belong to this broker. A job belongs to the broker that it is pinned to, or otherwise to the
 * leader of its partition of the jobs topic.
 */
export class Runner {
  readonly #store: RunnerStore
  readonly #ports: RunnerPorts
  /** The latest assignment of each job. A stopped assignment is kept until its process has exited. */
  readonly #assignments = new Map<string, Assignment>()
  readonly #gauges: JobGauges
  readonly #stop = new AbortController()
  #wakeHousekeeping = new AbortController()
  #knownIds = ''
  #isReading = false

  constructor(store: RunnerStore, ports: RunnerPorts) {
    this.#store = store
    this.#ports = ports
    this.#gauges = new JobGauges(ports, () => [...this.#assignments.values()].filter(({ isStopped }) => !isStopped))
    store.onCaughtUp = () => this.#onCaughtUp()
    ports.node.metadata.onDelta(() => this.#check())
    void this.#tick()
    void this.#keepHouse()
  }

  /** Waits until the job's current definition is in effect on this broker, and returns its revision. */
  async settle(name: string): Promise<string | null> {
    if (!(await this.#store.current()).jobs.has(name)) return null
    const assignment = this.#assignments.get(name)
    await assignment?.settled
    if (assignment?.isStopped === false) return assignment.job.revision
    throw new Unavailable(`broker ${this.#ports.node.nodeId} does not run the job`)
  }

  /** Returns null for a job that this broker does not run. */
  async statuses(names: readonly string[]): Promise<(LocalStatus | null)[]> {
    const { node, resources } = this.#ports
    await this.#store.current()
    return Promise.all(
      names.map(async (name) => {
        const asked = this.#assignments.get(name)
        if (asked === undefined) return null
        const [lag] = await Promise.all([
          within(node.scheduler, LOOKUP_TIMEOUT_MS, resources.lagOf(asked.job)),
          within(node.scheduler, LOOKUP_TIMEOUT_MS, asked.loadSaved())
        ])
        const assignment = this.#assignments.get(name)
        if (assignment?.isStopped !== false) return null
        const { status } = assignment
        const tables = status.tables?.map((table) => {
          const own = lag?.ofTopics?.get(table.name)
          return own === undefined ? table : { ...table, lag: own }
        })
        return { ...status, lag: lag?.total ?? null, ...(tables && { tables }) }
      })
    )
  }

  /** Resolves when all processes have exited. */
  async stop(): Promise<void> {
    this.#stop.abort()
    this.#wakeHousekeeping.abort()
    this.#check()
    await Promise.all(Array.from(this.#assignments.values(), ({ done }) => done))
  }

  #wanted(): StoredJob[] {
    const { node, isIsolated } = this.#ports
    if (this.#stop.signal.aborted || isIsolated()) return []
    const { leaders, known } = this.#store
    return [...known.jobs.values()].filter((job) => brokerOf(job, leaders) === node.nodeId)
  }

  #isHeld(job: StoredJob): boolean {
    return whyHeld(this.#ports.node.metadata.image, job) !== undefined
  }

  /** Stops the assignments that are out of date, and returns the jobs that have no assignment. */
  #stopUnwanted(): StoredJob[] {
    const wanted = new Map(this.#wanted().map((job) => [job.name, job]))
    for (const [name, assignment] of this.#assignments) {
      if (assignment.isStopped) continue
      const job = wanted.get(name)
      if (job?.revision === assignment.job.revision && this.#isHeld(job) === assignment.isHeld) {
        wanted.delete(name)
        continue
      }
      assignment.stop()
      void assignment.done.then(() => this.#assignments.get(name) === assignment && this.#assignments.delete(name))
    }
    return [...wanted.values()]
  }

  /**
   * Stops jobs immediately, but starts a job only after reading the latest definitions, because it may have been paused
   * in the meantime.
   */
  #check(): void {
    if (this.#stopUnwanted().length === 0 || this.#isReading) return
    this.#isReading = true
    void Promise.allSettled([this.#store.current()]).then(() => (this.#isReading = false))
  }

  #onCaughtUp(): void {
    for (const job of this.#stopUnwanted()) {
      this.#assignments.set(
        job.name,
        new Assignment(job, this.#assignments.get(job.name)?.done, this.#ports, this.#isHeld(job))
      )
    }
    const ids = Array.from(this.#store.known.jobs.values(), ({ id }) => id).join()
    if (ids !== this.#knownIds) this.#wakeHousekeeping.abort()
    this.#knownIds = ids
  }

  async #tick(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      this.#check()
      await pause(this.#ports.node.scheduler, TICK_MS, this.#stop.signal)
    }
  }

  async #keepHouse(): Promise<void> {
    const { scheduler, logger } = this.#ports.node
    const inUse = (): string[] => Array.from(this.#assignments.values(), ({ cacheId }) => cacheId)
    while (!this.#stop.signal.aborted) {
      this.#wakeHousekeeping = new AbortController()
      let delayMs = HOUSEKEEPING_MS
      try {
        await removeLeftovers(this.#store, this.#ports, inUse)
        await this.#gauges.measure()
      } catch (error) {
        if (error instanceof Unavailable) delayMs = TICK_MS
        else logger.warn({}, `cannot remove the state of a deleted job yet: ${asError(error).message}`)
      }
      await pause(scheduler, delayMs, this.#wakeHousekeeping.signal)
    }
  }
}

/** Removes the cache directories, state topics and definitions of jobs that no longer exist. */
async function removeLeftovers(
  store: Pick<JobStore, 'current' | 'leaders'>,
  { node, directories, resources }: RunnerPorts,
  idsInUse: () => readonly string[]
): Promise<void> {
  const { image } = node.metadata
  // Directories and topics are listed before the definitions are read, so that those of a new job are never mistaken
  // for leftovers.
  const ids = await directories.list()
  const topics = store.leaders[0] === node.nodeId ? [...image.topics.values()] : []
  const { jobs, unreadable } = await store.current()
  if (topics.length > 0 && hasJobs(image)) await resources.limitErasingDelays()
  if (unreadable.size > 0) return
  const keptIds = new Set([...Array.from(jobs.values(), (job) => cacheIdOf(image, job)), ...idsInUse()])
  const keptTopics = new Set(Array.from(jobs.values(), stateTopicOf))
  const deletesTopics = hasJobs(image)
  for (const id of ids) if (!keptIds.has(id)) await directories.remove(id)
  for (const { id, name } of deletesTopics ? topics : []) {
    if (jobNameOf(name) === undefined || keptTopics.has(name)) continue
    // A link stores a job only after its state topic has arrived, and removes both itself.
    if (!isReadOnly(image.mirrors.get(id))) await resources.deleteTopic(name)
  }
}
