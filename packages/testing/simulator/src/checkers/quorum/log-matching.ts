import { Violation } from '../../types.ts'
import type { Member, QuorumRule, Written } from './rule.ts'
import type { StoredEntry } from './stored-log.ts'

interface Known {
  readonly digest: number
  readonly previousTerm: number | undefined
  readonly node: number
}

/** This value exceeds every term in a run, so an index and a term can be packed into one number without loss. */
const TERMS_MAX = 2 ** 20

/**
 * R3: if two entries have the same index and term, they are identical, and so are all preceding entries (Raft §5.3).
 * Only the previous entry's term is compared. The rest follows by induction.
 */
export class LogMatching implements QuorumRule {
  readonly #known = new Map<number, Known>()

  written(member: Member, { write }: Written): void {
    for (const { index } of write.entries) {
      const entry = member.log.entry(index)
      if (entry !== undefined) this.#compare(member, entry)
    }
  }

  #compare({ node, log }: Member, { index, term, digest }: StoredEntry): void {
    const key = index * TERMS_MAX + term
    const previousTerm = log.term(index - 1)
    const known = this.#known.get(key)
    if (known === undefined) {
      this.#known.set(key, { digest, previousTerm, node: node.id })
      return
    }
    const where = `entry ${index} of term ${term} on nodes ${known.node} and ${node.id}`
    if (known.digest !== digest) throw new Violation('R3', `${where} has different content`)
    if (known.previousTerm === undefined || previousTerm === undefined || known.previousTerm === previousTerm) return
    throw new Violation(
      'R3',
      `${where} is preceded by entries with different terms (${known.previousTerm} and ${previousTerm})`
    )
  }
}
