import type { Mutant } from './mutant.ts'

export const replicationRequestMutants: readonly Mutant[] = [
  {
    name: 'append-acks-by-leader-alone',
    in: 'completeWhenDurable',
    find: 'const queue = acks === -1 ? partition.committed : partition.flushed;',
    replace: 'const queue = partition.flushed;',
    breaks: 'An acks=all write is acknowledged although no follower has the records.',
    violates: ['P3', 'P4']
  },
  {
    name: 'append-acks-repeat-at-once',
    in: 'completeWhenDurable',
    find: 'if (acks === 0 || reached >= end)',
    replace: 'if (acks === 0 || batch.duplicate || reached >= end)',
    breaks: 'A retried batch is acknowledged although the original is not committed.',
    bug: 'B26',
    violates: ['P3', 'P4'],
    outside: {
      suite: 'packages/broker/replication/test/produce.test.ts',
      why: 'For the bug to show, a batch has to be retried over a new connection, and the leader then has to lose the batch before it is committed.'
    }
  },
  {
    name: 'append-acks-after-timeout',
    in: 'completeWhenDurable',
    find: 'expired: () => unconfirmedOutcome(acks, partition, end)',
    replace: 'expired: () => appendedOutcome(batch, log)',
    breaks: 'Records are acknowledged when the request times out, although they are not committed.',
    violates: ['P3', 'P4']
  },
  {
    name: 'append-acks-after-leadership',
    in: 'completeWhenDurable',
    find: 'lost: () => this.#lost(partition)',
    replace: 'lost: () => appendedOutcome(batch, log)',
    breaks: 'A deposed leader acknowledges its pending writes.',
    violates: ['P3', 'P14']
  },
  {
    name: 'append-acks-one-early',
    in: 'advance',
    find: 'this.#items[this.#head].offset <= position',
    replace: 'this.#items[this.#head].offset <= position + 1',
    breaks: 'A batch is acknowledged before its last record is committed.',
    violates: ['P3', 'P4']
  },
  {
    name: 'append-answers-offset-zero',
    in: 'appendedOutcome',
    find: 'baseOffset: batch.baseOffset,',
    replace: 'baseOffset: batch.duplicate ? 0 : batch.baseOffset,',
    breaks: 'The response to a retried batch reports offset 0.',
    bug: 'B29',
    violates: ['T1', 'P3']
  },
  {
    name: 'fetch-beyond-high-watermark',
    in: 'readableEnd',
    find: 'return readCommitted ? log.lastStableOffset : log.highWatermark;',
    replace: 'return log.logEndOffset;',
    breaks: 'Consumers read uncommitted records.',
    violates: ['P13']
  },
  {
    name: 'fetch-from-follower-beyond-high-watermark',
    in: 'planFetch',
    find: 'const limit = readableEnd(log, readCommitted);',
    replace: "const limit = role.kind === 'follower' ? log.logEndOffset : readableEnd(log, readCommitted);",
    breaks: 'Consumers that fetch from a follower can read its entire log.',
    violates: ['P13']
  },
  {
    name: 'fetch-from-follower-without-aborted',
    in: 'take',
    find: 'this.#outcomes.push({ ...fetched(log, records), aborted, lease });',
    replace: "this.#outcomes.push({ ...fetched(log, records), aborted: role.kind === 'follower' ? [] : aborted });",
    breaks: 'A follower does not report aborted transactions to consumers.',
    violates: ['T6']
  },
  {
    name: 'scan-before-committed-is-known',
    in: 'scan',
    find: 'await untilCommittedIsKnown(led);',
    replace: '',
    breaks: 'A coordinator loads its state before the high watermark is known, so it misses the last records.',
    bug: 'B20',
    violates: ['C3', 'C1']
  }
]
