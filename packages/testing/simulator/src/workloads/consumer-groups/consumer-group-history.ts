import { Violation, type WorkloadShape } from '../../types.ts'
import { Commits } from '../groups/commits.ts'
import { partitionNames } from '../groups/partition-names.ts'

/** The assignment that a member has received from its coordinator. */
export interface Holder {
  readonly name: string
  /** The owned partitions, as `topic-index`. A partition is excluded once the member has confirmed its revocation. */
  readonly owned: ReadonlySet<string>
  /** When the member last received a new partition. */
  readonly ownedSinceMs?: number
  /** The coordinator on `nodeId` cannot expire or remove the member before `untilMs`. */
  readonly lease: { readonly nodeId: number; readonly untilMs: number }
}

export class ConsumerGroupHistory {
  readonly groupId: string
  readonly topics: readonly string[]
  /** All partitions, as `topic-index`. */
  readonly partitions: readonly string[]
  readonly holders = new Set<Holder>()
  readonly #commits = new Map<string, Commits>()
  /** The owner of each partition, by member epoch. */
  readonly #owners = new Map<number, Map<string, string>>()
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

  /**
   * C2: within an epoch, each partition has one owner. A partition is never assigned while another member still owns
   * it, unless there is a chance that the coordinator has removed that member. For a static member, `owner` is the
   * instance id, because the member's replacement uses the same instance id.
   */
  assigned(
    holder: Holder,
    options: {
      readonly owner: string
      readonly epoch: number
      readonly partitions: readonly string[]
      readonly nodeId: number
      readonly nowMs: number
      /** When the member sent the request. Other members may get newer assignments before the response arrives. */
      readonly sentMs?: number
    }
  ): void {
    const { owner, epoch, partitions, nodeId, nowMs, sentMs = nowMs } = options
    let owners = this.#owners.get(epoch)
    if (owners === undefined) this.#owners.set(epoch, (owners = new Map()))
    for (const partition of partitions) {
      const other = owners.get(partition)
      if (other !== undefined && other !== owner) {
        throw this.violation('C2', `${partition} is owned by both ${other} and ${owner} in epoch ${epoch}`)
      }
      owners.set(partition, owner)
      for (const { name, owned, lease, ownedSinceMs = 0 } of this.holders) {
        if (name === holder.name || !owned.has(partition)) continue
        if (lease.nodeId !== nodeId || lease.untilMs <= nowMs || ownedSinceMs > sentMs) continue
        throw this.violation(
          'C2',
          `${partition} is assigned to ${holder.name} in epoch ${epoch}, while ${name} still owns it`
        )
      }
    }
  }

  violation(invariant: string, message: string): Violation {
    return new Violation(invariant, `group ${this.groupId}: ${message}`)
  }
}
