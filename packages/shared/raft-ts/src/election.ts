import { type Core, isPromotable, send } from './core.ts'
import { votersOf } from './membership.ts'
import type {
  PreVoteMessage,
  PreVoteResponseMessage,
  TimeoutNowMessage,
  VoteMessage,
  VoteResponseMessage
} from './message.ts'
import { voteOutcome } from './quorum.ts'
import { becomeCandidate, becomeFollower, becomeLeader, becomePreCandidate } from './roles.ts'
import { type NodeId, noNode } from './types.ts'

/** Starts a campaign, beginning with a pre-vote unless that is disabled. */
export function campaign(core: Core): void {
  if (core.state.role === 'leader' || !mayCampaign(core)) return
  if (core.config.preVote) startPreVote(core)
  else startElection(core, { transfer: false })
}

/** A member must apply all committed membership changes before it campaigns, so that it knows the current voters. */
export function mayCampaign(core: Core): boolean {
  const { applied, committed } = core.log
  return isPromotable(core) && core.log.configEntries(applied + 1, committed + 1).length === 0
}

function startPreVote(core: Core): void {
  becomePreCandidate(core)
  const { lastIndex, lastTerm } = ownEnd(core)
  for (const to of otherVoters(core)) send(core, { type: 'preVote', to, term: core.term + 1, lastIndex, lastTerm })
  concludePreVote(core)
}

/** Starts a new term and requests votes. If `transfer` is true, voters may vote even if they have an active leader. */
function startElection(core: Core, { transfer }: { readonly transfer: boolean }): void {
  becomeCandidate(core)
  const { lastIndex, lastTerm } = ownEnd(core)
  for (const to of otherVoters(core)) send(core, { type: 'vote', to, lastIndex, lastTerm, transfer })
}

function ownEnd(core: Core): { readonly lastIndex: number; readonly lastTerm: number } {
  return { lastIndex: core.log.lastIndex(), lastTerm: core.log.lastTerm() }
}

function otherVoters(core: Core): readonly NodeId[] {
  return votersOf(core.conf).filter((id) => id !== core.id)
}

/**
 * Grants the vote to the first candidate in a term (Raft §5.2), provided that the candidate's log is at least as up to
 * date as this member's (§5.4.1). A learner also votes when asked, because it may have become a voter without knowing
 * it. A member that lost its disk refuses to vote, because it may already have voted in this term and may have had a
 * longer log. At this point, the message's term equals this member's term, except that a preVote may have a higher
 * term.
 */
export function handleVoteRequest(core: Core, message: PreVoteMessage | VoteMessage): void {
  const { from, term, lastIndex, lastTerm } = message
  const free = core.vote === from || (core.vote === noNode && core.leaderId === noNode)
  const trial = message.type === 'preVote' && term > core.term
  const granted = core.voting && (free || trial) && core.log.isCoveredBy({ index: lastIndex, term: lastTerm })
  const hint = { commit: core.log.committed, commitTerm: core.log.term(core.log.committed) ?? 0 }
  if (message.type === 'preVote') {
    send(core, { type: 'preVoteResponse', to: from, term: granted ? term : core.term, granted, ...hint })
    return
  }
  if (granted) {
    core.vote = from
    core.electionElapsed = 0
  }
  send(core, { type: 'voteResponse', to: from, granted, ...hint })
}

/** A granted preVote carries the proposed term, so a grant from an older campaign has a lower term. */
export function handlePreVoteResponse(core: Core, message: PreVoteResponseMessage): void {
  const { from, term, granted } = message
  learnCommit(core, message)
  if (core.state.role !== 'preCandidate' || term !== (granted ? core.term + 1 : core.term)) return
  core.state.votes.set(from, granted)
  concludePreVote(core)
}

function concludePreVote(core: Core): void {
  if (core.state.role !== 'preCandidate') return
  const outcome = voteOutcome(core.conf, core.state.votes)
  if (outcome === 'won') startElection(core, { transfer: false })
  else if (outcome === 'lost') becomeFollower(core, core.term, noNode)
}

export function handleVoteResponse(core: Core, message: VoteResponseMessage): void {
  learnCommit(core, message)
  countVote(core, message.from, message.granted)
}

/**
 * It is safe to trust the commit position that any member reports. If this log contains the committed entry, it also
 * contains all earlier entries.
 */
function learnCommit(core: Core, { commit = 0, commitTerm = 0 }: PreVoteResponseMessage | VoteResponseMessage): void {
  if (commit > 0 && core.log.matches({ index: commit, term: commitTerm })) core.log.commitTo(commit)
}

/** Counts this member's own vote only after it is durable. Otherwise a crash could let the member vote twice (B3). */
export function countOwnVote(core: Core): void {
  const { term, vote } = core.durableVote
  if (term === core.term && vote === core.id) countVote(core, core.id, true)
}

function countVote(core: Core, from: NodeId, granted: boolean): void {
  if (core.state.role !== 'candidate' || core.state.votes.has(from)) return
  core.state.votes.set(from, granted)
  const outcome = voteOutcome(core.conf, core.state.votes)
  if (outcome === 'won' && core.state.votes.has(core.id)) becomeLeader(core)
  else if (outcome === 'lost') becomeFollower(core, core.term, noNode)
}

/**
 * Handles a leadership transfer by campaigning immediately. The pre-vote is skipped, because the leader's followers
 * would reject it. If membership changes are still unapplied, for example because the leader removed itself, the
 * campaign waits until they are applied.
 */
export function handleTimeoutNow(core: Core, { from, term }: TimeoutNowMessage): void {
  if (core.state.role !== 'follower' || from !== core.leaderId || !core.voting) return
  core.askedToCampaignIn = term
  campaignIfAsked(core)
}

/** Enables or disables participation in elections. A member that does not participate cannot be the leader. */
export function setVoting(core: Core, voting: boolean): void {
  core.voting = voting
  if (voting) return
  core.askedToCampaignIn = 0
  if (core.state.role !== 'follower') becomeFollower(core, core.term, noNode)
}

/** Starts an election at the leader's request, unless the term has changed since the request. */
export function campaignIfAsked(core: Core): void {
  if (core.askedToCampaignIn !== core.term || core.state.role !== 'follower' || !mayCampaign(core)) return
  core.askedToCampaignIn = 0
  startElection(core, { transfer: true })
}
