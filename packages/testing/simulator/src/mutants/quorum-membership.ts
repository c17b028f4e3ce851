import type { Mutant } from './mutant.ts'

export const quorumMembershipMutants: readonly Mutant[] = [
  {
    name: 'raft-two-membership-changes',
    in: 'proposeConfChange',
    find: 'if (leader.pendingConfIndex > core.log.applied)',
    replace: 'if (leader.pendingConfIndex < 0)',
    breaks: 'A membership change is proposed while another one is still uncommitted.',
    bug: 'B10',
    violates: ['R9', 'R1', 'R4'],
    outside: {
      suite: 'packages/shared/raft-ts/test/random-schedules.test.ts',
      why: 'The membership changes only when a disk is lost, and this rarely coincides with a leader change.'
    }
  },
  {
    name: 'raft-lost-disk-votes',
    in: 'handleVoteRequest',
    find: 'const granted = core.voting && (free || trial)',
    replace: 'const granted = (free || trial)',
    breaks: 'A member that lost its disk still votes, although it has forgotten its earlier votes and its log.',
    bug: 'B6',
    violates: ['R1', 'R4'],
    outside: {
      suite: 'packages/shared/raft-ts/test/scenarios.test.ts',
      why: 'Disks are lost only while every other member has all committed entries.'
    }
  }
]
