// Test histories that contain transactions. In the valid history, producer t commits transaction 0 (a in partition 0, b
// in partition 1), aborts transaction 1 (x in both), and commits transaction 2 (c in partition 0). A marker follows
// each transaction.
import type { AnomalyKind } from './anomaly.ts'
import { at, send } from './by-hand.ts'
import type { CommittedPoll, History, Send, Transaction } from './history.ts'

/** An acknowledged batch from producer t. */
const put = (partition: number, number: number, values: readonly string[], offset: number): Send =>
  send(number, values, { producer: 't', partition, ack: { offset, ms: 10 * number + 5 } })

const transaction = (number: number, sends: Send[], rest: Partial<Transaction> = {}): Transaction => ({
  transactionalId: 't',
  number,
  process: 't#1',
  beganMs: 10 * number,
  sends,
  outcome: 'committed',
  commitAskedMs: 10 * number + 7,
  ...rest
})

const first = (rest: Partial<Transaction> = {}) => transaction(0, [put(0, 0, ['a'], 0), put(1, 0, ['b'], 0)], rest)
const aborted = (rest: Partial<Transaction> = {}) =>
  transaction(1, [put(0, 1, ['x0'], 2), put(1, 1, ['x1'], 2)], {
    outcome: 'aborted',
    commitAskedMs: undefined,
    ...rest
  })
const last = () => transaction(2, [put(0, 2, ['c', 'd'], 4)])

const read = (
  [from, next]: readonly [number, number],
  records: CommittedPoll['records'],
  rest: Partial<CommittedPoll> = {}
): CommittedPoll => ({
  reader: 'r',
  partition: 0,
  from,
  next,
  records,
  highWatermark: 100,
  lastStableOffset: 100,
  readMs: 1000,
  ...rest
})

const acd = [at(0, 'a'), at(4, 'c'), at(5, 'd')]
const b = [at(0, 'b')]

/** The final committed records of partitions 0 and 1. */
const ending = (zero: CommittedPoll['records'], one: CommittedPoll['records'], reader = 'final') => [
  read([0, 7], zero, { reader }),
  read([0, 4], one, { reader, partition: 1 })
]

const good = (parts: Partial<History> = {}): Partial<History> => ({
  transactions: [first(), aborted(), last()],
  committedFinals: ending(acd, b),
  ...parts
})

/** A history in which the outcome of transaction 0 is unknown. */
const unknown = (zero: CommittedPoll['records'], one: CommittedPoll['records']): Partial<History> => ({
  transactions: [first({ outcome: 'unknown' })],
  committedFinals: ending(zero, one)
})

export const goodTransactions: readonly (readonly [string, Partial<History>])[] = [
  ['committed transactions are read, aborted ones are not', good({ committedPolls: [read([0, 7], acd)] })],
  [
    'a reader continues past transaction markers',
    good({ committedPolls: [read([0, 2], acd.slice(0, 1)), read([2, 7], acd.slice(1))] })
  ],
  ['a reader starts in the middle of a batch', good({ committedPolls: [read([5, 7], acd.slice(2))] })],
  ['a commit has an unknown outcome, and its records are present', unknown([at(0, 'a')], b)],
  ['a commit has an unknown outcome, and its records are absent', unknown([], [])]
]

/**
 * Each entry has a history that contains exactly one fault, along with the anomaly that the checker must report for
 * that history.
 */
