/** The replicas that a partition may have in the end, by what was asked for and answered. */
export class MoveTargets {
  readonly #initial: readonly number[]
  /** All that it was ever to have. A cancellation returns to one of them. */
  readonly #ever: Set<string>
  #possible: ReadonlySet<string>
  /** Nobody knows what became of these requests: they may be carried out yet, even after later ones. */
  readonly #unanswered = new Set<string>()
  #anything = false
  #last: readonly number[]

  constructor(initial: readonly number[]) {
    this.#initial = initial
    this.#last = initial
    this.#ever = new Set([initial.join()])
    this.#possible = this.#ever
  }

  /** How many replicas the partition had before anybody moved it. */
  get factor(): number {
    return this.#initial.length
  }

  /** Where a rollback leads: as kafka-reassign-partitions has noted it before the last request. */
  get last(): readonly number[] {
    return this.#last
  }

  /** These moves, and cancellations (null), of about the same time will be carried out, in whatever order. */
  accepted(requests: readonly (readonly number[] | null)[]): void {
    const targets = requests.filter((replicas) => replicas !== null)
    for (const replicas of targets) this.#note(replicas)
    const isCancelled = targets.length < requests.length
    this.#possible = isCancelled ? this.#ever : new Set([...targets.map(String), ...this.#unanswered])
  }

  /** It may be carried out, or may have been. */
  unanswered(replicas: readonly number[] | null): void {
    if (replicas === null) this.#anything = true
    else {
      this.#note(replicas)
      this.#unanswered.add(replicas.join())
      this.#possible = new Set([...this.#possible, replicas.join()])
    }
  }

  /** Whether a partition may have these replicas now that all moves are over. */
  allows(replicas: readonly number[]): boolean {
    return (this.#anything ? this.#ever : this.#possible).has(replicas.join())
  }

  describe(): string {
    return [...(this.#anything ? this.#ever : this.#possible)].map((replicas) => `[${replicas}]`).join(' or ')
  }

  #note(replicas: readonly number[]): void {
    this.#last = replicas
    this.#ever.add(replicas.join())
  }
}
