import type { AppendMessage, ConfState, RaftMessage, RaftStatus } from 'raft-ts'
import { Violation } from '../../types.ts'
import type { Member, QuorumRule } from './rule.ts'

/**
 * R7: an entry that a member has acknowledged is on that member's disk. A leader advances the commit index only to an
 * entry from its own term, and only if that entry is on a majority of disks (Raft §5.4.2).
 *
 * An acknowledgement may carry an older term than the one on disk. In that case, a later leader's entry may have
 * overwritten the acknowledged entry in the same disk write. This is equivalent to sending the acknowledgement earlier,
 * because the member had the entry in its log when it voted or learned of the later leader. As a result, any majority
 * that acknowledged the entry still intersects every later majority.
 */
export class CommitOnMajority implements QuorumRule {
  readonly #members: ReadonlyMap<number, Member>
  /** The highest commit index known to any member. */
  #committed = 0
  /** The highest commit index that any leader has announced. */
  #reported = 0

  constructor(members: ReadonlyMap<number, Member>) {
    this.#members = members
  }

  sent(member: Member, message: RaftMessage): void {
    if (message.type === 'append' || message.type === 'heartbeat') this.#checkAnnounced(member, message)
    if (message.type === 'append' && message.leader !== undefined) this.#checkRelayed(message)
    const { node, log } = member
    if (message.type !== 'appendResponse' || message.reject || message.index <= log.lastIndex) return
    if (node.durableVote !== undefined && message.term < node.durableVote.term) return
    const acknowledged = `acknowledged the log up to ${message.index}`
    throw new Violation('R7', `node ${node.id} ${acknowledged}, but the log on its disk ends at ${log.lastIndex}`)
  }

  observed(member: Member, now: RaftStatus, before: RaftStatus | undefined): void {
    if (now.commitIndex <= this.#committed) return
    this.#committed = now.commitIndex
    const led = now.role === 'leader' && before?.role === 'leader' && before.term === now.term
    // Skip the check if the membership changed in the same event, because the leader may have used either membership.
    if (led && sameMembers(now.confState, before.confState)) this.#checkCommit(member, now)
  }

  /**
   * A leader announces a commit before the checker can observe the commit itself, so the entry's term is checked at the
   * time of the announcement.
   */
  #checkAnnounced({ node, log }: Member, { commit, term }: { readonly commit: number; readonly term: number }): void {
    const isNew = commit > Math.max(this.#reported, this.#committed)
    this.#reported = Math.max(this.#reported, commit)
    const held = isNew ? log.term(commit) : undefined
    if (held === undefined || held === term) return
    const entry = `entry ${commit} of term ${held}`
    throw new Violation(
      'R7',
      `node ${node.id} announced that ${entry} is committed while it was the leader in term ${term}`
    )
  }

  #checkRelayed({ from, entries }: AppendMessage): void {
    const index = entries.at(-1)?.index ?? 0
    if (index <= Math.max(this.#reported, this.#committed)) return
    throw new Violation('R7', `node ${from} relayed entry ${index}, which is not committed`)
  }

  #checkCommit({ node, log }: Member, { commitIndex, durableIndex, term, confState }: RaftStatus): void {
    const held = commitIndex <= durableIndex ? log.term(commitIndex) : undefined
    if (held !== undefined && held !== term) {
      const entry = `entry ${commitIndex} of term ${held}`
      throw new Violation('R7', `node ${node.id} committed ${entry} while leader in term ${term}`)
    }
    for (const voters of [confState.voters, confState.votersOutgoing]) {
      const holders = voters.filter((voter) => this.#holds(voter, commitIndex, term))
      if (voters.length === 0 || holders.length > voters.length / 2) continue
      const disks = `of the voters [${voters.join(', ')}], only [${holders.join(', ')}] have it on disk`
      throw new Violation('R7', `node ${node.id} committed entry ${commitIndex} of term ${term}: ${disks}`)
    }
  }

  /** A voter may have acknowledged the entry and then lost its disk. */
  #holds(voter: number, index: number, term: number): boolean {
    const member = this.#members.get(voter)
    return member !== undefined && (member.wipes > 0 || member.log.term(index) === term)
  }
}

function sameMembers(left: ConfState, right: ConfState): boolean {
  return same(left.voters, right.voters) && same(left.votersOutgoing, right.votersOutgoing)
}

function same(left: readonly number[], right: readonly number[]): boolean {
  return left.length === right.length && left.every((id, index) => id === right[index])
}
