import type { TransactionState } from '@gregor/protocol/messages/describe-transactions'
import { expect, test } from '@jest/globals'
import { matchWrites, type OpenWrite } from '../../src/transactions/match.ts'

const producer = { producerId: 7, producerEpoch: 1 }
const coordinated: TransactionState = {
  ...producer,
  errorCode: 0,
  transactionalId: 'pay',
  transactionState: 'Ongoing',
  transactionStartTimeMs: 0,
  transactionTimeoutMs: 3_600_000,
  topics: [{ topic: 'orders', partitions: [0] }]
}
const write: OpenWrite = {
  ...producer,
  topic: 'orders',
  partition: 0,
  currentTxnStartOffset: 812,
  endOffset: 900,
  lastSequence: 0,
  lastTimestamp: 0,
  coordinatorEpoch: 0
}

test('an open transaction blocks consumers at its first record', () => {
  expect(matchWrites([coordinated], [write], 1000)).toMatchObject({
    transactions: [{ id: 'pay', ageMs: 1000, hanging: false, holds: [{ offset: 812, waiting: 88 }] }],
    unclaimed: []
  })
})

test('a transaction is reported as hanging after 15 minutes if it blocks a partition', () => {
  const hangs = (writes: OpenWrite[], nowMs: number) =>
    matchWrites([coordinated], writes, nowMs).transactions[0]!.hanging
  expect([hangs([write], 899_999), hangs([write], 900_000), hangs([], 900_000)]).toEqual([false, true, false])
})

test("a write is unclaimed if no transaction matches both the write's producer and its partition", () => {
  const strays = [
    { ...write, producerId: 8 },
    { ...write, partition: 1 }
  ]
  expect(matchWrites([coordinated], [write, ...strays], 0).unclaimed).toEqual(strays)
})
