/** Tracks the replica sets that a partition may end up with, based on the requests and responses. */
export class MoveTargets {
  readonly #initial: readonly number[]
  /** Every replica set that has ever been the target of a reassignment. A cancellation restores one of these sets. */
  readonly #ever: Set<string>
  #possible: ReadonlySet<string>
  /** Requests with an unknown outcome. They may still take effect, even after later requests. */
  readonly #unanswered = new Set<string>()
  #mayBeCancelled = false
  #last: readonly number[]

  constructor(initial: readonly number[]) {
    this.#initial = initial
    this.#last = initial
    this.#ever = new Set([initial.join()])
    this.#possible = this.#ever
  }

  get factor(): number {
    return this.#initial.length
  }

  /**
   * The replicas to restore in a rollback. These are the replicas that kafka-reassign-partitions would have saved
   * before it sent the last request.
   */
  get last(): readonly number[] {
    return this.#last
  }

  /** Notes that concurrent requests were accepted. They may take effect in any order. Null is a cancellation. */
  accepted(requests: readonly (readonly number[] | null)[]): void {
    const targets = requests.filter((replicas) => replicas !== null)
    for (const replicas of targets) this.#note(replicas)
    const isCancelled = targets.length < requests.length
    this.#possible = isCancelled ? this.#ever : new Set([...targets.map(String), ...this.#unanswered])
  }

  /** Notes a request that may have taken effect or may still take effect later. */
  unanswered(replicas: readonly number[] | null): void {
    if (replicas === null) this.#mayBeCancelled = true
    else {
      this.#note(replicas)
      this.#unanswered.add(replicas.join())
      this.#possible = new Set([...this.#possible, replicas.join()])
    }
  }

  /** Returns true if these are valid final replicas for the partition, once all reassignments have finished. */
  allows(replicas: readonly number[]): boolean {
    return (this.#mayBeCancelled ? this.#ever : this.#possible).has(replicas.join())
  }

  describe(): string {
    return [...(this.#mayBeCancelled ? this.#ever : this.#possible)].map((replicas) => `[${replicas}]`).join(' or ')
  }

  #note(replicas: readonly number[]): void {
    this.#last = replicas
    this.#ever.add(replicas.join())
  }
}
