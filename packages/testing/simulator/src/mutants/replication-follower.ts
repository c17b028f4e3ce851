import type { Mutant } from './mutant.ts'

export const replicationFollowerMutants: readonly Mutant[] = [
  {
    name: 'follower-hw-is-log-end',
    in: 'appendAsFollower',
    find: 'const highWatermark = Offset(Math.min(leaderHighWatermark, log.logEndOffset));',
    replace: 'const highWatermark = log.logEndOffset;',
    breaks: 'A follower treats its entire log as committed.',
    violates: ['P12', 'P13']
  },
  {
    name: 'damaged-replica-recreated-uncounted',
    in: 'mayStartEmpty',
    find: 'damaged?.withdrawnIn === undefined || leaderEpoch < damaged.withdrawnIn',
    replace: 'damaged === undefined',
    breaks: 'A damaged log is replaced while its replica is still in sync or eligible for election.',
    bug: 'B22',
    violates: ['P3', 'P6', 'P7'],
    outside: {
      suite: 'packages/broker/replication/test/damage.test.ts',
      why: 'The controller nearly always responds before another broker becomes leader.'
    }
  },
  {
    name: 'removed-log-stays-electable',
    in: 'open',
    find: 'logs.open(identity, settings, { isNew, mustBeComplete, hasOtherReplicas })',
    replace: 'logs.open(identity, settings, { isNew, hasOtherReplicas })',
    breaks: 'A replica whose directory was removed starts with an empty log while it can still be elected.',
    violates: ['P3', 'P6', 'P7']
  },
  {
    name: 'lost-log-recreated-uncounted',
    in: 'open',
    find: 'logs.open(identity, settings, { isNew, mustBeComplete, hasOtherReplicas })',
    replace: 'logs.open(identity, settings, { isNew: true, hasOtherReplicas })',
    breaks:
      'A log is recreated while its replica is in sync or eligible, although the original log may be in an offline directory.',
    violates: ['P3', 'P6', 'P7'],
    outside: {
      suite: 'packages/broker/replication/test/log-dirs.test.ts',
      why: 'A broker is rarely in sync while it is starting up, unless the other replicas fail at the same time.'
    }
  },
  {
    name: 'divergence-ignores-end',
    in: 'compareLogs',
    find: 'known.epoch === follower.lastEpoch && known.endOffset >= follower.logEndOffset',
    replace: 'known.epoch === follower.lastEpoch',
    breaks:
      "A follower's log is treated as matching the leader's log, although the follower's last epoch ends at a lower offset in the leader's log.",
    bug: 'B14',
    violates: ['P10', 'P11']
  },
  {
    name: 'divergence-ignores-epoch',
    in: 'compareLogs',
    find: 'known.epoch === follower.lastEpoch && known.endOffset >= follower.logEndOffset',
    replace: 'known.endOffset >= follower.logEndOffset',
    breaks: "A follower's log is treated as matching, although it has records from an epoch that the leader never saw.",
    bug: 'B14',
    violates: ['P10', 'P11'],
    outside: {
      suite: 'packages/broker/replication/test/chaos.test.ts',
      why: 'This requires two leader changes. Between them, one replica must append a few records while another keeps a longer tail (KIP-279).'
    }
  },
  {
    name: 'divergence-by-length-only',
    in: 'compareLogs',
    find: 'if (follower.lastEpoch < 0) {',
    replace: 'if (follower.lastEpoch < 0 || follower.logEndOffset <= logEndOffset) {',
    breaks: "A follower's log is treated as matching as long as it is not longer than the leader's log.",
    bug: 'B14',
    violates: ['P10', 'P11']
  },
  {
    name: 'truncation-to-high-watermark',
    in: 'truncationPoint',
    find: 'const shared = known === undefined ? own.logStartOffset : Math.min(known.endOffset, endOffset);',
    replace: 'const shared = known === undefined ? own.logStartOffset : own.highWatermark;',
    breaks: 'A follower truncates its log to its own high watermark.',
    bug: 'B14',
    violates: ['P3', 'P11']
  },
  {
    name: 'truncation-one-short',
    in: 'truncationPoint',
    find: 'const offset = Offset(Math.min(shared, own.logEndOffset));',
    replace: 'const offset = Offset(Math.min(shared + 1, own.logEndOffset));',
    breaks: 'A follower truncates one record too few.',
    violates: ['P10', 'P11']
  },
  {
    name: 'truncation-skipped',
    in: 'truncate',
    find: "kind === 'reset' ? log.resetTo(offset) : log.truncateTo(offset)",
    replace: "kind === 'reset' ? log.resetTo(offset) : Promise.resolve()",
    breaks: 'A follower that has diverged from the leader does not truncate, and retries forever.',
    bug: 'B13',
    violates: ['L1', 'P11']
  },
  {
    name: 'follower-resets-instead-of-cutting',
    in: 'truncationPoint',
    find: "return { kind: 'truncate', offset };",
    replace: "return { kind: 'reset', offset: leader.logStartOffset };",
    breaks: 'An in-sync follower discards its whole log instead of truncating the tail.',
    violates: ['P3', 'P11']
  }
]
