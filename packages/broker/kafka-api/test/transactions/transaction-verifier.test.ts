import { expect, test } from '@jest/globals'
import { PartitionIndex, ProducerEpoch, ProducerId, silentLogger, TimeSlicedQueue } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnTransaction
} from '@gregor/protocol/messages/add-partitions-to-txn'
import type { BrokerPort, TransactionWrite } from '../../src/ports.ts'
import { BATCH_MAX, createTransactionVerifier, IN_FLIGHT_MAX } from '../../src/transactions/transaction-verifier.ts'
import { FakeCluster } from '../support/fake-cluster.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

/** Fake coordinators that respond in the next event-loop iteration. Queries about partition 9 get an error. */
class Coordinators {
  readonly asked: (readonly AddPartitionsToTxnTransaction[])[] = []
  inFlight = 0
  inFlightMax = 0

  readonly ask = (async (_broker, _api, { request }) => {
    const { transactions } = request as unknown as AddPartitionsToTxnRequest
    this.asked.push(transactions)
    this.inFlightMax = Math.max(this.inFlightMax, ++this.inFlight)
    await new Promise((resolve) => void setImmediate(resolve))
    this.inFlight--
    const resultsByTransaction = transactions.map(({ transactionalId, topics }) => ({
      transactionalId,
      topicResults: topics.map(({ name, partitions }) => ({
        name,
        resultsByPartition: partitions.map((partitionIndex) => ({
          partitionIndex,
          partitionErrorCode: partitionIndex === 9 ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.NONE
        }))
      }))
    }))
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, resultsByTransaction } as never
  }) as BrokerPort['ask']
}

function verifying(): { readonly coordinators: Coordinators; readonly verify: (id: string, at?: number) => unknown } {
  const metadata = new FakeCluster()
  metadata.addTopic({ name: '__transaction_state', leaders: [1] })
  const coordinators = new Coordinators()
  const time = new ManualTime()
  const ports = { metadata, brokers: coordinators, clock: time, scheduler: time, logger: silentLogger, timeoutMs: 1000 }
  const verifier = createTransactionVerifier({ ...ports, topicCreator: { create: async () => new Map() } })
  const write = (transactionalId: string, partition: number): TransactionWrite => ({
    transactionalId,
    producerId: ProducerId(7),
    producerEpoch: ProducerEpoch(0),
    adds: true,
    partitions: [{ topic: 'flights', partition: PartitionIndex(partition) }]
  })
  return { coordinators, verify: (id, at = 0) => verifier.verify(write(id, at)) }
}

/** Measures how many items a time slice processes if they take no time. */
function measureItemsPerSlice(): number {
  const time = new ManualTime()
  let count = 0
  const queue = new TimeSlicedQueue<number>({ clock: time, scheduler: time }, () => count++)
  for (let item = 0; item < 10_000 && queue.idle; item++) queue.add(item)
  return count
}

test('many concurrent transactional ids need only a few requests to their coordinator', async () => {
  const { coordinators, verify } = verifying()
  const requestSizes = Array.from({ length: IN_FLIGHT_MAX + 1 }, () => BATCH_MAX)
  const ids = Array.from({ length: requestSizes.length * BATCH_MAX }, (_, index) => `tx-${index}`)
  expect(await Promise.all(ids.map((id) => verify(id)))).toEqual(ids.map(() => [0]))
  expect(coordinators.asked.map(({ length }) => length)).toEqual(requestSizes)
  expect(coordinators.inFlightMax).toBeLessThanOrEqual(IN_FLIGHT_MAX)
})

test('producers that were verified together are resumed over several event-loop iterations', async () => {
  const { verify } = verifying()
  const perSlice = measureItemsPerSlice()
  const wentOn: number[] = []
  const all = Array.from({ length: 6 * perSlice }, async (_, index) => {
    await verify(`tx-${index}`)
    wentOn.push(index)
  })
  const perTurn: number[] = []
  for (let before = 0; before < all.length; before = wentOn.length) {
    await new Promise(setImmediate)
    perTurn.push(wentOn.length - before)
  }
  await Promise.all(all)
  expect(Math.max(...perTurn)).toBeLessThanOrEqual(2 * perSlice)
})

test('each query gets its own result, even if two queries have the same transactional id', async () => {
  const { coordinators, verify } = verifying()
  const responses = await Promise.all([verify('a', 0), verify('a', 9), verify('b', 9), verify('c', 0)])
  expect(responses).toEqual([[0], [ErrorCode.TRANSACTION_ABORTABLE], [ErrorCode.TRANSACTION_ABORTABLE], [0]])
  expect(coordinators.asked.map((each) => each.map(({ transactionalId }) => transactionalId))).toEqual([
    ['a', 'b', 'c'],
    ['a']
  ])
})
