import type { Violation } from '../../types.ts'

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

/** Checks that each partition (or each task of a streams group) is owned by only one member at a time. */
export class Owners {
  readonly holders = new Set<Holder>()
  /** The owner of each partition, by member epoch. */
  readonly #owners = new Map<number, Map<string, string>>()
  readonly #violation: (message: string) => Violation

  constructor(violation: (message: string) => Violation) {
    this.#violation = violation
  }

  /** Returns the latest epoch before `epoch` in which another member owned the partition, or 0 if there is none. */
  lastEpochOfOthers(partition: string, owner: string, epoch: number): number {
    const isForeign = (at: number): boolean => (this.#owners.get(at)?.get(partition) ?? owner) !== owner
    return Math.max(0, ...[...this.#owners.keys()].filter((at) => at < epoch && isForeign(at)))
  }

  /**
   * Within an epoch, each partition has one owner. A partition is never assigned while another member still owns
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
        throw this.#violation(`${partition} is owned by both ${other} and ${owner} in epoch ${epoch}`)
      }
      owners.set(partition, owner)
      for (const { name, owned, lease, ownedSinceMs = 0 } of this.holders) {
        if (name === holder.name || !owned.has(partition)) continue
        if (lease.nodeId !== nodeId || lease.untilMs <= nowMs || ownedSinceMs > sentMs) continue
        throw this.#violation(
          `${partition} is assigned to ${holder.name} in epoch ${epoch}, while ${name} still owns it`
        )
      }
    }
  }
}
