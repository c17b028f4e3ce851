import type { HttpNode, Part } from '@gregor/http'
import { hasJobs, jobsTopic } from '@gregor/metadata'
import { BrokerPartitionLog, LogReplica, Unavailable } from '@gregor/runtime'
import { type Change, decide } from '../core/changes.ts'
import { Definitions, noopRecord, recordOf } from '../core/definitions.ts'
import type { StoredJob } from '../job.ts'
import { openJobsTopic } from './resources.ts'

/** This broker's copy of the job definitions. The leader of partition 0 also writes them. */
export class JobStore {
  /** Called whenever the copy is known to be up to date. */
  onCaughtUp: (() => void) | undefined
  readonly #node: HttpNode
  readonly #replica: LogReplica<Definitions>

  constructor(node: HttpNode) {
    this.#node = node
    // Retrying a change is safe, even if the write that failed is committed later.
    const log = new BrokerPartitionLog(node, openJobsTopic(node), (_, problem) => new Unavailable(problem))
    this.#replica = new LogReplica(
      { ...node, log },
      {
        topic: jobsTopic,
        service: 'the job runner',
        emptyState: () => new Definitions(),
        noop: noopRecord,
        busy: () => new Unavailable('its leader is busy with other changes'),
        onCaughtUp: () => this.onCaughtUp?.()
      }
    )
  }

  /** The definitions as of the last read. */
  get known(): Definitions {
    return hasJobs(this.#node.metadata.image) ? this.#replica.state : new Definitions()
  }

  /** The leader of each partition of the jobs topic, or -1. */
  get leaders(): readonly number[] {
    return this.#node.metadata.image.topicByName(jobsTopic)?.partitions.map(({ leader }) => leader) ?? []
  }

  /** Includes every change that was acknowledged before the call. Fails with `Unavailable` during an election. */
  async current(): Promise<Definitions> {
    if (hasJobs(this.#node.metadata.image)) await this.#replica.catchUp()
    return this.known
  }

  /** Applies a change on this broker, which must be the leader of partition 0. */
  async commit(change: Change): Promise<StoredJob | null> {
    const jobsMax = this.#node.config.values['gregor.jobs.max']
    const stored = await this.#replica.commit(({ jobs }) => {
      const job = decide(change, { jobs, leaders: this.leaders, jobsMax })
      return { records: job === (jobs.get(change.name) ?? null) ? [] : [recordOf(change.name, job)], result: job }
    })
    await this.#replica.catchUp()
    return stored
  }
}

const storePart: Part<JobStore> = { open: (node) => new JobStore(node) }

export const storeOf = (node: HttpNode): JobStore => node.part(storePart)

/** Checks no permissions, and does not wait for an election. */
export const currentJob = async (node: HttpNode, name: string): Promise<StoredJob | undefined> =>
  (await storeOf(node).current()).jobs.get(name)
