import type { Halter, JobStatus } from '@gregor/admin/jobs'
import { asError, type BrokerId } from '@gregor/base'
import { type Caller, HttpError, type HttpNode, permissions } from '@gregor/http'
import { hasJobs, jobsTopic } from '@gregor/metadata'
import { retryUnavailable, Unavailable } from '@gregor/runtime'
import { callBroker, commitChange, settleJob } from './calls.ts'
import { collectStatuses } from './collect-statuses.ts'
import { type Change, checkRoom } from './core/changes.ts'
import { coordinatorTopicProblem } from './core/coordinator-topics.ts'
import { whyCopy, whyIncomplete } from './core/holds.ts'
import { brokerOf, jobNameProblem, stateTopicOf } from './core/names.ts'
import type { JobDefinition, StoredJob } from './job.ts'
import { type JobStore, storeOf } from './store/job-store.ts'
import { JobResources } from './store/resources.ts'

const CONFIG_BYTES_MAX = 512 * 1024

const targetOperations = { running: 'ResumeJob', paused: 'PauseJob', stopped: 'StopJob' } as const

type Program = Pick<JobDefinition, 'config' | 'connector' | 'broker' | 'lacksSecrets'> &
  Partial<Pick<JobDefinition, 'taskCount' | 'target'>>

/**
 * Reads and changes jobs from any broker. Its methods check the caller's permissions, and report failures by throwing
 * an HttpError.
 */
export class Jobs {
  readonly #node: HttpNode
  readonly #store: JobStore
  readonly #resources: JobResources

  constructor(node: HttpNode) {
    this.#node = node
    this.#store = storeOf(node)
    this.#resources = new JobResources(node)
  }

