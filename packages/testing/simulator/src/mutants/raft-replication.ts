import type { Mutant } from './mutant.ts'

export const raftReplicationMutants: readonly Mutant[] = [
  {
    name: 'raft-append-acked-before-durable',
    in: 'mayLeaveNow',
    find: "return message.type !== 'appendResponse' || message.reject || message.index <= core.log.durable;",
    replace: 'return true;',
    breaks: 'A follower acknowledges entries before they are durable.',
    violates: ['R5', 'R7']
  },
  {
    name: 'raft-entries-not-synced',
    in: 'takeReady',
    find: 'mustSync: voteChanged || entries.length > 0',
    replace: 'mustSync: voteChanged',
    breaks: 'Written entries are not synced.',
    violates: ['R5', 'R7']
  },
  {
    name: 'raft-leader-counts-itself-early',
    in: 'acknowledgeOwnLog',
    find: 'own.accepted(core.log.durable)',
    replace: 'own.accepted(core.log.lastIndex())',
    breaks: 'The leader counts itself toward the quorum before its own entries are durable.',
    bug: 'B5',
    violates: ['R5', 'R7']
  },
  {
    name: 'raft-commits-earlier-term',
    in: 'advanceCommit',
    find: 'index <= core.log.committed || core.log.term(index) !== core.term',
    replace: 'index <= core.log.committed',
    breaks: 'An entry of an earlier term is committed merely because a quorum has it.',
    bug: 'B2',
    violates: ['R4', 'R5']
  },
  {
    name: 'raft-commits-by-minority',
    in: 'reachedByMajority',
    find: 'values[Math.floor(voters.length / 2)]',
    replace: 'values[Math.floor((voters.length - 1) / 2) - 1 + (voters.length % 2 === 0 ? 1 : 0)]',
    breaks: 'An entry is committed even though the number of members that have it is one short of a majority.',
    violates: ['R4', 'R5']
  },
  {
    name: 'raft-append-without-common-prefix',
    in: 'handleAppend',
    find: 'if (!log.matches(previous))',
    replace: 'if (prevIndex > log.lastIndex())',
    breaks: "A follower appends entries although the term of the preceding entry differs from the leader's.",
    violates: ['R3', 'R5'],
    outside: {
      suite: 'packages/shared/raft-ts/test/random-schedules.test.ts',
      why: 'This requires two leader changes while a member with uncommitted entries is partitioned away. Only some seeds produce that.'
    }
  },
  {
    name: 'raft-keeps-conflicting-entries',
    in: 'firstMissing',
    find: 'entries.find((entry) => !this.matches(entry))',
    replace: 'entries.find((entry) => entry.index > this.lastIndex())',
    breaks: "Entries that conflict with the leader's are kept.",
    violates: ['R3', 'R5']
  },
  {
    name: 'raft-truncates-at-every-append',
    in: 'handleAppend',
    find: 'const missing = log.firstMissing(entries);',
    replace: 'const missing = entries[0];',
    breaks: 'A delayed append truncates later entries that were already acknowledged.',
    violates: ['R5', 'R7']
  },
  {
    name: 'raft-confirms-whole-log',
    in: 'handleAppend',
    find: 'accept(core, from, lastIndex);',
    replace: 'accept(core, from, log.lastIndex());',
    breaks: "A follower acknowledges entries that are not known to match the leader's log.",
    violates: ['R4', 'R5', 'R7'],
    outside: {
      suite: 'packages/shared/raft-ts/test/raft-paper.test.ts',
      why: 'This requires two leader changes while a member with uncommitted entries is partitioned away.'
    }
  },
  {
    name: 'raft-heartbeat-commits-unconfirmed',
    in: 'broadcastHeartbeat',
    find: 'const commit = Math.min(progress.match, core.log.committed);',
    replace: 'const commit = core.log.committed;',
    breaks: "A heartbeat tells a follower to commit entries that are not known to match the leader's.",
    violates: ['R4', 'R5'],
    outside: {
      suite: 'packages/shared/raft-ts/test/scenarios.test.ts',
      why: "A follower also checks that its last entry has the leader's term, so it commits no wrong entry."
    }
  },
  {
    name: 'raft-overwritten-write-acknowledged',
    in: 'overwrittenFrom',
    find: 'write.stableTo = Math.min(write.stableTo, index - 1);',
    replace: 'write.stableTo = Math.max(write.stableTo, 0 * index);',
    breaks:
      'When a write completes after its entries have been replaced, the replacement entries are marked as durable.',
    bug: 'B4',
    violates: ['R5', 'R7'],
    outside: {
      suite: 'packages/shared/raft-ts/test/regressions.test.ts',
      why: 'The bug appears only if the leader changes twice while a single write is in progress.'
    }
  },
  {
    name: 'raft-sent-counts-as-held',
    in: 'sent',
    find: 'this.next += append.count;',
    replace: 'this.next += append.count;\n            this.match = this.next - 1;',
    breaks: 'A leader treats entries as acknowledged as soon as it has sent them to a follower.',
    violates: ['R4', 'R7']
  },
  {
    name: 'raft-leads-without-empty-entry',
    in: 'becomeLeader',
    find: "appendToOwnLog(core, [{ kind: 'empty', data: noData }]);",
    replace: '',
    breaks: 'A new leader does not append an entry at the start of its term, so it never learns the commit index.',
    violates: ['L1', 'R8']
  }
]
