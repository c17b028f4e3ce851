import { describe, expect, test } from '@jest/globals'
import { ProducerEpoch, ProducerId, TimestampMs } from '@gregor/base'
import { ControlRecordType, ErrorCode } from '@gregor/protocol'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../../src/producers/producer-snapshot.ts'
import { type EndMarker, type ProducedBatch, SEQUENCE_MODULUS } from '../../src/producers/producer-entry.ts'
import { ProducerStateManager } from '../../src/producers/producer-state-manager.ts'
import { at } from '../support/logs.ts'

const NONE_UNSTABLE = -1

function batch(
  sequence: number,
  options: { count?: number; epoch?: number; id?: number; transactional?: boolean } = {}
): ProducedBatch {
  return {
    producerId: ProducerId(options.id ?? 1),
    producerEpoch: ProducerEpoch(options.epoch ?? 0),
    baseSequence: sequence,
    lastOffsetDelta: (options.count ?? 1) - 1,
    maxTimestampMs: TimestampMs(1000),
    transactional: options.transactional ?? false
  }
}

/** Returns the result of checking a batch: 'append', 'repeat of <first offset>', or an error name. */
function verdict(states: ProducerStateManager, produced: ProducedBatch, transactionVersion?: number): string {
  const checked = states.check(produced, transactionVersion)
  if (!checked.ok) return Object.entries(ErrorCode).find(([, code]) => code === checked.error.code)![0]
  return checked.value === undefined ? 'append' : `repeat of ${checked.value.lastOffset - checked.value.offsetDelta}`
}

