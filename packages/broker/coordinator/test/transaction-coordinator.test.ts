import { describe, expect, test } from '@jest/globals'
import { noMetrics, pause, silentLogger } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { WriteTxnMarkersRequestInput } from '@gregor/protocol/messages/write-txn-markers'
import { TransactionCoordinator } from '../src/transaction-coordinator.ts'
import { TransactionVersion } from '../src/transaction/metadata.ts'
import { SteppedTime } from './support/stepped-time.ts'
import { MemoryLog } from './support/memory-log.ts'

const PARTITIONS = 3
const yieldToEventLoop = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve))

/** A broker's transaction coordinator, backed by an in-memory log. Broker 1 leads every partition. */
class Coordination {
  readonly time = new SteppedTime()
  readonly log: MemoryLog
  readonly markers: WriteTxnMarkersRequestInput[] = []
  readonly coordinator: TransactionCoordinator
  partitionCount = PARTITIONS
  reachesController = true
  markerWriteMs = 0
  private nextProducerId = 100

  constructor(log = new MemoryLog()) {
    this.log = log
    this.coordinator = new TransactionCoordinator({
      settings: defaultBrokerConfig,
      log,
      placement: () => 'kafka',
      partitionCount: () => this.partitionCount,
      takeProducerId: async () => {
        if (!this.reachesController) throw new Error('no controller')
        return this.nextProducerId++
      },
      markers: {
        leaderOf: () => 1,
        send: async (_broker, request) => {
          this.markers.push(request)
          if (this.markerWriteMs > 0) await pause(this.time, this.markerWriteMs)
          return {
            markers: request.markers.map(({ producerId, topics }) => ({
              producerId,
              topics: topics.map(({ name, partitionIndexes }) => ({
                name,
                partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: 0 }))
              }))
            }))
          }
        }
      },
      clock: this.time,
      scheduler: this.time,
      logger: silentLogger,
      metrics: noMetrics
    })
  }

  async lead(epoch = 1): Promise<void> {
    for (let partition = 0; partition < PARTITIONS; partition++) this.coordinator.onLeadership(partition, true, epoch)
    await yieldToEventLoop()
  }

  resign(epoch: number): void {
    for (let partition = 0; partition < PARTITIONS; partition++) this.coordinator.onLeadership(partition, false, epoch)
  }

  /** Runs all tasks that are due and commits all appends. */
  async settle(): Promise<void> {
    for (let turn = 0; turn < 10; turn++) {
      this.time.advance(0)
      while (this.log.pending.length > 0) {
        this.log.commit()
        this.time.advance(0)
      }
      await yieldToEventLoop()
    }
  }

  async answer<Response>(promise: Promise<Response>): Promise<Response> {
    await this.settle()
    return promise
  }

  init(
    request: { readonly transactionalId?: string; readonly timeoutMs?: number; readonly producerEpoch?: number } = {}
  ) {
    const defaults = { transactionalId: 't', timeoutMs: 60_000, producerId: -1, producerEpoch: -1 }
    return this.answer(this.coordinator.initProducer({ ...defaults, ...request }))
  }
}

const topics = [{ topic: 'a', partitions: [0, 1] }]
const clientVersion = TransactionVersion.v2

