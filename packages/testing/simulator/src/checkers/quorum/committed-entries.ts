import type { RaftStatus } from 'raft-ts'
import { Violation } from '../../types.ts'
import type { Member, QuorumRule, Written } from './rule.ts'

/**
 * R4: each committed entry is in the logs of the leaders of all later terms (Raft §5.4). R5: no two members commit or
 * apply different entries at the same index.
 */
export class CommittedEntries implements QuorumRule {
  readonly #terms = new Map<number, number>()
  /** Maps each term to the highest commit index that any member had in that term. */
  readonly #endByTerm = new Map<number, number>()
  /** The index up to which each member's committed entries have been compared. */
  readonly #compared = new WeakMap<Member['log'], number>()

  observed(member: Member, now: RaftStatus, before: RaftStatus | undefined): void {
    const becameLeader = now.role === 'leader' && (before?.role !== 'leader' || before.term !== now.term)
    if (becameLeader) this.#checkLeader(member, now)
    // The tail of the in-memory log may already differ from the log on disk.
    this.#compare(member, Math.min(now.commitIndex, now.durableIndex))
    if (now.commitIndex > (this.#endByTerm.get(now.term) ?? 0)) this.#endByTerm.set(now.term, now.commitIndex)
  }

  written(member: Member, { removed }: Written): void {
    const lost = removed.find(({ index, term }) => this.#terms.get(index) === term)
    if (lost !== undefined) {
      throw new Violation('R4', `node ${member.node.id} overwrote entry ${lost.index}, which is committed`)
    }
  }

  applied(member: Member, index: number): void {
    const term = member.log.term(index)
    if (term !== undefined) this.#confirm(member, index, term)
  }

  #compare(member: Member, to: number): void {
    const { log } = member
    const from = this.#compared.get(log) ?? 0
    if (to <= from) return
    for (let index = from + 1; index <= to; index++) {
      const term = log.term(index)
      if (term !== undefined) this.#confirm(member, index, term)
    }
    this.#compared.set(log, to)
  }

  #confirm({ node }: Member, index: number, term: number): void {
    const known = this.#terms.get(index)
    if (known === undefined) this.#terms.set(index, term)
    else if (known !== term) {
      throw new Violation(
        'R5',
        `entry ${index} is committed in term ${known}, but node ${node.id} committed it in term ${term}`
      )
    }
  }

  /** Because of the log matching property, it is enough to check the last committed entry. */
  #checkLeader({ node, log }: Member, now: RaftStatus): void {
    const end = this.#committedBefore(now.term)
    if (now.lastIndex < end) {
      const lacks = `its log ends at ${now.lastIndex}, but entry ${end} is committed`
      throw new Violation('R4', `node ${node.id} leads in term ${now.term}: ${lacks}`)
    }
    const committed = this.#terms.get(end)
    const held = end <= now.durableIndex ? log.term(end) : undefined
    if (held === undefined || committed === undefined || held === committed) return
    const differs = `entry ${end} is committed in term ${committed}, but has term ${held} on this node`
    throw new Violation('R4', `node ${node.id} leads in term ${now.term}: ${differs}`)
  }

  #committedBefore(term: number): number {
    let end = 0
    for (const [earlier, index] of this.#endByTerm) if (earlier < term && index > end) end = index
    return end
  }
}
