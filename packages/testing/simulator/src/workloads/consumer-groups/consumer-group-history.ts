import { Violation, type WorkloadShape } from '../../types.ts'
import { Commits } from '../groups/commits.ts'
import { partitionNames } from '../groups/partition-names.ts'
import { Owners } from './owners.ts'

export class ConsumerGroupHistory {
  readonly groupId: string
  readonly topics: readonly string[]
  /** All partitions, as `topic-index`. */
  readonly partitions: readonly string[]
  readonly owners = new Owners((message) => this.violation('C2', message))
  readonly #commits = new Map<string, Commits>()
  highestEpoch = 0
  staleReads = 0

  constructor(groupId: string, { topics }: WorkloadShape) {
    this.groupId = groupId
    this.topics = topics.map(({ name }) => name)
    this.partitions = partitionNames(topics)
    for (const name of this.partitions) this.#commits.set(name, new Commits(`group ${groupId}, ${name}`))
  }

  commits(partition: string): Commits {
    return this.#commits.get(partition)!
  }

  /**
   * C1: a joining member's epoch is at least as high as every epoch that was seen before its request. A new member's
   * epoch must be strictly higher.
   */
  joined(who: string, options: { readonly epoch: number; readonly before: number; readonly isNew: boolean }): void {
    const { epoch, before, isNew } = options
    if (epoch > before || (epoch === before && !isNew)) return this.hasEpoch(epoch)
    throw this.violation('C1', `${who} joined in epoch ${epoch}, after epoch ${before} had been assigned`)
  }

  hasEpoch(epoch: number): void {
    this.highestEpoch = Math.max(this.highestEpoch, epoch)
  }

  violation(invariant: string, message: string): Violation {
    return new Violation(invariant, `group ${this.groupId}: ${message}`)
  }
}