describe('a transaction coordinator', () => {
  test('handles a whole transaction, from initializing the producer to writing the markers', async () => {
    const broker = new Coordination()
    await broker.lead()
    const { producerId, producerEpoch } = await broker.init()
    const claim = { transactionalId: 't', producerId, producerEpoch }
    expect(await broker.answer(broker.coordinator.addPartitions({ ...claim, topics, clientVersion }))).toBe(0)
    const codeOf = await broker.answer(broker.coordinator.verifyPartitions(claim))
    expect([codeOf('a', 1), codeOf('a', 2)]).toEqual([0, ErrorCode.TRANSACTION_ABORTABLE])
    const ended = await broker.answer(broker.coordinator.endTransaction({ ...claim, commit: true, clientVersion }))
    expect(ended).toEqual({ errorCode: 0, producerId, producerEpoch: 1 })
    expect(broker.markers).toMatchObject([{ markers: [{ producerId, producerEpoch: 1, coordinatorEpoch: 1 }] }])
    const described = await broker.coordinator.describeTransactions({ transactionalIds: ['t', ''] })
    expect(described.transactionStates).toMatchObject([
      { transactionState: 'CompleteCommit' },
      { errorCode: ErrorCode.INVALID_REQUEST }
    ])
    const list = (transactionalIdPattern: string | null) =>
      broker.coordinator.listTransactions({
        stateFilters: ['CompleteCommit', 'Sleeping'],
        producerIdFilters: [],
        durationFilter: -1,
        transactionalIdPattern
      })
    const listed = await list(null)
    expect((await list('t|u')).transactionStates).toEqual(listed.transactionStates)
    expect((await list('u.*')).transactionStates).toEqual([])
    expect((await list('(')).errorCode).toBe(ErrorCode.INVALID_REGULAR_EXPRESSION)
    expect(listed).toMatchObject({
      errorCode: 0,
      unknownStateFilters: ['Sleeping'],
      transactionStates: [{ transactionalId: 't', transactionState: 'CompleteCommit' }]
    })
  })

  test('completes a prepared transaction after a failover to another broker', async () => {
    const first = new Coordination()
    await first.lead()
    const { producerId, producerEpoch } = await first.init()
    const claim = { transactionalId: 't', producerId, producerEpoch }
    await first.answer(first.coordinator.addPartitions({ ...claim, topics, clientVersion }))
    const ended = first.coordinator.endTransaction({ ...claim, commit: true, clientVersion })
    first.time.advance(0)
    first.log.commit()
    first.coordinator.close()
    expect(await ended).toMatchObject({ errorCode: 0 })
    const second = new Coordination(first.log)
    await second.lead(2)
    await second.settle()
    expect(second.markers).toMatchObject([{ markers: [{ transactionResult: true, coordinatorEpoch: 2 }] }])
    const { transactionStates } = await second.coordinator.describeTransactions({ transactionalIds: ['t'] })
    expect(transactionStates[0]?.transactionState).toBe('CompleteCommit')
  })

  test('rejects invalid requests', async () => {
    const broker = new Coordination()
    await broker.lead()
    expect(await broker.init({ transactionalId: '', timeoutMs: 0 })).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST
    })
    expect(await broker.init({ transactionalId: 'x'.repeat(40_000) })).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST
    })
    expect(await broker.init({ producerEpoch: 3 })).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST })
    for (const timeoutMs of [0, -1, 900_001]) {
      expect(await broker.init({ timeoutMs })).toMatchObject({ errorCode: ErrorCode.INVALID_TRANSACTION_TIMEOUT })
    }
  })

  test('returns a retriable error for an unknown producer if an append has just failed with a storage error', async () => {
    const broker = new Coordination()
    await broker.lead()
    const claim = { transactionalId: 't', producerId: 7, producerEpoch: 0 }
    const errors = async () => [
      await broker.answer(broker.coordinator.addPartitions({ ...claim, topics, clientVersion })),
      (await broker.answer(broker.coordinator.verifyPartitions(claim)))('a', 0),
      (await broker.answer(broker.coordinator.endTransaction({ ...claim, commit: true, clientVersion }))).errorCode
    ]
    const init = broker.coordinator.initProducer({ ...claim, timeoutMs: 60_000, producerId: -1, producerEpoch: -1 })
    await yieldToEventLoop()
    broker.time.advance(0)
    broker.log.refuse(ErrorCode.KAFKA_STORAGE_ERROR)
    await broker.answer(init)
    broker.time.advance(1000)
    await broker.settle()
    expect(await errors()).toEqual(Array(3).fill(ErrorCode.NOT_COORDINATOR))
    broker.time.advance(30_000)
    expect(await errors()).toEqual(Array(3).fill(ErrorCode.INVALID_PRODUCER_ID_MAPPING))
  })

  test('returns the appropriate error when it cannot serve requests', async () => {
    const broker = new Coordination()
    expect(await broker.init()).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR })
    broker.partitionCount = 0
    expect(await broker.init()).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE })
    broker.partitionCount = PARTITIONS
    broker.log.holdScans()
    await broker.lead()
    expect(await broker.init()).toMatchObject({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS })
    broker.log.releaseScans()
    await yieldToEventLoop()
    broker.reachesController = false
    expect(await broker.init()).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE })
    broker.reachesController = true
    expect(await broker.init()).toMatchObject({ errorCode: ErrorCode.NONE })
    broker.resign(2)
    expect(await broker.init()).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR })
    broker.coordinator.close()
    expect(await broker.init()).toMatchObject({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE })
  })
})

