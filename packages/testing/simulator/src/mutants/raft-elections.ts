import type { Mutant } from './mutant.ts'

export const raftElectionMutants: readonly Mutant[] = [
  {
    name: 'raft-vote-reply-before-durable',
    in: 'mayLeaveNow',
    find: "if (message.type === 'preVote')",
    replace: "if (message.type === 'preVote' || message.type === 'voteResponse')",
    breaks: 'A vote is sent before it is durable, so after a power failure the member votes again in the same term.',
    bug: 'B3',
    violates: ['R1', 'R6']
  },
  {
    name: 'raft-vote-not-synced',
    in: 'takeReady',
    find: 'mustSync: voteChanged || entries.length > 0',
    replace: 'mustSync: entries.length > 0',
    breaks: 'A new term and vote are written to disk but not synced.',
    bug: 'B3',
    violates: ['R1', 'R6']
  },
  {
    name: 'raft-votes-twice',
    in: 'handleVoteRequest',
    find: 'core.vote === from || (core.vote === noNode && core.leaderId === noNode)',
    replace: 'core.leaderId === noNode',
    breaks: 'A member votes for two candidates in the same term.',
    bug: 'B3',
    violates: ['R1', 'R6']
  },
  {
    name: 'raft-elected-by-minority',
    in: 'majorityOutcome',
    find: 'const majority = Math.floor(voters.length / 2) + 1;',
    replace: 'const majority = Math.floor(voters.length / 2);',
    breaks: 'A candidate wins although it is one vote short of a majority.',
    violates: ['R1', 'R5']
  },
  {
    name: 'raft-vote-ignores-log-length',
    in: 'isCoveredBy',
    find: 'last.term > lastTerm || (last.term === lastTerm && last.index >= this.lastIndex())',
    replace: 'last.term >= lastTerm',
    breaks: 'A candidate with a shorter log and the same last term gets the vote.',
    violates: ['R5']
  },
  {
    name: 'raft-vote-compares-length-only',
    in: 'isCoveredBy',
    find: 'last.term > lastTerm || (last.term === lastTerm && last.index >= this.lastIndex())',
    replace: 'last.index >= this.lastIndex()',
    breaks: 'The candidate with the longer log gets the vote, even if its entries are from an older term.',
    violates: ['R5'],
    outside: {
      suite: 'packages/shared/raft-ts/test/random-schedules.test.ts',
      why: 'This requires two leader changes while a member with uncommitted entries is partitioned away.'
    }
  },
  {
    name: 'raft-vote-ignores-log',
    in: 'handleVoteRequest',
    find: ' && core.log.isCoveredBy({ index: lastIndex, term: lastTerm })',
    replace: '',
    breaks: "Voters do not check that the candidate's log is up to date.",
    violates: ['R5']
  },
  {
    name: 'raft-obeys-older-terms',
    in: 'step',
    find: 'if (message.term < core.term)',
    replace: 'if (message.term < 0)',
    breaks: 'Messages from older terms are treated as messages of the current term.',
    bug: 'B3',
    violates: ['R1', 'R3', 'R5']
  },
  {
    name: 'raft-counts-refusal-as-vote',
    in: 'handleVoteResponse',
    find: 'countVote(core, message.from, message.granted);',
    replace: 'countVote(core, message.from, true);',
    breaks: 'Every response to a vote request counts as a granted vote.',
    violates: ['R1', 'R5']
  },
  {
    name: 'raft-term-not-raised',
    in: 'becomeCandidate',
    find: 'enterTerm(core, core.term + 1);',
    replace: 'enterTerm(core, Math.max(core.term, 1));',
    breaks: 'A candidate campaigns without incrementing its term.',
    violates: ['R1']
  }
]