  /** Returns undefined if the job does not exist or the caller may not see it. */
  async get(caller: Caller, name: string): Promise<StoredJob | undefined> {
    const job = (await this.#current()).get(name)
    return job !== undefined && maySee(caller, job) ? job : undefined
  }

  /** Returns the jobs that the caller may see. Do not show their configs, because connector configs contain secrets. */
  async definitions(caller: Caller): Promise<StoredJob[]> {
    return [...(await this.#current()).values()].filter((job) => maySee(caller, job))
  }

  statuses(jobs: readonly StoredJob[]): Promise<JobStatus[]> {
    return collectStatuses(this.#node, jobs)
  }

  async list(caller: Caller): Promise<JobStatus[]> {
    return this.statuses(await this.definitions(caller))
  }

  async describe(caller: Caller, name: string): Promise<JobStatus> {
    return (await collectStatuses(this.#node, [await this.#find(caller, name)]))[0]!
  }

  /**
   * Throws if `create` would fail. Also creates the jobs topic if necessary. Call this before creating a job's output
   * topics.
   */
  async checkCreate(name: string): Promise<void> {
    const problem = jobNameProblem(name)
    if (problem !== undefined) throw new HttpError(400, problem)
    this.refuseCopy(name)
    checkRoom(name, { jobs: await this.#current(), jobsMax: this.#node.config.values['gregor.jobs.max'] })
    await this.open()
  }

  /** Throws if the job is the copy that a link keeps of another cluster's job. */
  refuseCopy(name: string): void {
    const reason = whyCopy(this.#node.metadata.image, name)
    if (reason !== undefined) throw new HttpError(409, `${reason} Make the change at the source.`)
  }

  /** Throws if the cluster cannot run jobs. Creates the jobs topic if necessary. */
  async open(): Promise<void> {
    const lacking = coordinatorTopicProblem(this.#node.metadata.image, this.#node.config.values)
    if (lacking !== undefined) throw new HttpError(409, lacking)
    if (hasJobs(this.#node.metadata.image)) return
    await this.#resources.createJobsTopic()
    await this.#retry(async () => {
      if (!hasJobs(this.#node.metadata.image)) throw new Unavailable('it was not created by the job runner')
    })
  }

  /** Call this before storing a config that earlier versions cannot run. `subject` names the job in the error message. */
  raiseLevel(level: number, subject: string): Promise<void> {
    return this.#resources.raiseLevel(level, subject)
  }

  /** Returns when the job's broker has confirmed the new definition. The job may not be running yet. */
  async create(caller: Caller, job: Program & Pick<JobDefinition, 'name' | 'kind'>): Promise<StoredJob> {
    const { name, kind } = job
    const next = { name, kind, id: this.newId(), ...this.#programOf(caller, job) }
    if (job.connector !== undefined) caller.require(permissions.cluster.alter)
    await this.checkCreate(name)
    // The controller creates a connector's state topic only if all brokers can run connectors.
    if (job.connector !== undefined) await this.#resources.createStateTopic(next)
    return this.change(caller, 'CreateJob', null, next)
  }

  /**
   * The caller becomes the owner. If `keepState` is false, the job starts with no state and no offsets. A new owner gets
   * the state only with `outlivesOwner`, which says that it reveals nothing that the new owner may not read.
   */
  async replace(
    caller: Caller,
    previous: StoredJob,
    job: Program & { readonly keepState: boolean; readonly outlivesOwner?: boolean }
  ): Promise<StoredJob> {
    requireChange(caller, previous)
    this.refuseCopy(previous.name)
    // The state holds data that the new owner may have no permission to read.
    const holdsData = job.outlivesOwner !== true && this.#resources.hasState(previous)
    const keepsState = job.keepState && (caller.principal === previous.owner || !holdsData)
    const next = { ...previous, id: keepsState ? previous.id : this.newId(), ...this.#programOf(caller, job) }
    const stored = await this.change(caller, 'ReplaceJob', previous, next)
    // A task fences only its own predecessor. If the task count was reduced, the removed tasks could still be running
    // on a frozen broker, so fence them here.
    await this.#resources.fence(previous, next.taskCount)
    if (!keepsState) await this.#removeResources(previous)
    return stored
  }

  /**
   * Changes only the config of a job. It does not wait for the job's process to end, so that process may be the one that
   * asks.
   */
  async amend(
    caller: Caller,
    { name, revision }: Pick<StoredJob, 'name' | 'revision'>,
    config: unknown
  ): Promise<void> {
    const job = await this.#find(caller, name)
    requireChange(caller, job)
    this.refuseCopy(name)
    checkSize(config)
    await this.commit({ name, expectedRevision: revision, next: { ...job, config, revision: this.newId() } })
    caller.changed({
      operation: 'ReplaceJob',
      resource: `job ${name}`,
      details: `kind ${job.kind}, owner ${job.owner}`
    })
  }

  /** Stores a config that differs only in secrets that a link could not copy. The owner stays, and a copy allows it. */
  supplySecrets(caller: Caller, job: StoredJob, change: Pick<Program, 'config' | 'lacksSecrets'>): Promise<StoredJob> {
    requireChange(caller, job)
    checkSize(change.config)
    return this.change(caller, 'ReplaceJob', job, { ...job, ...change })
  }

  /** Gives a stopped connector a new id, so that the positions that a sink has stored elsewhere no longer apply. */
  async renew(caller: Caller, previous: StoredJob): Promise<void> {
    requireChange(caller, previous)
    const next = { ...previous, id: this.newId(), ...this.#programOf(caller, previous) }
    await this.change(caller, 'AlterOffsets', previous, next)
    if (previous.connector?.type === 'sink') await this.#resources.clearSinkState(previous)
  }

  /** When pausing a job, resolves only after its process has exited and its transactional ids are fenced. */
  async setTarget(caller: Caller, name: string, target: JobDefinition['target']): Promise<StoredJob> {
    const job = await this.#find(caller, name)
    requireChange(caller, job)
    this.refuseCopy(name)
    const lacking = target === 'running' ? whyIncomplete(job) : undefined
    if (lacking !== undefined) throw new HttpError(409, lacking)
    if (job.target === target && job.haltedBy === undefined) return this.settle(job)
    return this.change(caller, targetOperations[target], job, { ...job, target })
  }

  async restart(caller: Caller, name: string): Promise<void> {
    const job = await this.#find(caller, name)
    requireChange(caller, job)
    this.refuseCopy(name)
    const lacking = whyIncomplete(job)
    if (lacking !== undefined) throw new HttpError(409, lacking)
    if (job.target !== 'running')
      throw new HttpError(409, `Job ${name} is ${job.target}. Run: gregor jobs resume ${name}`)
    await this.change(caller, 'RestartJob', job, job)
  }

  /** If `keepsState` is false, a source's offsets are deleted too. By default they are kept, as in Kafka Connect. */
  async delete(caller: Caller, name: string, { keepsState = true } = {}): Promise<void> {
    const { target } = await this.#find(caller, name)
    const job = await this.setTarget(caller, name, target === 'running' ? 'paused' : target)
    await this.commit({ name, expectedRevision: job.revision, next: null })
    caller.changed({ operation: 'DeleteJob', resource: `job ${name}` })
    await this.#removeResources(job)
    if (!keepsState && job.connector?.type === 'source') await this.#resources.deleteTopic(stateTopicOf(job))
  }

  async #find(caller: Caller, name: string): Promise<StoredJob> {
    const job = await this.get(caller, name)
    if (job !== undefined) return job
    const hidden = caller.may(permissions.cluster.describe) ? '' : ', or belongs to another user'
    throw new HttpError(404, `Job ${name} does not exist${hidden}. List the jobs with: gregor jobs list`)
  }

  #programOf({ principal, address }: Caller, program: Program) {
    const { config, taskCount = 1, target = 'running', connector, broker, lacksSecrets } = program
    checkSize(config)
    return { owner: principal, ownerAddress: address, target, taskCount, config, connector, broker, lacksSecrets }
  }

  /** Checks no permission. Resolves when the job's broker has confirmed the change. */
  async change(
    caller: Caller,
    operation: string,
    previous: StoredJob | null,
    next: Omit<StoredJob, 'partition' | 'revision'>,
    haltedBy?: Halter
  ): Promise<StoredJob> {
    const { name, kind, owner } = next
    const expectedRevision = previous?.revision ?? null
    const job = await this.commit({ name, expectedRevision, next: { ...next, haltedBy, revision: this.newId() } })
    caller.changed({ operation, resource: `job ${name}`, details: `kind ${kind}, owner ${owner}` })
    return this.settle(job!)
  }

  /** Checks no permission, and does not wait for the job's broker. */
  commit(change: Change): Promise<StoredJob | null> {
    return this.#retry(() => callBroker(this.#node, commitChange, { broker: this.#store.leaders[0] ?? -1, change }))
  }

  /** Waits until this revision is in effect. */
  async settle(job: StoredJob): Promise<StoredJob> {
    const { name } = job
    const confirm = async (): Promise<string | null> => {
      const isBrokerDown =
        job.broker !== undefined && this.#node.metadata.image.brokers.get(job.broker as BrokerId)?.fenced !== false
      if (!isBrokerDown) return callBroker(this.#node, settleJob, { broker: brokerOf(job, this.#store.leaders), name })
      // A job that is pinned to a broker can be changed while that broker is down. That broker reads the change before
      // it starts the job.
      if (job.target !== 'running') await this.#resources.fence(job)
      return job.revision
    }
    const unconfirmed = `The change to job ${name} is stored, but its broker has not confirmed it`
    const revision = await this.#retry(confirm, unconfirmed).catch((error: unknown) => {
      if (!(error instanceof HttpError) || error.reason !== 'too-old') throw error
      throw new HttpError(503, `${unconfirmed}: ${error.message}.`, { cause: error.cause })
    })
    if (revision === job.revision) return job
    throw new HttpError(409, `Job ${name} was changed again by another request. See: gregor jobs describe ${name}`)
  }

  /**
   * A failure is only logged, because the change has already taken effect. The runner deletes a leftover state topic
   * later, unless it belongs to a connector. The group's offsets eventually expire.
   */
  #removeResources(job: StoredJob): Promise<void> {
    return this.#resources.remove(job).catch((error: unknown) => {
      this.#node.logger.warn({ job: job.name }, `cannot remove the state of a job yet: ${asError(error).message}`)
    })
  }

  async #current(): Promise<ReadonlyMap<string, StoredJob>> {
    return (await this.#retry(() => this.#store.current())).jobs
  }

  newId(): string {
    return Buffer.from(this.#node.random.bytes(6)).toString('hex')
  }

  async #retry<Value>(attempt: () => Promise<Value>, failure = `Topic ${jobsTopic} is not available`): Promise<Value> {
    try {
      return await retryUnavailable(this.#node, attempt)
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error
      throw new HttpError(503, `${failure}: ${error.message.replace(/\.$/, '')}. Try again, or run \`gregor doctor\`.`)
    }
  }
}

export const jobsOf = (node: HttpNode): Jobs => new Jobs(node)

function checkSize(config: unknown): void {
  if (Buffer.byteLength(JSON.stringify(config)) <= CONFIG_BYTES_MAX) return
  throw new HttpError(413, `A job's definition can have at most ${CONFIG_BYTES_MAX / 1024} KiB. Make it shorter.`)
}

const maySee = (caller: Caller, { owner }: StoredJob): boolean =>
  caller.principal === owner || caller.may(permissions.cluster.describe)

/** Fails with 403 unless the caller may change the job. */
export function requireChange(caller: Caller, { owner, connector }: Pick<StoredJob, 'owner' | 'connector'>): void {
  if (caller.principal !== owner || connector !== undefined) caller.require(permissions.cluster.alter)
}
