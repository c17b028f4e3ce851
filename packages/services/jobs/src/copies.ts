import { isDeepStrictEqual } from 'node:util'
import type { Halter, JobOffer, OfferedJob, OfferedTopic } from '@gregor/admin/jobs'
import { type Caller, HttpError, type HttpNode, permissions } from '@gregor/http'
import { connectorNameOf, LINKED_JOBS_LEVEL, linkOfJob } from '@gregor/metadata'
import { isValidJob } from './core/definitions.ts'
import { whyHeld } from './core/holds.ts'
import { groupIdOf, stateTopicOf } from './core/names.ts'
import type { JobKind, JobKinds } from './job-kind.ts'
import type { StoredJob } from './job.ts'
import { Jobs } from './jobs.ts'
import { JobResources } from './store/resources.ts'

type Definition = Omit<StoredJob, 'revision' | 'partition'>

/** What links do with this cluster's jobs, both as their source and as their destination. */
export class JobCopies {
  readonly #node: HttpNode
  readonly #kinds: JobKinds
  readonly #jobs: Jobs

  constructor(node: HttpNode, kinds: JobKinds) {
    this.#node = node
    this.#kinds = kinds
    this.#jobs = new Jobs(node)
  }

  async offer(caller: Caller, asker: Halter): Promise<JobOffer> {
    const all = await this.list()
    const offers = await Promise.all(all.map((job) => this.#offerOf(caller, job, asker)))
    const mayHalt = caller.may(permissions.cluster.alter)
    if (caller.may(permissions.cluster.describe))
      return { jobs: [...offers, ...this.#keptOffsets(caller, all)], mayHalt }
    const isOwn = (_: OfferedJob, index: number): boolean => all[index]!.owner === caller.principal
    const hiddenTopics = offers
      .filter((offer, index) => !isOwn(offer, index))
      .flatMap(({ inputs, outputs }) => [...inputs, ...outputs].map(({ name }) => name))
      .filter((topic) => caller.may(permissions.topic.describe, topic))
    return { jobs: offers.filter(isOwn), hiddenTopics: [...new Set(hiddenTopics)], mayHalt }
  }

  list(): Promise<StoredJob[]> {
    return this.#jobs.definitions(this.#node.self)
  }

  /** Pauses running jobs, or resumes those that `by` has paused. Resolves when their brokers have confirmed that. */
  async halt(names: readonly string[], by: Halter, isHalted: boolean, caller = this.#node.self): Promise<void> {
    const jobs = (await this.list()).filter(({ name }) => names.includes(name))
    await Promise.all(
      jobs.map(async (job) => {
        const isOurs = isDeepStrictEqual(job.haltedBy, by)
        if (!isHalted) return isOurs && this.#jobs.change(caller, 'ResumeJob', job, { ...job, target: 'running' })
        // A job that has only just been paused may not have ended yet.
        if (job.target !== 'running' || linkOfJob(this.#node.metadata.image, job.name)) return this.#jobs.settle(job)
        return this.#jobs.change(caller, 'PauseJob', job, { ...job, target: 'paused' }, by)
      })
    )
  }

  /** Fails unless this cluster can hold copies, and can run them later. */
  async prepare(): Promise<void> {
    await this.#jobs.raiseLevel(LINKED_JOBS_LEVEL, 'Copying jobs')
    await this.#jobs.open()
  }

  /** Makes the job here equal to the source's. Returns the config keys whose secrets it lacks. */
  async store({ name, definition }: OfferedJob): Promise<readonly string[]> {
    if (definition === null) return this.remove(name).then(() => [])
    const offered = { ...(definition as Definition), revision: this.#jobs.newId(), partition: 0 }
    if (!isValidJob(offered) || offered.name !== name) throw new HttpError(400, 'Its definition is not valid.')
    const local = await this.#jobs.get(this.#node.self, name)
    const next = { ...offered, ...(await this.#kindOf(offered)).completeSecrets?.(offered, local) }
    const asStored = (job: object): unknown => JSON.parse(JSON.stringify({ ...job, revision: '', partition: 0 }))
    if (local === undefined || !isDeepStrictEqual(asStored(local), asStored(next))) {
      await this.#jobs.commit({ name, expectedRevision: local?.revision ?? null, next })
      const details = `kind ${next.kind}, owner ${next.owner}`
      this.#node.self.changed({ operation: 'CopyJob', resource: `job ${name}`, details })
    }
    return next.lacksSecrets ?? []
  }

  async remove(name: string): Promise<void> {
    const local = await this.#jobs.get(this.#node.self, name)
    if (local === undefined) return
    await this.#jobs.commit({ name, expectedRevision: local.revision, next: null })
    this.#node.self.changed({ operation: 'DeleteJob', resource: `job ${name}` })
  }

  /** Deletes the state topic. A query's group has the same name, and is deleted too. */
  removeState(stateTopic: string): Promise<void> {
    const resources = new JobResources(this.#node)
    return connectorNameOf(stateTopic) === undefined
      ? resources.deleteGroup(stateTopic).then(() => resources.deleteTopic(stateTopic))
      : resources.deleteTopic(stateTopic)
  }

  async #offerOf(caller: Caller, job: StoredJob, asker: Halter): Promise<OfferedJob> {
    const { image } = this.#node.metadata
    const { revision: _, partition: __, haltedBy, ...stored } = job
    const kind = await this.#kindOf(job)
    const { inputs, outputs, rejects } = await kind.topicsOf!(this.#node, job)
    const isHalted = isDeepStrictEqual(haltedBy, asker)
    const getsSecrets = caller.principal !== 'User:ANONYMOUS' && caller.may(permissions.cluster.alter)
    const isSink = job.connector?.type === 'sink'
    let activity: OfferedJob['activity'] = job.target === 'running' && !whyHeld(image, job) ? 'running' : 'idle'
    if (isHalted) activity = 'halted'
    if (linkOfJob(image, job.name) !== undefined) activity = 'copy'
    const state = this.#stateOf(caller, stateTopicOf(job))
    return {
      ...state,
      name: job.name,
      id: job.id,
      definition: {
        ...stored,
        ...(isHalted && { target: 'running' }),
        ...kind.shareSecrets?.(job, getsSecrets)
      } satisfies Definition,
      inputs: this.#existing(inputs),
      outputs: this.#existing(outputs),
      rejects: this.#existing(rejects),
      isSink,
      broker: job.broker,
      isReadable: state.isReadable && (!isSink || caller.may(permissions.group.describe, groupIdOf(job))),
      activity
    }
  }

  /** A source connector that is created again continues from the offsets that its predecessor has left. */
  #keptOffsets(caller: Caller, jobs: readonly StoredJob[]): OfferedJob[] {
    const { image } = this.#node.metadata
    return [...image.topics.values()].flatMap(({ name: topic }) => {
      const name = connectorNameOf(topic)
      if (name === undefined || jobs.some((job) => job.name === name)) return []
      const activity = linkOfJob(image, name) === undefined ? 'idle' : 'copy'
      const unused = { id: '', definition: null, inputs: [], outputs: [], rejects: [], isSink: false }
      return { ...this.#stateOf(caller, topic), ...unused, name, activity }
    })
  }

  #stateOf(caller: Caller, stateTopic: string) {
    const { read, describe, describeConfigs } = permissions.topic
    const isReadable = [read, describe, describeConfigs].every((permission) => caller.may(permission, stateTopic))
    return { stateTopic, stateTopicId: this.#existing([stateTopic])[0]?.id ?? null, isReadable }
  }

  #existing(names: readonly string[]): OfferedTopic[] {
    return [...new Set(names)].sort().flatMap((name) => {
      const id = this.#node.metadata.image.topicByName(name)?.id
      return id === undefined ? [] : { name, id }
    })
  }

  async #kindOf({ kind }: Pick<StoredJob, 'kind'>): Promise<Partial<JobKind>> {
    const found = Object.hasOwn(this.#kinds, kind) ? await this.#kinds[kind]!() : {}
    return { topicsOf: async () => ({ inputs: [], outputs: [], rejects: [] }), ...found }
  }
}
