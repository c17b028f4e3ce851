import type { Mutant } from './mutant.ts'

export const replicationLeaderMutants: readonly Mutant[] = [
  {
    name: 'leader-hw-off-by-one',
    in: 'committedEnd',
    find: 'end = follower.flushedOffset;',
    replace: 'end = Math.min(ownFlushedOffset, follower.flushedOffset + 1);',
    breaks: 'The high watermark is one offset ahead of the slowest ISR member.',
    violates: ['P3', 'P5']
  },
  {
    name: 'leader-hw-ignores-proposed',
    in: 'maximal',
    find: 'return more.length === 0 ? this.#current : [...this.#current, ...more];',
    replace: 'return this.#current;',
    breaks: 'The high watermark does not wait for a replica that is about to join the ISR.',
    violates: ['P5', 'P6']
  },
  {
    name: 'leader-hw-skips-disconnected',
    in: 'committedEnd',
    find: 'if (follower.flushedOffset < end)',
    replace: 'if (follower.attached && follower.flushedOffset < end)',
    breaks: 'A leader ignores a disconnected follower that the controller has not yet removed from the ISR.',
    violates: ['P3', 'P5', 'P6']
  },
  {
    name: 'leader-hw-of-fastest',
    in: 'committedEnd',
    find: 'if (follower.flushedOffset < end)',
    replace: 'if (this.#gating.length === 1 && follower.flushedOffset < end)',
    breaks: 'If two followers are in sync, the high watermark advances without waiting for either of them.',
    violates: ['P3', 'P5']
  },
  {
    name: 'leader-counts-unflushed',
    in: 'advanceHighWatermark',
    find: 'leader.committedEnd(this.durableOffset, ',
    replace: 'leader.committedEnd(this.openLog.logEndOffset, ',
    breaks:
      'The high watermark advances as soon as the leader has appended the records, even though the leader has not flushed them yet.',
    bug: 'B19',
    violates: ['P3', 'P5']
  },
  {
    name: 'replica-keeps-before-flush',
    in: 'durableOffset',
    find: "this.settings['flush.before.ack'] ? this.openLog.flushedOffset : this.openLog.logEndOffset",
    replace: 'this.openLog.logEndOffset',
    breaks: 'Replicas treat unflushed records as durable, although the topic requires a flush.',
    bug: 'B19',
    violates: ['P3', 'P5']
  },
  {
    name: 'leader-ignores-min-isr',
    in: 'committedEnd',
    find: 'if (this.isUnderMinIsr(minInsyncReplicas))\n            return undefined;',
    replace: '',
    breaks: 'The high watermark advances with fewer in-sync replicas than min.insync.replicas.',
    violates: ['P4', 'P5']
  },
  {
    name: 'leader-min-isr-off-by-one',
    in: 'isUnderMinIsr',
    find: 'return !this.#isEnough(this.isr.current, minInsyncReplicas);',
    replace: 'return this.isr.current.length + 1 < this.neededInSync(minInsyncReplicas);',
    breaks: 'Writes succeed although the ISR is one replica short of min.insync.replicas.',
    violates: ['P4', 'P5']
  },
  {
    name: 'leader-joins-below-epoch-start',
    in: 'mayJoin',
    find: 'follower.flushedOffset >= Math.max(highWatermark, this.epochStartOffset)',
    replace: 'follower.flushedOffset >= highWatermark',
    breaks:
      "A follower joins the ISR before reaching the start of the leader's epoch, so it may be missing committed records.",
    bug: 'B20',
    violates: ['P3', 'P7']
  },
  {
    name: 'leader-joins-laggards',
    in: 'mayJoin',
    find: 'return (follower.flushedOffset >= Math.max(highWatermark, this.epochStartOffset) &&',
    replace: 'return (follower.flushedOffset >= 0 &&',
    breaks: 'A follower joins the ISR without having caught up.',
    violates: ['P3', 'P7']
  },
  {
    name: 'leader-never-waits-for-joining',
    in: 'awaitJoin',
    find: 'if (!follower.joinWait.begin({ ...lag, lagMs: follower.lagMs(lag.nowMs) }))',
    replace: 'if (true)',
    breaks:
      'The high watermark does not wait for a high-latency follower, so that follower rejoins the ISR only when producers pause.',
    violates: ['L3']
  },
  {
    name: 'leader-knows-committed-at-once',
    in: 'knowsCommitted',
    find: 'return highWatermark >= this.epochStartOffset;',
    replace: 'return highWatermark >= 0;',
    breaks: 'A new leader treats its stale high watermark as the end of the committed records.',
    bug: 'B20',
    violates: ['P12', 'C3']
  },
  {
    name: 'leader-remembers-former-follower',
    in: 'attach',
    find: 'this.flushedOffset = UNKNOWN_OFFSET;\n        this.acknowledge(',
    replace: 'this.acknowledge(',
    breaks: "A leader still uses a follower's acknowledged offset after the follower reconnects with a shorter log.",
    bug: 'B6',
    violates: ['P3', 'P5'],
    outside: {
      suite: 'packages/broker/replication/test/core/leader-state.test.ts',
      why: 'A follower reconnects with a shorter log only if it loses its disk within one leader epoch.'
    }
  },
  {
    name: 'leader-resumes-old-leadership',
    in: 'isRegistered',
    find: 'return epoch >= 0 && brokers.epochOf(self.brokerId) === epoch;',
    replace: 'return brokers.epochOf(self.brokerId) !== undefined;',
    breaks: 'A restarted broker acts as leader based on metadata from before the restart.',
    bug: 'B1',
    violates: ['P1', 'P14']
  },
  {
    name: 'leader-waits-survive-leadership',
    in: 'endRole',
    find: 'this.committed.loseAll();',
    replace: '',
    breaks: 'A request that is waiting for the high watermark stays pending and completes in a later leader epoch.',
    violates: ['P3', 'P14'],
    outside: {
      suite: 'packages/broker/replication/test/chaos.test.ts',
      why: 'This requires the broker to regain leadership before the requests from its previous epoch time out.'
    }
  }
]