describe('a producer', () => {
  test('may start at any sequence number if the broker has no state for it, because its batches or the topic may have been deleted', () => {
    expect(verdict(new ProducerStateManager(), batch(17))).toBe('append')
  })

  test('must start at sequence 0 if the broker has no state for it and each transaction bumps the epoch', () => {
    const states = new ProducerStateManager()
    expect(verdict(states, batch(17, { transactional: true }), 2)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
    expect(verdict(states, batch(17, { transactional: true }), 1)).toBe('append')
    expect(verdict(states, batch(0, { transactional: true }), 2)).toBe('append')
  })

  test('cannot send a later batch until it has retried its rejected first batch (seed 1002)', () => {
    const states = new ProducerStateManager()
    states.postpone(batch(20, { count: 10 }))
    states.postpone(batch(10, { count: 10 }))
    states.postpone(batch(30, { count: 10 }))
    expect(verdict(states, batch(20, { count: 10 }))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
    expect(verdict(states, batch(20, { id: 2 }))).toBe('append')
    expect(verdict(states, batch(10, { count: 10 }))).toBe('append')
    states.append(batch(10, { count: 10 }), at(0))
    expect(verdict(states, batch(20, { count: 10 }))).toBe('append')
  })

  test('can retry a rejected batch for five minutes, no matter how often the expiration check runs', () => {
    const states = new ProducerStateManager()
    states.postpone(batch(0, { count: 10 }))
    for (const nowMs of [1_000, 2_000, 300_999]) states.expire(nowMs, 86_400_000)
    expect(verdict(states, batch(10))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
    states.expire(301_000, 86_400_000)
    expect(verdict(states, batch(10))).toBe('append')
  })

  test('can continue in a new epoch after abandoning a rejected batch', () => {
    const states = new ProducerStateManager()
    states.postpone(batch(10))
    expect(verdict(states, batch(20, { epoch: 1 }))).toBe('append')
    states.postpone(batch(0, { epoch: 1 }))
    expect(verdict(states, batch(1, { epoch: 1 }))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  })

  test('can only append in sequence order', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { count: 3 }), at(0))
    expect(verdict(states, batch(3))).toBe('append')
    expect(verdict(states, batch(4))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
    expect(verdict(states, batch(1))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  })

  test('gets the original offset when it resends any of its last five batches', () => {
    const states = new ProducerStateManager()
    for (let sequence = 0; sequence < 6; sequence++) states.append(batch(sequence), at(100 + sequence))
    expect(verdict(states, batch(0))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
    for (let sequence = 1; sequence < 6; sequence++)
      expect(verdict(states, batch(sequence))).toBe(`repeat of ${100 + sequence}`)
  })

  test('a batch is treated as a duplicate only if both its first and last sequence numbers match', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { count: 4 }), at(0))
    expect(verdict(states, batch(0, { count: 4 }))).toBe('repeat of 0')
    expect(verdict(states, batch(2, { count: 2 }))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  })

  test('wraps around to sequence 0 after the maximum sequence number', () => {
    const states = new ProducerStateManager()
    states.append(batch(SEQUENCE_MODULUS - 2, { count: 2 }), at(0))
    expect(verdict(states, batch(0))).toBe('append')
    states.append(batch(SEQUENCE_MODULUS - 1, { count: 3, id: 2 }), at(2))
    expect(verdict(states, batch(2, { id: 2 }))).toBe('append')
    expect(verdict(states, batch(SEQUENCE_MODULUS - 1, { count: 3, id: 2 }))).toBe('repeat of 2')
  })

  test('is fenced by a newer epoch, in which the sequence restarts at 0', () => {
    const states = new ProducerStateManager()
    states.append(batch(5, { epoch: 3 }), at(0))
    expect(verdict(states, batch(6, { epoch: 2 }))).toBe('INVALID_PRODUCER_EPOCH')
    expect(verdict(states, batch(6, { epoch: 4 }))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
    expect(verdict(states, batch(0, { epoch: 4 }))).toBe('append')
    states.append(batch(0, { epoch: 4 }), at(1))
    expect(verdict(states, batch(5, { epoch: 3 }))).toBe('INVALID_PRODUCER_EPOCH')
  })

  test('producer.id.expiration.ms: a producer expires after this time unless it has an open transaction', () => {
    const states = new ProducerStateManager()
    states.append(batch(0), at(0))
    states.append(batch(0, { id: 2, transactional: true }), at(1))
    expect(states.expire(50, 1000)).toBe(0)
    expect(states.expire(1049, 1000)).toBe(0)
    expect(states.expire(1050, 1000)).toBe(1)
    expect(states.active().map(({ producerId }) => producerId)).toEqual([2])
    expect(verdict(states, batch(40))).toBe('append')
  })

  test('expires based on how long it has been idle by the local clock, regardless of the timestamps in its batches (seed 41)', () => {
    const states = new ProducerStateManager()
    states.append(batch(0), at(0))
    expect(states.expire(1_000_000, 1000)).toBe(0)
    states.append(batch(1), at(1))
    expect(states.expire(1_000_900, 1000)).toBe(0)
    expect(states.expire(1_001_500, 1000)).toBe(0)
    expect(verdict(states, batch(1))).toMatch(/^repeat/)
  })
})

describe('a transaction', () => {
  const marker = {
    type: ControlRecordType.COMMIT,
    producerId: ProducerId(1),
    producerEpoch: ProducerEpoch(0),
    coordinatorEpoch: 4,
    timestampMs: TimestampMs(1)
  }

  test('holds back the last stable offset until its end marker is below the high watermark', () => {
    const states = new ProducerStateManager()
    expect(states.firstUnstableOffset(at(10))).toBe(NONE_UNSTABLE)
    states.append(batch(0, { transactional: true }), at(10))
    states.append(batch(0, { id: 2, transactional: true }), at(11))
    states.append(batch(1, { transactional: true }), at(12))
    expect(states.firstUnstableOffset(at(13))).toBe(10)
    states.appendMarker(marker, at(13))
    expect(states.firstUnstableOffset(at(13))).toBe(10)
    expect(states.firstUnstableOffset(at(14))).toBe(11)
    states.appendMarker({ ...marker, producerId: ProducerId(2) }, at(14))
    expect(states.firstUnstableOffset(at(15))).toBe(NONE_UNSTABLE)
  })

  test('a producer cannot append non-transactional batches while its transaction is open', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { transactional: true }), at(0))
    expect(verdict(states, batch(1))).toBe('INVALID_TXN_STATE')
    expect(verdict(states, batch(1, { transactional: true }))).toBe('append')
  })

  test('cannot be ended by a fenced coordinator', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { transactional: true }), at(0))
    states.appendMarker(marker, at(1))
    expect(refusal(states, { coordinatorEpoch: 3 })).toBe(ErrorCode.TRANSACTION_COORDINATOR_FENCED)
    expect(refusal(states, { coordinatorEpoch: 4 })).toBeUndefined()
    expect(refusal(states, { producerEpoch: ProducerEpoch(-1) })).toBe(ErrorCode.INVALID_PRODUCER_EPOCH)
  })

  function refusal(
    states: ProducerStateManager,
    change: Partial<EndMarker>,
    transactionVersion = 1
  ): number | undefined {
    return states.checkMarker({ ...marker, ...change }, transactionVersion)?.code
  }

  test('in transaction version 1, a transaction is ended by a marker that has the same epoch or a later one', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { epoch: 3, transactional: true }), at(0))
    expect(refusal(states, { producerEpoch: ProducerEpoch(2) })).toBe(ErrorCode.INVALID_PRODUCER_EPOCH)
    expect(refusal(states, { producerEpoch: ProducerEpoch(3) })).toBeUndefined()
    expect(refusal(states, { producerEpoch: ProducerEpoch(4) })).toBeUndefined()
  })

  test('in transaction version 2, the end marker must have a later epoch, and the same marker may be sent again', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { epoch: 3, transactional: true }), at(0))
    expect(refusal(states, { producerEpoch: ProducerEpoch(3) }, 2)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH)
    const ending = { producerEpoch: ProducerEpoch(4) }
    expect(refusal(states, ending, 2)).toBeUndefined()
    states.appendMarker({ ...marker, ...ending }, at(1))
    expect(refusal(states, ending, 2)).toBeUndefined()
    states.append(batch(0, { epoch: 4, transactional: true }), at(2))
    expect(refusal(states, ending, 2)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH)
  })

  test('a transaction that has the maximum epoch is ended by a marker with the same epoch', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { epoch: 32_767, transactional: true }), at(0))
    expect(refusal(states, { producerEpoch: ProducerEpoch(32_767) }, 2)).toBeUndefined()
  })

  test('if a transaction wrote nothing to the partition, the next one can start at any sequence', () => {
    const states = new ProducerStateManager()
    states.appendMarker({ ...marker, producerEpoch: ProducerEpoch(3) }, at(0))
    expect(verdict(states, batch(17, { epoch: 3, transactional: true }))).toBe('append')
    expect(verdict(states, batch(17, { epoch: 4, transactional: true }))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
    expect(verdict(states, batch(0, { epoch: 2, transactional: true }))).toBe('INVALID_PRODUCER_EPOCH')
  })

  test('produces an aborted-transaction entry only if it is aborted', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { transactional: true }), at(5))
    states.append(batch(0, { id: 2, transactional: true }), at(7))
    const abort = { ...marker, type: ControlRecordType.ABORT }
    const aborted = states.appendMarker(abort, at(9))
    expect(aborted).toEqual({ producerId: 1, firstOffset: 5, lastOffset: 9, lastStableOffset: 7 })
    expect(states.appendMarker(abort, at(10))).toBeUndefined()
    expect(states.appendMarker({ ...marker, producerId: ProducerId(2) }, at(11))).toBeUndefined()
  })

  test('appears in the list of active producers, together with the coordinator epoch of the last marker', () => {
    const states = new ProducerStateManager()
    states.append(batch(0, { transactional: true }), at(5))
    expect(states.active()).toMatchObject([{ coordinatorEpoch: -1, currentTransactionStartOffset: 5 }])
    states.appendMarker(marker, at(6))
    expect(states.active()).toMatchObject([{ coordinatorEpoch: 4, currentTransactionStartOffset: -1 }])
  })

  test('is reported as open only for its own epoch, and the verification guard changes when it ends', () => {
    const states = new ProducerStateManager()
    const [producerId, producerEpoch] = [ProducerId(1), ProducerEpoch(0)]
    expect(states.transactionOf({ producerId, producerEpoch })).toEqual({ open: false, guard: -1 })
    states.append(batch(0, { transactional: true }), at(0))
    expect(states.transactionOf({ producerId, producerEpoch })).toEqual({ open: true, guard: -1 })
    expect(states.transactionOf({ producerId, producerEpoch: ProducerEpoch(1) }).open).toBe(false)
    states.appendMarker(marker, at(1))
    expect(states.transactionOf({ producerId, producerEpoch })).toEqual({ open: false, guard: 1 })
  })

  test('is still ordered before newer transactions when it is restored from a snapshot', () => {
    const states = new ProducerStateManager()
    for (const [id, offset] of [
      [5, 40],
      [3, 50],
      [4, 60]
    ] as const)
      states.append(batch(0, { id, transactional: true }), at(offset))
    const restored = new ProducerStateManager()
    restored.restore(decodeProducerSnapshot(encodeProducerSnapshot([...states.entries()].toReversed()))!)
    expect(restored.firstUnstableOffset(at(100))).toBe(40)
    restored.appendMarker({ ...marker, producerId: ProducerId(5) }, at(99))
    expect(restored.firstUnstableOffset(at(100))).toBe(50)
  })
})

