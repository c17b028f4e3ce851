import {
  buildEndTransactionBatch,
  buildRecordBatch,
  ControlRecordType,
  setBaseOffset,
  setLeaderEpoch
} from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { CommittedView } from '../../src/workloads/transactions/committed-reader.ts'
import {
  checkCopy,
  checkLog,
  checkTransactions,
  checkView,
  type LogVerdict
} from '../../src/workloads/transactions/final-checks.ts'
import type { Transaction } from '../../src/workloads/transactions/transaction.ts'
import { TransactionHistory } from '../../src/workloads/transactions/transaction-history.ts'
import type { ServedItem, TransactionLog } from '../../src/workloads/transactions/transaction-log.ts'
import { breaks } from './batches.ts'

const topics = [{ name: 'orders', partitions: 2, replicationFactor: 3, minInsyncReplicas: 2 }]
const PRODUCER_ID = 7

/** A handwritten scenario: the contents of two partitions, and the responses that their producers received. */
class Scenario {
  readonly history = new TransactionHistory({ topics })
  readonly #items = new Map<TransactionLog, ServedItem[]>()
  readonly #sequences = new Map<string, number>()

  log(index: number): TransactionLog {
    return this.history.logs[index]!
  }

  begin(epoch = 0): Transaction {
    const identity = { producerId: PRODUCER_ID, producerEpoch: epoch }
    return this.history.begin({ transactionalId: 't', process: 't-0', identity })
  }

  writes(
    transaction: Transaction,
    options: {
      readonly to?: number
      readonly sequence?: number
      readonly isStored?: boolean
      readonly acks?: boolean
    } = {}
  ): this {
    const { to = 0, isStored = true, acks = true } = options
    const log = this.log(to)
    const key = `${to} ${transaction.identity.producerEpoch}`
    const { sequence = this.#sequences.get(key) ?? 0 } = options
    this.#sequences.set(key, sequence + 1)
    const number = log.sends.length
    const records = [{ key: null, value: Buffer.from(`${number}`), timestamp: 1 }]
    const bytes = buildRecordBatch({ records, ...transaction.identity, baseSequence: sequence, transactional: true })
    const send = log.begin({ producer: 't', number, kind: 'idempotent', bytes, recordCount: 1 })
    this.history.added(transaction, log, send)
    if (acks) send.ackedAt = this.#end(log)
    if (isStored) this.#store(log, bytes)
    return this
  }

  ends(result: 'commit' | 'abort', options: { readonly in?: number; readonly epoch?: number } = {}): this {
    const { in: index = 0, epoch = 0 } = options
    const type = result === 'commit' ? ControlRecordType.COMMIT : ControlRecordType.ABORT
    const marker = { type, producerId: PRODUCER_ID, producerEpoch: epoch, coordinatorEpoch: 1, timestamp: 1 }
    this.#store(this.log(index), buildEndTransactionBatch(marker))
    return this
  }

  verdict(index = 0): LogVerdict {
    const log = this.log(index)
    return checkLog(this.history, log, this.#items.get(log) ?? [])
  }

  judge(): ReadonlySet<Transaction> {
    const verdicts = new Map([0, 1].map((index) => [this.log(index), this.verdict(index)]))
    return checkTransactions(this.history, verdicts)
  }

  #end(log: TransactionLog): number {
    const last = this.#items.get(log)?.at(-1)
    return last === undefined ? 0 : last.header.lastOffset + 1
  }

  #store(log: TransactionLog, bytes: Buffer): void {
    const from = this.#end(log)
    const stored = Buffer.from(bytes)
    setBaseOffset(stored, 0, from)
    setLeaderEpoch(stored, 0, 0)
    const items = log.take(stored, { from, limit: Number.MAX_SAFE_INTEGER, limitName: 'high watermark' })
    this.#items.set(log, [...(this.#items.get(log) ?? []), ...items])
  }
}

function committed(transaction: Transaction): Transaction {
  transaction.outcome = 'committed'
  return transaction
}

describe('the single-partition check', () => {
  test('accepts consecutive transactions, with or without epoch bumps', () => {
    const scenario = new Scenario()
    scenario.writes(scenario.begin()).ends('commit').writes(scenario.begin()).ends('abort')
    scenario.writes(scenario.begin(1)).ends('commit', { epoch: 2 }).ends('commit', { epoch: 2 })
    expect([...scenario.verdict().committed]).toEqual([0, 4])
  })

  test('rejects a missing sequence number (T1)', () => {
    const scenario = new Scenario()
    const transaction = scenario.begin()
    scenario.writes(transaction).writes(transaction, { sequence: 2 }).ends('commit')
    expect(() => scenario.verdict()).toThrow(expect.objectContaining(breaks('T1')))
  })

  test('rejects an older epoch after a newer one (T2)', () => {
    const scenario = new Scenario()
    scenario.writes(scenario.begin(3)).ends('commit', { epoch: 4 }).writes(scenario.begin(3))
    expect(() => scenario.verdict()).toThrow(expect.objectContaining(breaks('T2')))
  })

  test('rejects a batch that follows the end of its transaction (T5)', () => {
    const scenario = new Scenario()
    const transaction = scenario.begin()
    scenario.writes(transaction).ends('commit').writes(transaction).ends('abort')
    expect(() => scenario.verdict()).toThrow(expect.objectContaining(breaks('T5')))
  })

  test('rejects a batch that lands inside another transaction (T5)', () => {
    const scenario = new Scenario()
    scenario.writes(scenario.begin()).writes(scenario.begin()).ends('commit')
    expect(() => scenario.verdict()).toThrow(expect.objectContaining(breaks('T5')))
  })

  test('rejects a transaction that never ends (T7)', () => {
    const scenario = new Scenario()
    scenario.writes(scenario.begin())
    expect(() => scenario.verdict()).toThrow(expect.objectContaining(breaks('T7')))
  })

  test('rejects a read_committed fetch that returns undecided records (T3)', () => {
    const scenario = new Scenario()
    const transaction = scenario.begin()
    scenario.writes(transaction, { isStored: false })
    const [send] = scenario.log(0).sends
    const take = () => scenario.log(0).take(send!.bytes, { from: 0, limit: 0, limitName: 'last stable offset' })
    expect(take).toThrow(expect.objectContaining(breaks('T3')))
  })
})

