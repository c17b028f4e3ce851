import { describe, expect, test } from '@jest/globals'
import { Offset, PartitionIndex, ProducerEpoch, ProducerId, TopicId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { TransactionWrite } from '../../src/ports.ts'
import { verifyTargets } from '../../src/transactions/verification.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

const topicId = TopicId('AAAAAAAAAAAAAAAAAAAAAQ')
const writer = { transactionalId: 'tx', producerId: ProducerId(7), producerEpoch: ProducerEpoch(1), adds: true }
const target = (partition: number) => ({ topicId, topic: 'flights', partition: PartitionIndex(partition) })

/**
 * A fixture with a scripted coordinator and some partitions. The test opens and ends transactions in the partitions.
 */
class Verifying {
  readonly time = new ManualTime()
  readonly asked: TransactionWrite[] = []
  readonly open = new Set<number>()
  readonly guards = new Map<number, number>()
  /**
   * The error codes that the coordinator returns, one per query. Each code applies to all partitions. The last code is
   * repeated for all later queries.
   */
  answers: number[] = [ErrorCode.NONE]
  /** Runs while a query to the coordinator is in flight. */
  meanwhile = (): void => {}

  verify(partitions: readonly number[], adds = true) {
    return verifyTargets(
      {
        replicas: {
          transactionOf: (_topicId, partition) => ({
            errorCode: partition === 9 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE,
            open: this.open.has(partition),
            guard: Offset(this.guards.get(partition) ?? -1)
          }),
          postpone: () => {}
        },
        verifier: {
          verify: async (write) => {
            this.asked.push(write)
            this.meanwhile()
            const code = this.answers.length > 1 ? this.answers.shift()! : this.answers[0]!
            return write.partitions.map(() => code)
          }
        },
        clock: this.time,
        scheduler: this.time,
        settings: {
          'add.partitions.to.txn.retry.backoff.ms': 20,
          'add.partitions.to.txn.retry.backoff.max.ms': 100
        }
      },
      { ...writer, adds },
      partitions.map(target)
    )
  }
}

/** Runs pending promises and advances the clock until the verification results are available. */
async function settled<Result>(verifying: Verifying, result: Result | Promise<Result>): Promise<Result> {
  const progress = { done: false }
  const watched = Promise.resolve(result).finally(() => (progress.done = true))
  for (let turn = 0; turn < 200 && !progress.done; turn++) {
    await new Promise((resolve) => void setImmediate(resolve))
    verifying.time.advance(10)
  }
  return watched
}

describe('the transaction coordinator', () => {
  test('simulator seed 1396: a partition led by another broker is rejected while other partitions are being verified', async () => {
    const verifying = new Verifying()
    expect(await settled(verifying, verifying.verify([0, 9]))).toEqual([
      { errorCode: 0, guard: -1 },
      { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, guard: undefined }
    ])
  })

  test('is not queried if the transaction is already open in the partition, or if another broker leads the partition', () => {
    const verifying = new Verifying()
    verifying.open.add(0)
    expect(verifying.verify([0, 9])).toEqual([
      { errorCode: 0, guard: undefined },
      { errorCode: 0, guard: undefined }
    ])
    expect(verifying.asked).toEqual([])
  })

  test('is queried once for all partitions that need verification', async () => {
    const verifying = new Verifying()
    verifying.open.add(1)
    verifying.guards.set(2, 17)
    expect(await settled(verifying, verifying.verify([0, 1, 2]))).toEqual([
      { errorCode: 0, guard: -1 },
      { errorCode: 0, guard: undefined },
      { errorCode: 0, guard: 17 }
    ])
    expect(verifying.asked.map(({ partitions }) => partitions.map(({ partition }) => partition))).toEqual([[0, 2]])
  })

  test('is queried again if the previous transaction ended during the query', async () => {
    const verifying = new Verifying()
    verifying.meanwhile = () => {
      if (verifying.asked.length === 1) verifying.guards.set(0, 30)
    }
    expect(await settled(verifying, verifying.verify([0]))).toEqual([{ errorCode: 0, guard: 30 }])
    expect(verifying.asked).toHaveLength(2)
  })

  test('is queried again for a short time while the previous transaction is completing', async () => {
    const verifying = new Verifying()
    verifying.answers = [ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.NONE]
    verifying.meanwhile = () => {
      if (verifying.asked.length === 2) verifying.guards.set(0, 30)
    }
    expect(await settled(verifying, verifying.verify([0]))).toEqual([{ errorCode: 0, guard: 30 }])
    expect(verifying.asked).toHaveLength(3)
  })

  test('add.partitions.to.txn.retry.backoff.ms, add.partitions.to.txn.retry.backoff.max.ms: the client gets the error only after the retries reach the time limit', async () => {
    const verifying = new Verifying()
    verifying.answers = [ErrorCode.CONCURRENT_TRANSACTIONS]
    const [verdict] = await settled(verifying, verifying.verify([0]))
    expect(verdict?.errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    // One query every 20 ms, for 100 ms.
    expect(verifying.asked.length).toBeGreaterThan(3)
    expect(verifying.asked.length).toBeLessThan(10)
  })

  test('is not queried again for clients that retry on their own', async () => {
    const verifying = new Verifying()
    verifying.answers = [ErrorCode.NOT_ENOUGH_REPLICAS]
    const [verdict] = await settled(verifying, verifying.verify([0], false))
    expect(verdict?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
    expect(verifying.asked).toHaveLength(1)
  })

  test('is queried a bounded number of times', async () => {
    const verifying = new Verifying()
    verifying.meanwhile = () => void verifying.guards.set(0, verifying.asked.length)
    const [verdict] = await settled(verifying, verifying.verify([0]))
    expect(verdict?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
    expect(verifying.asked.length).toBeLessThanOrEqual(20)
  })
})
