import { Violation, type WorkloadShape } from '../../types.ts'
import { Commits, type CommitAttempt } from './commits.ts'
import { partitionNames } from './partition-names.ts'

export class GroupHistory {
  readonly groupId: string
  /** All partitions, as `topic-index`. */
  readonly partitions: readonly string[]
  readonly #commits = new Map<string, Commits>()
  /** The group leader of each stored generation. */
  readonly #leaders = new Map<number, string>()
  readonly #owners = new Map<number, Map<string, string>>()
  #highest = -1
  staleReads = 0

  constructor(groupId: string, { topics }: WorkloadShape) {
    this.groupId = groupId
    this.partitions = partitionNames(topics)
    for (const name of this.partitions) this.#commits.set(name, new Commits(`group ${groupId}, ${name}`))
  }

  commits(partition: string): Commits {
    return this.#commits.get(partition)!
  }

  /** Returns the highest generation for which the coordinator is known to have stored the assignment. */
  get highestGeneration(): number {
    return this.#highest
  }

  /**
   * Checks C1. Call this when the leader's SyncGroup request for a generation succeeds on the first attempt. Generation
   * `before` was stored earlier, so `generation` must be greater than `before`.
   */
  stored(generation: number, options: { readonly leader: string; readonly before: number }): void {
    const { leader, before } = options
    const known = this.#leaders.get(generation)
    if (known !== undefined && known !== leader) {
      throw this.#violation('C1', `generation ${generation} has two leaders, ${known} and ${leader}`)
    }
    if (generation <= before) throw this.#violation('C1', `generation ${generation} is stored after ${before}`)
    this.#leaders.set(generation, leader)
    this.#highest = Math.max(this.#highest, generation)
  }

  /** C2: within a generation, no partition is assigned to two members. */
  assigned(generation: number, memberId: string, partitions: readonly string[]): void {
    let owners = this.#owners.get(generation)
    if (owners === undefined) this.#owners.set(generation, (owners = new Map()))
    for (const partition of partitions) {
      const owner = owners.get(partition)
      if (owner !== undefined && owner !== memberId) {
        const message = `${partition} is owned by both ${owner} and ${memberId} in generation ${generation}`
        throw this.#violation('C2', message)
      }
      owners.set(partition, memberId)
    }
  }

  /** C3: a commit must be rejected if its generation was superseded before the commit was sent. */
  committed(partition: string, attempt: CommitAttempt, before: number): void {
    if (attempt.generation < before) {
      const message = `a commit of ${partition} in generation ${attempt.generation} was acknowledged after generation ${before}`
      throw this.#violation('C3', message)
    }
    this.commits(partition).acknowledged(attempt)
  }

  #violation(invariant: string, message: string): Violation {
    return new Violation(invariant, `group ${this.groupId}: ${message}`)
  }
}
