import { describe, expect, test } from '@jest/globals'
import type { AnomalyKind } from './anomaly.ts'
import { anomalyKinds } from './anomaly.ts'
import { at, final, history, poll, send } from './by-hand.ts'
import { checkHistory } from './check-history.ts'
import type { Commit, CommitRead, History, Send } from './history.ts'
import { badTransactions, goodTransactions } from './transactions-by-hand.ts'

// In the valid history below, producer p sends batch 0 (a, b) and then batch 1 (c). The batches are acknowledged at
// offsets 0 and 2. Reader r reads each record as it arrives. The final log contains all three records.

/** The two batches of producer p, both acknowledged. */
const acked = (): Send[] => [
  send(0, ['a', 'b'], { ack: { offset: 0, ms: 5 } }),
  send(1, ['c'], { ack: { offset: 2, ms: 15 } })
]
const abc = [at(0, 'a'), at(1, 'b'), at(2, 'c')]

const kindsIn = (bad: History): AnomalyKind[] => [...new Set(checkHistory(bad).map(({ kind }) => kind))]

const commit = (offset: number, sentMs: number, rest: Partial<Commit> = {}): Commit => ({
  group: 'g',
  partition: 0,
  offset,
  node: 1,
  sentMs,
  fate: 'acknowledged',
  ...rest
})
const commitRead = (offset: number, askedMs: number, rest: Partial<CommitRead> = {}): CommitRead => ({
  group: 'g',
  partition: 0,
  offset,
  node: 1,
  askedMs,
  final: false,
  ...rest
})
const endResponse = (end: number, leaderEpoch: number, askedMs: number) => ({
  partition: 0,
  leaderEpoch,
  end,
  askedMs,
  answeredMs: askedMs + 1
})

describe('reports no anomaly for a valid history:', () => {
  const good: readonly (readonly [string, Partial<History>])[] = [
    ['every record is acknowledged and read', { sends: acked(), polls: [poll(0, abc)], finals: [final(abc)] }],
    [
      'a non-idempotent batch that was sent twice is stored twice',
      {
        sends: [send(0, ['a'], { idempotent: false, attempts: 2, possible: 2, ack: { offset: 1, ms: 5 } })],
        finals: [final([at(0, 'a'), at(1, 'a')])]
      }
    ],
    ['an unacknowledged record is absent', { sends: [send(0, ['a'])], finals: [final([])] }],
    ['an unacknowledged record is present', { sends: [send(0, ['a'])], finals: [final([at(0, 'a')])] }],
    [
      'a restarted reader reads records again',
      {
        sends: acked(),
        polls: [poll(0, abc), poll(1, abc.slice(1), { reader: 'r#2' })],
        finals: [final(abc)]
      }
    ],
    [
      'a stale leader does not know about later records',
      { ends: [endResponse(7, 3, 10), endResponse(5, 2, 20), endResponse(7, 4, 30)] }
    ],
    [
      'a stale coordinator returns an old offset, and a commit without a response is applied late',
      {
        commits: [commit(5, 10), commit(6, 20, { fate: 'unknown' }), commit(9, 30, { node: 2 })],
        commitReads: [
          commitRead(-1, 5),
          commitRead(5, 40),
          commitRead(6, 50, { node: 2 }),
          commitRead(9, 60, { final: true })
        ]
      }
    ]
  ]
  test.each([...good, ...goodTransactions])('%s', (_, parts) => {
    expect(checkHistory(history(parts))).toEqual([])
  })
})