describe('a producer snapshot', () => {
  function someStates(): ProducerStateManager {
    const states = new ProducerStateManager()
    for (let sequence = 0; sequence < 7; sequence++) states.append(batch(sequence * 2, { count: 2 }), at(sequence * 2))
    states.append(batch(0, { id: 9, epoch: 3, transactional: true }), at(14))
    return states
  }

  test('restores all producer state, including the retained batches', () => {
    const entries = [...someStates().entries()]
    expect(decodeProducerSnapshot(encodeProducerSnapshot(entries))).toEqual(entries)
  })

  test("restores only one batch per producer if the snapshot is in Kafka's format, because that format omits the older batches", () => {
    const entries = [...someStates().entries()].map((entry) => ({ ...entry, batches: entry.batches.slice(-1) }))
    const bytes = encodeProducerSnapshot(entries)
    expect(bytes.length).toBe(10 + 2 * 46)
    expect(decodeProducerSnapshot(bytes)).toEqual(entries)
  })

  test('is rejected if any byte is damaged or missing', () => {
    const bytes = encodeProducerSnapshot([...someStates().entries()])
    for (let index = 0; index < bytes.length; index++) {
      const damaged = Buffer.from(bytes)
      damaged[index]! ^= 1
      expect(decodeProducerSnapshot(damaged)).toBeUndefined()
      expect(decodeProducerSnapshot(bytes.subarray(0, index))).toBeUndefined()
    }
  })
})

