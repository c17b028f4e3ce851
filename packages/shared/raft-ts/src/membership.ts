import type { ConfState, NodeId } from './types.ts'

/** Builds a membership that has only voters. */
export function votersOnly(voters: readonly NodeId[]): ConfState {
  return { voters: sorted(voters), votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }
}

/** Whether this is a joint configuration, in which decisions need two majorities. */
export function isJoint(conf: ConfState): boolean {
  return conf.votersOutgoing.length > 0
}

/** Whether `id` votes, in either half of a joint configuration. */
export function isVoter(conf: ConfState, id: NodeId): boolean {
  return conf.voters.includes(id) || conf.votersOutgoing.includes(id)
}

/** Returns the voters of both halves of a joint configuration. */
export function votersOf(conf: ConfState): readonly NodeId[] {
  return isJoint(conf) ? sorted([...conf.voters, ...conf.votersOutgoing]) : conf.voters
}

/** Returns all members to which a leader replicates the log. */
export function membersOf(conf: ConfState): readonly NodeId[] {
  return sorted([...conf.voters, ...conf.votersOutgoing, ...conf.learners])
}

export function sorted(ids: Iterable<NodeId>): NodeId[] {
  return [...new Set(ids)].sort((left, right) => left - right)
}
