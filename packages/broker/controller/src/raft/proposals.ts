/** 'unknown' means that leadership was lost before the commit. The next leader may or may not commit the proposal. */
export type ProposalOutcome = 'committed' | 'unknown'

interface Waiting {
  readonly index: number
  readonly term: number
  readonly resolve: (outcome: ProposalOutcome) => void
}

/** The leader's uncommitted proposals from the current term, ordered by index. */
export class Proposals {
  #waiting: Waiting[] = []

  /** Resolves when the entry with this `index` and `term` is applied, or when leadership is lost. */
  wait(index: number, term: number): Promise<ProposalOutcome> {
    return new Promise((resolve) => this.#waiting.push({ index, term, resolve }))
  }

  applied(index: number, term: number): void {
    while (this.#waiting.length > 0 && this.#waiting[0]!.index <= index) {
      const waiting = this.#waiting.shift()!
      // An entry is identified by its index and term, so if the terms match, the entry must be this proposal.
      waiting.resolve(waiting.term === term ? 'committed' : 'unknown')
    }
  }

  abandon(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const { resolve } of waiting) resolve('unknown')
  }
}
