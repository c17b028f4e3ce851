import type { Mutant } from './mutant.ts'

export const returningReplicaMutants: readonly Mutant[] = [
  {
    name: 'leader-ignores-purges',
    in: 'missesPurged',
    find: 'offset >= log.purgedBefore',
    replace: 'offset >= 0',
    breaks: 'A replica that was away continues its log although tombstones were removed meanwhile.',
    violates: ['P19'],
    absences: true
  },
  {
    name: 'follower-forgets-purges',
    in: 'purgeStepFor',
    find: 'purgedBefore > Math.max(log.purgedBefore, log.logEndOffset)',
    replace: 'false',
    breaks: 'A new replica does not remember that its leader had removed tombstones.',
    violates: ['P19'],
    outside: {
      suite: 'packages/broker/replication/test/long-absence.test.ts',
      why: 'A new replica must lead before it has removed a tombstone itself, while another replica is still away.'
    }
  },
  {
    name: 'recovery-misses-removed-segment',
    in: 'checkRemovedFiles',
    find: 'if (hole === undefined)',
    replace: 'if (true)',
    breaks: 'A log opens although one of its older segments was removed.',
    violates: ['P10', 'P15', 'P19'],
    absences: true
  },
  {
    name: 'recovery-misses-removed-txnindex',
    in: 'statSegment',
    find: 'segment.transactionIndex.count < (listed?.transactions.count ?? 0)',
    replace: 'false',
    breaks: 'A transaction index that was removed is not rebuilt.',
    violates: ['P19'],
    outside: {
      suite: 'packages/broker/log/test/recover/removed-files.test.ts',
      why: 'Few runs abort a transaction before a node loses files, and a later repair of the same log hides the bug.'
    }
  }
]