describe('the multi-partition check', () => {
  test('accepts a transaction if every partition shows the outcome that was reported to the producer', () => {
    const scenario = new Scenario()
    const first = committed(scenario.begin())
    scenario.writes(first).writes(first, { to: 1 }).ends('commit').ends('commit', { in: 1 })
    scenario.writes(scenario.begin(1)).ends('abort', { epoch: 2 })
    expect([...scenario.judge()]).toEqual([first])
  })

  test('rejects a transaction that is committed in one partition and aborted in another (T4)', () => {
    const scenario = new Scenario()
    const transaction = committed(scenario.begin())
    scenario.writes(transaction).writes(transaction, { to: 1 }).ends('commit').ends('abort', { in: 1 })
    expect(() => scenario.judge()).toThrow(expect.objectContaining(breaks('T4')))
  })

  test('rejects an acknowledged commit that ends up aborted (T4)', () => {
    const scenario = new Scenario()
    scenario.writes(committed(scenario.begin())).ends('abort')
    expect(() => scenario.judge()).toThrow(expect.objectContaining(breaks('T4')))
  })

  test('rejects a commit that was never requested (T4)', () => {
    const scenario = new Scenario()
    scenario.writes(scenario.begin()).ends('commit')
    expect(() => scenario.judge()).toThrow(expect.objectContaining(breaks('T4')))
  })

  test('rejects the loss of an acknowledged batch (P3)', () => {
    const scenario = new Scenario()
    const transaction = committed(scenario.begin())
    scenario.writes(transaction).writes(transaction, { to: 1, isStored: false }).ends('commit')
    expect(() => scenario.judge()).toThrow(expect.objectContaining(breaks('P3')))
  })

  test('rejects a successful request from a producer that was already fenced (T2)', () => {
    const scenario = new Scenario()
    const { history } = scenario
    const old = scenario.begin(3)
    const newest = { producerId: PRODUCER_ID, producerEpoch: 4 }
    history.initialized('t', newest, undefined)
    expect(() => history.accepted(old, 'a batch', undefined)).not.toThrow()
    expect(() => history.accepted(old, 'a batch', history.newest('t'))).toThrow(expect.objectContaining(breaks('T2')))
  })

  test('rejects an epoch that is assigned twice (T2)', () => {
    const { history } = new Scenario()
    const identity = { producerId: PRODUCER_ID, producerEpoch: 4 }
    history.initialized('t', identity, undefined)
    expect(() => history.initialized('t', identity, history.newest('t'))).toThrow(expect.objectContaining(breaks('T2')))
  })
})

describe('the read_committed check (T6)', () => {
  const scenario = new Scenario()
  scenario.writes(scenario.begin()).ends('commit').writes(scenario.begin()).ends('abort')
  const view = (taken: readonly number[], passedOver: readonly number[]): CommittedView =>
    Object.assign(new CommittedView(), { taken: new Set(taken), passedOver: new Set(passedOver) })

  test('accepts consumers that read committed batches and skip aborted ones', () => {
    expect(() => checkView(scenario.log(0), view([0], [2]), scenario.verdict())).not.toThrow()
  })

  test('rejects an aborted batch that was returned as committed', () => {
    expect(() => checkView(scenario.log(0), view([0, 2], []), scenario.verdict())).toThrow(
      expect.objectContaining(breaks('T6'))
    )
  })

  test('rejects a committed batch that was reported as aborted', () => {
    expect(() => checkView(scenario.log(0), view([], [0]), scenario.verdict())).toThrow(
      expect.objectContaining(breaks('T6'))
    )
  })
})

describe('the copy check (T8)', () => {
  /**
   * Creates one transaction per list. Each transaction copies the records at the listed offsets. The input has three
   * records.
   */
  const judge = (copies: readonly (readonly number[])[], committedOffset: number): void => {
    const scenario = new Scenario()
    const transaction = scenario.begin()
    scenario.writes(transaction).writes(transaction).writes(transaction).ends('commit')
    const input = scenario.log(0)
    const committedTransactions = new Set(
      copies.map((offsets) => {
        const copy = committed(scenario.begin())
        copy.copied.push({ partition: input.name, offsets })
        return copy
      })
    )
    checkCopy(input, { committedInput: scenario.verdict().committed, committedTransactions, committedOffset })
  }

  test('accepts exactly one copy of each record below the committed offset', () => {
    expect(() => judge([[0], [1]], 2)).not.toThrow()
    expect(() => judge([[0, 1, 2]], 4)).not.toThrow()
  })

  test.each([
    ['a duplicate record', [[0], [0, 1]], 2],
    ['a missing record', [[0]], 2],
    ['a record beyond the committed offset', [[0], [1]], 1]
  ])('rejects %s', (_what, copies, committedOffset) => {
    expect(() => judge(copies, committedOffset)).toThrow(expect.objectContaining(breaks('T8')))
  })
})
