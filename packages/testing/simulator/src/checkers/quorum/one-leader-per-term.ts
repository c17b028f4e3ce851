import type { RaftMessage, RaftStatus } from 'raft-ts'
import { Violation } from '../../types.ts'
import type { Member, QuorumRule } from './rule.ts'

/**
 * R1: there is at most one leader per term (Raft §5.2). R11: a member that has restarted never resumes leadership in
 * the same term, because it has lost its leader state. Any member that sends leader messages is considered a leader,
 * unless it relays them.
 */
export class OneLeaderPerTerm implements QuorumRule {
  readonly #leaders = new Map<number, { readonly id: number; readonly incarnation: number }>()

  observed(member: Member, { role, term }: RaftStatus): void {
    if (role === 'leader') this.#claim(member, term)
  }

  sent(member: Member, message: RaftMessage): void {
    const { type, term } = message
    const relayedFor = type === 'append' || type === 'heartbeat' ? message.leader : undefined
    if (relayedFor !== undefined) {
      if (this.#leaders.get(term)?.id === relayedFor) return
      throw new Violation('R1', `node ${member.node.id} relays for node ${relayedFor}, which never led in term ${term}`)
    }
    if (type === 'append' || type === 'heartbeat' || type === 'snapshot' || type === 'timeoutNow') {
      this.#claim(member, term)
    }
  }

  #claim({ node: { id }, incarnation }: Member, term: number): void {
    const leader = this.#leaders.get(term)
    if (leader === undefined) {
      this.#leaders.set(term, { id, incarnation })
      return
    }
    if (leader.id !== id) throw new Violation('R1', `nodes ${leader.id} and ${id} both lead in term ${term}`)
    if (leader.incarnation === incarnation) return
    const processes = `in process ${incarnation} but already led that term in process ${leader.incarnation}`
    throw new Violation('R11', `node ${id} leads in term ${term} ${processes}`)
  }
}