describe('after a failover at offset 10, a producer whose last copied sequence is 4', () => {
  function failedOver() {
    const states = new ProducerStateManager()
    states.append(batch(4), at(9))
    return states
  }
  const isAccepted = (states: ProducerStateManager, produced: ProducedBatch) => states.check(produced, 0, 10).ok

  test('may skip the sequence numbers that were lost, but only once', () => {
    const states = failedOver()
    expect(states.check(batch(20), 0, 10)).toEqual({ ok: true, value: undefined })
    expect(isAccepted(states, batch(20, { epoch: 1 }))).toBe(true)
    states.append(batch(20), at(10))
    expect([isAccepted(states, batch(21)), isAccepted(states, batch(22))]).toEqual([true, false])
  })

  test('can still retry its last batch as a duplicate, but cannot send an earlier sequence number', () => {
    expect(failedOver().check(batch(4), 0, 10)).toMatchObject({ value: { lastOffset: 9 } })
    expect(isAccepted(failedOver(), batch(3))).toBe(false)
  })

  test('cannot skip a batch that was rejected and is awaiting a retry', () => {
    const states = failedOver()
    states.postpone(batch(20), 10)
    expect([isAccepted(states, batch(21)), isAccepted(states, batch(20))]).toEqual([false, true])
  })
})