export const badTransactions: readonly (readonly [AnomalyKind, string, Partial<History>])[] = [
  [
    'aborted-read',
    'an aborted record is visible at the end',
    good({ committedFinals: ending([at(0, 'a'), at(2, 'x0'), at(4, 'c'), at(5, 'd')], [...b, at(2, 'x1')]) })
  ],
  [
    'aborted-read',
    'an aborted record is seen by only one reader',
    good({ committedPolls: [read([0, 4], [at(0, 'a'), at(2, 'x0')])] })
  ],
  ['lost-commit', 'a committed record is missing at the end', good({ committedFinals: ending(acd.slice(0, 1), b) })],
  [
    'lost-commit',
    'a committed record is read and then disappears',
    good({ committedPolls: [read([0, 7], acd)], committedFinals: ending(acd.slice(0, 1), b) })
  ],
  ['torn-transaction', 'a transaction is committed in only one of its partitions', unknown([at(0, 'a')], [])],
  ['torn-transaction', 'only half of a committed transaction is visible', good({ committedFinals: ending(acd, []) })],
  [
    'torn-transaction',
    'half of an aborted transaction is visible',
    good({ committedFinals: ending([at(0, 'a'), at(2, 'x0'), at(4, 'c'), at(5, 'd')], b) })
  ],
  [
    'duplicate',
    'a committed batch is stored twice',
    good({ committedFinals: ending([...acd, at(7, 'c'), at(8, 'd')], b) })
  ],
  [
    'duplicate',
    'a reader gets a committed batch again at a different offset',
    good({ committedPolls: [read([0, 9], [...acd, at(7, 'c'), at(8, 'd')])] })
  ],
  [
    'nonmonotonic-send',
    'two transactions with the same id are stored out of order',
    {
      transactions: [
        transaction(0, [send(0, ['a'], { producer: 't' })], { outcome: 'unknown' }),
        transaction(1, [send(1, ['b'], { producer: 't' })], { outcome: 'unknown' })
      ],
      committedFinals: [read([0, 4], [at(0, 'b'), at(2, 'a')], { reader: 'final' })]
    }
  ],
  ['torn-batch', 'only half of a transactional batch is stored', good({ committedFinals: ending(acd.slice(0, 2), b) })],
  [
    'ack-offset-mismatch',
    'a committed record is not at its acknowledged offset',
    good({ committedFinals: ending([at(0, 'a'), at(5, 'c'), at(6, 'd')], b) })
  ],
  ['phantom', 'a committed value was never sent', good({ committedFinals: ending([...acd, at(7, 'y')], b) })],
  [
    'inconsistent-offsets',
    'a committed record is at the acknowledged offset of an aborted record',
    {
      transactions: [aborted(), transaction(0, [send(0, ['a'], { producer: 't' })])],
      committedFinals: [read([0, 4], [at(2, 'a')], { reader: 'final' })]
    }
  ],
  [
    'vanished',
    'a committed record is read but missing at the end',
    { ...unknown([], []), committedPolls: [read([0, 2], [at(0, 'a')])] }
  ],
  [
    'replica-lacks',
    "one replica's markers show a committed transaction as aborted",
    good({ committedFinals: [...ending(acd, b), ...ending(acd.slice(0, 1), b, 'the disk of broker 2')] })
  ],
  [
    'dirty-read',
    'a record is read before its commit is requested',
    good({ committedPolls: [read([0, 2], [at(0, 'a')], { readMs: 6 })] })
  ],
  [
    'uncommitted-read',
    'a record is read at the last stable offset',
    good({ committedPolls: [read([0, 7], acd, { lastStableOffset: 5 })] })
  ],
  [
    'uncommitted-read',
    'the last stable offset is beyond the high watermark',
    good({ committedPolls: [read([0, 7], acd, { highWatermark: 9, lastStableOffset: 10 })] })
  ],
  [
    'poll-skip',
    'a committed record is skipped as if it were aborted',
    good({ committedPolls: [read([0, 7], acd.slice(0, 1))] })
  ],
  [
    'poll-skip',
    'a read_committed reader skips ahead between polls',
    good({ committedPolls: [read([0, 2], acd.slice(0, 1)), read([4, 7], acd.slice(1))] })
  ],
  [
    'nonmonotonic-poll',
    'a read_committed reader moves backward',
    good({ committedPolls: [read([0, 7], acd), read([4, 7], acd.slice(1))] })
  ],
  [
    'nonmonotonic-poll',
    'a read_committed reader moves backward within a response',
    good({ committedPolls: [read([0, 7], [at(0, 'a'), at(5, 'd'), at(4, 'c')])] })
  ]
]
