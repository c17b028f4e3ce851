/** The result of a proposal. 'unknown': leadership was lost first; the next leader may commit it, or never. */
export type ProposalOutcome = 'committed' | 'unknown'

interface Waiting {
  readonly index: number
  readonly term: number
  readonly resolve: (outcome: ProposalOutcome) => void
}

/** Proposals of this leadership that are not committed yet, ordered by index. */
export class Proposals {
  #waiting: Waiting[] = []

  /** Resolves when the entry at `index` of `term` is applied, or leadership is lost. */
  wait(index: number, term: number): Promise<ProposalOutcome> {
    return new Promise((resolve) => this.#waiting.push({ index, term, resolve }))
  }

  /** The entry at `index` was applied; it is of `term`. */
  applied(index: number, term: number): void {
    while (this.#waiting.length > 0 && this.#waiting[0]!.index <= index) {
      const waiting = this.#waiting.shift()!
      // The leader of a term replaces all other entries, so an entry of the same term is exactly this one.
      waiting.resolve(waiting.term === term ? 'committed' : 'unknown')
    }
  }

  abandon(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const { resolve } of waiting) resolve('unknown')
  }
}