describe('while the markers of the previous transaction are being written', () => {
  async function committed(markerWriteMs: number) {
    const broker = new Coordination()
    broker.markerWriteMs = markerWriteMs
    await broker.lead()
    const { producerId, producerEpoch } = await broker.init()
    const claim = { transactionalId: 't', producerId, producerEpoch, clientVersion }
    await broker.answer(broker.coordinator.addPartitions({ ...claim, topics }))
    const ended = await broker.answer(broker.coordinator.endTransaction({ ...claim, commit: true }))
    return { broker, next: { ...claim, producerEpoch: ended.producerEpoch, topics } }
  }

  test('the next transaction waits for them and then starts', async () => {
    const { broker, next } = await committed(5)
    const added = broker.coordinator.addPartitions(next)
    await broker.settle()
    broker.time.advance(5)
    expect(await broker.answer(added)).toBe(ErrorCode.NONE)
  })

  test('a request that must not wait fails immediately', async () => {
    const { broker, next } = await committed(5)
    expect(await broker.coordinator.addPartitions(next, { mayWait: false })).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
  })

  test('EndTxn does not wait, because a delayed duplicate could then end the next transaction', async () => {
    const { broker, next } = await committed(5)
    const { errorCode } = await broker.coordinator.endTransaction({ ...next, commit: true })
    expect(errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
  })

  test('a request waits for at most 50 ms, and its retries do not wait again', async () => {
    const { broker, next } = await committed(10_000)
    const added = broker.coordinator.addPartitions(next)
    broker.time.advance(50)
    expect(await broker.answer(added)).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    expect(await broker.answer(broker.coordinator.addPartitions(next))).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
  })

  test('a waiting request fails if the coordinator resigns', async () => {
    const { broker, next } = await committed(10_000)
    const added = broker.coordinator.addPartitions(next)
    broker.resign(2)
    broker.time.advance(50)
    expect(await broker.answer(added)).toBe(ErrorCode.NOT_COORDINATOR)
  })

  test('a waiting request fails immediately if the coordinator closes', async () => {
    const { broker, next } = await committed(10_000)
    const added = broker.coordinator.addPartitions(next)
    broker.coordinator.close()
    expect(await added).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  })
})

describe('a hold of commits', () => {
  async function withOpenTransaction() {
    const broker = new Coordination()
    await broker.lead()
    const { producerId, producerEpoch } = await broker.init()
    const claim = { transactionalId: 't', producerId, producerEpoch, clientVersion: TransactionVersion.v2 }
    await broker.answer(broker.coordinator.addPartitions({ ...claim, topics: [{ topic: 'a', partitions: [0] }] }))
    return { broker, end: (commit = true) => broker.coordinator.endTransaction({ ...claim, commit }) }
  }

  test('begins only when the earlier commits have their markers', async () => {
    const { broker, end } = await withOpenTransaction()
    broker.markerWriteMs = 20
    void end()
    let hold: number | undefined
    void broker.coordinator.holdCommits().then((id) => (hold = id))
    await broker.settle()
    expect([broker.markers.length, hold]).toEqual([1, undefined])
    broker.time.advance(20)
    await broker.settle()
    expect(broker.coordinator.releaseCommits(hold!)).toBe(true)
  })

  test.each([
    ['is released', 199, true],
    ['expires', 200, false]
  ])('delays a commit until it %s', async (_, delayMs, isValid) => {
    const { broker, end } = await withOpenTransaction()
    const hold = await broker.coordinator.holdCommits()
    const ending = end()
    await broker.settle()
    expect(broker.markers).toEqual([])
    broker.time.advance(delayMs)
    await broker.settle()
    expect(broker.markers).toHaveLength(isValid ? 0 : 1)
    expect(broker.coordinator.releaseCommits(hold!)).toBe(isValid)
    expect(await broker.answer(ending)).toMatchObject({ errorCode: ErrorCode.NONE })
  })

  test('does not delay an abort, and is void once a partition has moved', async () => {
    const { broker, end } = await withOpenTransaction()
    const hold = await broker.coordinator.holdCommits()
    expect(await broker.answer(end(false))).toMatchObject({ errorCode: ErrorCode.NONE })
    await broker.lead(2)
    expect(broker.coordinator.releaseCommits(hold!)).toBe(false)
  })

  test('takes about a tenth of the time, however often it is requested', async () => {
    const { broker } = await withOpenTransaction()
    let heldMs = 0
    for (let step = 0; step < 500; step++) {
      if ((await broker.coordinator.holdCommits()) !== undefined) heldMs += 200
      broker.time.advance(200)
    }
    expect(heldMs).toBeGreaterThan(9000)
    expect(heldMs).toBeLessThan(11_000)
  })
})