/** Each entry consists of a history with exactly one fault and the anomaly that the checker must report for it. */
const bad: readonly (readonly [AnomalyKind, string, Partial<History>])[] = [
  ...badTransactions,
  ['lost-write', 'an acknowledged record is missing at the end', { sends: acked(), finals: [final(abc.slice(0, 2))] }],
  [
    'lost-write',
    'an acknowledged record is read and then disappears',
    { sends: acked(), polls: [poll(0, abc)], finals: [final(abc.slice(0, 2))] }
  ],
  [
    'ack-offset-mismatch',
    'a record is acknowledged at offset 0 but stored at offset 1',
    {
      sends: [send(0, ['x'], { producer: 'q' }), send(0, ['a'], { ack: { offset: 0, ms: 5 } })],
      finals: [final([at(0, 'x'), at(1, 'a')])]
    }
  ],
  [
    'duplicate',
    'an idempotent producer has a duplicate record',
    { sends: acked(), finals: [final([...abc, at(3, 'a'), at(4, 'b')])] }
  ],
  [
    'duplicate',
    'a non-idempotent producer has a duplicate after a single attempt',
    {
      sends: [send(0, ['a'], { idempotent: false, ack: { offset: 0, ms: 5 } })],
      finals: [final([at(0, 'a'), at(1, 'a')])]
    }
  ],
  [
    'nonmonotonic-send',
    "an idempotent producer's two in-flight batches are reordered",
    { sends: [send(0, ['a']), send(1, ['b'])], finals: [final([at(0, 'b'), at(1, 'a')])] }
  ],
  [
    'nonmonotonic-send',
    "a batch is stored before another producer's previously acknowledged batch",
    {
      sends: [
        send(0, ['a'], { ack: { offset: 1, ms: 5 } }),
        send(0, ['b'], { producer: 'q', idempotent: false, sentMs: 20 })
      ],
      finals: [final([at(0, 'b'), at(1, 'a')])]
    }
  ],
  ['torn-batch', 'only half of a batch is stored', { sends: [send(0, ['a', 'b'])], finals: [final([at(0, 'a')])] }],
  [
    'torn-batch',
    "another value is stored between a batch's values",
    {
      sends: [send(0, ['a', 'b']), send(0, ['x'], { producer: 'q', idempotent: false })],
      finals: [final([at(0, 'a'), at(1, 'x'), at(2, 'b')])]
    }
  ],
  ['phantom', 'a stored value was never sent', { sends: [], finals: [final([at(0, 'a')])] }],
  [
    'phantom',
    'a value is stored in the wrong partition',
    { sends: [send(0, ['a'], { partition: 1 })], finals: [final([at(0, 'a')])] }
  ],
  [
    'aborted-read',
    'a record is stored although every attempt was rejected',
    { sends: [send(0, ['a'], { idempotent: false, attempts: 2, possible: 0 })], finals: [final([at(0, 'a')])] }
  ],
  [
    'inconsistent-offsets',
    'two readers see different values at one offset',
    {
      sends: [send(0, ['a']), send(0, ['b'], { producer: 'q' })],
      polls: [poll(0, [at(0, 'b')])],
      finals: [final([at(0, 'a'), at(1, 'b')])]
    }
  ],
  [
    'inconsistent-offsets',
    'two batches are acknowledged at one offset',
    {
      sends: [
        send(0, ['a'], { ack: { offset: 0, ms: 5 } }),
        send(0, ['b'], { producer: 'q', ack: { offset: 0, ms: 6 } })
      ],
      finals: [final([at(0, 'a')])]
    }
  ],
  [
    'inconsistent-offsets',
    'a reader later sees a different value at the same offset',
    {
      sends: [send(0, ['a']), send(0, ['b'], { producer: 'q' })],
      polls: [poll(0, [at(0, 'a')]), poll(0, [at(0, 'b')], { reader: 'r#2' })],
      finals: [final([at(0, 'b')])]
    }
  ],
  [
    'vanished',
    'an unacknowledged record is read and then disappears',
    { sends: [send(0, ['a'])], polls: [poll(0, [at(0, 'a')])], finals: [final([])] }
  ],
  [
    'replica-lacks',
    "one replica's log is shorter than the others",
    { sends: acked(), finals: [final(abc), final(abc.slice(0, 2), 'the disk of broker 2')] }
  ],
  [
    'inconsistent-offsets',
    'one replica has a different value',
    { sends: [...acked(), send(2, ['x'])], finals: [final(abc), final([at(0, 'a'), at(1, 'b'), at(2, 'x')], 'disk')] }
  ],
  [
    'uncommitted-read',
    'a record is read at the high watermark',
    { sends: acked(), polls: [poll(0, abc, { highWatermark: 2 })], finals: [final(abc)] }
  ],
  [
    'poll-skip',
    'a record is skipped within a poll',
    { sends: acked(), polls: [poll(0, [at(0, 'a'), at(2, 'c')])], finals: [final(abc)] }
  ],
  [
    'poll-skip',
    'a record is skipped between polls',
    { sends: acked(), polls: [poll(0, [at(0, 'a')]), poll(2, [at(2, 'c')])], finals: [final(abc)] }
  ],
  [
    'poll-skip',
    'a record is skipped in the first poll',
    { sends: acked(), polls: [poll(0, abc.slice(1))], finals: [final(abc)] }
  ],
  [
    'nonmonotonic-poll',
    'offsets decrease between polls',
    { sends: acked(), polls: [poll(0, abc), poll(1, abc.slice(1))], finals: [final(abc)] }
  ],
  [
    'nonmonotonic-poll',
    'offsets decrease within a poll',
    { sends: acked(), polls: [poll(0, [at(0, 'a'), at(1, 'b'), at(1, 'b'), at(2, 'c')])], finals: [final(abc)] }
  ],
  [
    'end-regress',
    'the end offset decreases within a leader epoch',
    { ends: [endResponse(7, 2, 10), endResponse(5, 2, 20)] }
  ],
  [
    'end-regress',
    'the end offset decreases after a leader change',
    { ends: [endResponse(7, 2, 10), endResponse(5, 3, 20)] }
  ],
  [
    'end-regress',
    'the end offset is below an acknowledged record',
    { sends: acked(), finals: [final(abc)], ends: [endResponse(2, 0, 20)] }
  ],
  [
    'commit-regress',
    'the committed offset decreases on the same coordinator',
    { commits: [commit(5, 10), commit(9, 20)], commitReads: [commitRead(5, 30)] }
  ],
  [
    'commit-regress',
    'the committed offset disappears',
    { commits: [commit(5, 10)], commitReads: [commitRead(-1, 30)] }
  ],
  [
    'commit-regress',
    'the final committed offset has decreased after a failover',
    { commits: [commit(5, 10), commit(9, 20)], commitReads: [commitRead(5, 30, { node: 2, final: true })] }
  ],
  [
    'commit-phantom',
    'a fetched offset was never committed',
    { commits: [commit(5, 10)], commitReads: [commitRead(7, 30)] }
  ],
  [
    'commit-phantom',
    'a fetched offset comes from a rejected commit',
    { commits: [commit(5, 10), commit(7, 20, { fate: 'refused' })], commitReads: [commitRead(7, 30)] }
  ],
  ['complaint', 'a client gets an unexpected error', { complaints: ['p received UNKNOWN_SERVER_ERROR'] }]
]

describe('detects an invalid history:', () => {
  test.each(bad)('%s: %s', (kind, _, parts) => {
    expect(kindsIn(history(parts))).toContain(kind)
  })

  test('has a test history for every kind of anomaly', () => {
    expect([...new Set(bad.map(([kind]) => kind))].sort()).toEqual(Object.keys(anomalyKinds).sort())
  })
})
