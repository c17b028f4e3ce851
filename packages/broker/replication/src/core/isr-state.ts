import { invariant, PartitionEpoch, type BrokerId, type LeaderEpoch } from '@gregor/base'
import type { IsrChangeOutcome, IsrMember } from '@gregor/controller'

/** An ISR change that the leader has requested. */
export interface IsrProposal {
  readonly kind: 'shrink' | 'expand'
  readonly isr: readonly BrokerId[]
  readonly members: readonly IsrMember[]
  /** The partition epoch on which the change is based. The controller rejects the change if its own epoch differs. */
  readonly basePartitionEpoch: PartitionEpoch
}

/**
 * 'applied': the new ISR is in effect. 'refused': the old ISR remains in effect. 'undecided': the result will be known
 * from a later metadata update. 'stale': the result is already known from an earlier metadata update.
 */
export type IsrResult = 'applied' | 'refused' | 'undecided' | 'stale'

interface IsrMetadata {
  readonly isr: readonly BrokerId[]
  readonly replicas: readonly BrokerId[]
  readonly partitionEpoch: PartitionEpoch
}

/**
 * The ISR of one partition, both as committed by the controller and as proposed by the leader. At most one proposal is
 * in flight. A proposal stays pending until it is decided, either by the controller's response or by metadata with a
 * newer partition epoch. If an error leaves the outcome unknown, the proposal stays pending.
 *
 * Invariant (P6): the controller's ISR is a subset of `maximal`.
 */
export class IsrState {
  #current: readonly BrokerId[]
  #partitionEpoch: PartitionEpoch
  #proposal: IsrProposal | undefined
  readonly #outSinceMs = new Map<BrokerId, number>()

  constructor(metadata: IsrMetadata, nowMs: number) {
    this.#current = metadata.isr
    this.#partitionEpoch = metadata.partitionEpoch
    this.#noteAbsence(metadata.replicas, nowMs)
  }

  /** The ISR committed by the controller. */
  get current(): readonly BrokerId[] {
    return this.#current
  }

  get partitionEpoch(): PartitionEpoch {
    return this.#partitionEpoch
  }

  get proposal(): IsrProposal | undefined {
    return this.#proposal
  }

  /** The ISR plus any brokers that a pending proposal may have added to it. */
  get maximal(): readonly BrokerId[] {
    const proposed = this.#proposal?.isr ?? []
    const more = proposed.filter((broker) => !this.#current.includes(broker))
    return more.length === 0 ? this.#current : [...this.#current, ...more]
  }

  /** Whether a broker is in the ISR, or is in a pending ISR proposal that may already have been applied. */
  includes(broker: BrokerId): boolean {
    return this.#current.includes(broker) || this.#proposal?.isr.includes(broker) === true
  }

  /** The monotonic time at which each replica left the ISR, as far as this leader knows. */
  get outSinceMs(): ReadonlyMap<BrokerId, number> {
    return this.#outSinceMs
  }

  propose(wish: Omit<IsrProposal, 'basePartitionEpoch'>): IsrProposal {
    invariant(this.#proposal === undefined, 'only one ISR proposal may be in flight', { wish, under: this.#proposal })
    this.#proposal = { ...wish, basePartitionEpoch: this.#partitionEpoch }
    return this.#proposal
  }

  /** Ignores metadata that is not newer than the current state. */
  applyMetadata(metadata: IsrMetadata, nowMs: number): void {
    if (metadata.partitionEpoch > this.#partitionEpoch) this.#settle(metadata, nowMs)
  }

  applyOutcome(outcome: IsrChangeOutcome, leaderEpoch: LeaderEpoch, nowMs: number): IsrResult {
    const proposal = this.#proposal
    if (proposal === undefined) return 'stale'
    // Only a metadata update can start a new leader epoch.
    if (outcome.leaderEpoch > leaderEpoch) return 'undecided'
    if (outcome.errorCode === 0) {
      if (outcome.partitionEpoch < this.#partitionEpoch) return 'stale'
      this.#settle({ isr: outcome.isr, replicas: this.#everyone(), partitionEpoch: outcome.partitionEpoch }, nowMs)
      return 'applied'
    }
    // The controller saw a different partition epoch, so either this broker or the controller is out of date.
    if (outcome.partitionEpoch !== this.#partitionEpoch) return 'undecided'
    this.#proposal = undefined
    return 'refused'
  }

  #everyone(): readonly BrokerId[] {
    return [...new Set([...this.#current, ...this.#outSinceMs.keys()])]
  }

  #settle(metadata: IsrMetadata, nowMs: number): void {
    this.#current = metadata.isr
    this.#partitionEpoch = PartitionEpoch(metadata.partitionEpoch)
    this.#proposal = undefined
    this.#noteAbsence(metadata.replicas, nowMs)
  }

  #noteAbsence(replicas: readonly BrokerId[], nowMs: number): void {
    for (const broker of replicas) {
      if (this.#current.includes(broker)) this.#outSinceMs.delete(broker)
      else if (!this.#outSinceMs.has(broker)) this.#outSinceMs.set(broker, nowMs)
    }
    for (const broker of this.#outSinceMs.keys()) if (!replicas.includes(broker)) this.#outSinceMs.delete(broker)
  }
}
