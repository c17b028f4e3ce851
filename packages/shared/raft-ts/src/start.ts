import type { RaftConfig, ResolvedConfig } from './config.ts'
import { confAfter } from './conf-switch.ts'
import type { Core } from './core.ts'
import { invariant } from './invariant.ts'
import type { InitialState, LogStorage } from './log-storage.ts'
import { RaftLog } from './raft-log.ts'
import { restartElectionTimer } from './roles.ts'
import { type ConfState, noNode } from './types.ts'

/** The first read token is a random value below this bound, so tokens are unlikely to collide across restarts. */
const READ_TOKEN_START_BELOW = 2 ** 31

/** Creates a member's state from its log storage. The member starts as a follower without a leader. */
export function startCore(config: ResolvedConfig, { log: storage, applied }: RaftConfig): Core {
  const initial = storage.initialState()
  const log = new RaftLog(storage, startIndexes(storage, initial, applied))
  checkTerms(log, initial)
  const conf = confAt(log, initial)
  const { term, vote } = initial.hardState
  const core: Core = {
    id: config.id,
    config,
    log,
    voting: config.voting,
    term,
    vote,
    durableVote: { term, vote },
    leaderId: noNode,
    state: { role: 'follower' },
    conf,
    appliedConf: conf,
    confChanges: [],
    askedToCampaignIn: 0,
    electionElapsed: 0,
    heartbeatElapsed: 0,
    electionTimeout: 0,
    patience: 1,
    relaying: false,
    siteOf: () => undefined,
    forwardedReads: new Map(),
    nextReadToken: config.random(READ_TOKEN_START_BELOW),
    messages: [],
    messagesAfterPersist: [],
    readStates: [],
    readsDropped: []
  }
  restartElectionTimer(core)
  return core
}

/**
 * Returns the initial commit index and applied index. An entry is committed if it is in a snapshot or has been applied.
 * A membership change is also known to be committed if another change follows it, because a leader proposes a change
 * only after the previous one is committed and applied (R9). Without this rule, a member that lost its commit index
 * could start an election with a membership that is two changes out of date.
 */
function startIndexes(
  storage: LogStorage,
  { hardState, confStateIndex }: InitialState,
  appliedBefore: number | undefined
): { readonly committed: number; readonly applied: number } {
  const lastIndex = storage.lastIndex()
  const applied = Math.max(appliedBefore ?? 0, confStateIndex)
  const known = Math.max(hardState.commit, applied)
  invariant(known <= lastIndex, 'the log has lost committed entries: restore this member from the other members', {
    committed: known,
    lastIndex
  })
  const unstarted = new RaftLog(storage, { committed: known, applied })
  const followedChange = unstarted.configEntries(known + 1, lastIndex + 1).at(-2)
  return { committed: followedChange?.index ?? known, applied }
}

function checkTerms(log: RaftLog, { hardState }: InitialState): void {
  invariant(log.lastTerm() <= hardState.term, 'the log has a later term than the saved state: the state was lost', {
    lastTerm: log.lastTerm(),
    term: hardState.term
  })
}

function confAt(log: RaftLog, { confState, confStateIndex }: InitialState): ConfState {
  return log.configEntries(confStateIndex + 1, log.applied + 1).reduce(confAfter, confState)
}
