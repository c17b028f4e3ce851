import { Semaphore } from '@gregor/base'
import {
  BrokerPartitionLog,
  type HttpNode,
  isSameTerm,
  LogReplica,
  type Part,
  type Term,
  type TextRecord,
  Unavailable
} from '@gregor/http'
import { hasJobs, jobsTopic } from '@gregor/metadata'
import { type Change, decide } from '../core/changes.ts'
import { Definitions, noopRecord, recordOf } from '../core/definitions.ts'
import type { StoredJob } from '../job.ts'

/** This broker's copy of the job definitions. The leader of partition 0 also writes them. */
export class JobStore {
  /** Called whenever the copy is known to be up to date. */
  onCaughtUp: (() => void) | undefined
  readonly #node: HttpNode
  readonly #log: BrokerPartitionLog
  readonly #replica: LogReplica<Definitions>
  readonly #oneAtATime = new Semaphore(1)
  /** The term in which the last write was acknowledged. Undefined if the outcome of that write is unknown. */
  #settledTerm: Term | undefined

  constructor(node: HttpNode) {
    this.#node = node
    // Retrying a change is safe, even if the write that failed is committed later.
    this.#log = new BrokerPartitionLog(node, {
      topic: jobsTopic,
      appendError: (_, problem) => new Unavailable(problem)
    })
    this.#replica = new LogReplica(
      { ...node, log: this.#log },
      {
        topic: jobsTopic,
        service: 'the job runner',
        emptyState: () => new Definitions(),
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
  commit(change: Change): Promise<StoredJob | null> {
    const { nodeId, config } = this.#node
    return this.#oneAtATime.run(async () => {
      const term = await this.#replica.catchUp()
      if (term?.leader !== nodeId) throw new Unavailable(`broker ${nodeId} is not its leader`)
      // A write that failed, here or on the previous leader, may still be committed and would precede this change.
      if (!isSameTerm(this.#settledTerm, term)) await this.#append(term, noopRecord)
      const { jobs } = this.#replica.state
      const job = decide(change, { jobs, leaders: this.leaders, jobsMax: config.values['gregor.jobs.max'] })
      if (job !== (jobs.get(change.name) ?? null)) await this.#append(term, recordOf(change.name, job))
      return job
    })
  }

  async #append(term: Term, record: TextRecord): Promise<void> {
    this.#settledTerm = undefined
    await this.#log.append(term, [record])
    this.#settledTerm = term
    await this.#replica.catchUp()
  }
}

const storePart: Part<JobStore> = { open: (node) => new JobStore(node) }

export const storeOf = (node: HttpNode): JobStore => node.part(storePart)
