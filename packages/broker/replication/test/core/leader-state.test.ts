import { describe, expect, test } from '@jest/globals'
import { BrokerEpoch, BrokerId, LeaderEpoch, Offset, PartitionEpoch, type BrokerId as Id } from '@gregor/base'
import type { IsrChangeOutcome } from '@gregor/controller'
import { explainMinIsr } from '../../src/core/min-isr.ts'
import { LeaderState, type BrokerDirectory, type CommittedRange } from '../../src/core/leader-state.ts'

const [one, two, three] = [BrokerId(1), BrokerId(2), BrokerId(3)]
const self = { brokerId: one, brokerEpoch: BrokerEpoch(11) }

/** Brokers 1, 2 and 3 are active and have the epochs 11, 12 and 13. */
const allActive: BrokerDirectory = { epochOf: (id) => BrokerEpoch(10 + id), isActive: () => true }

function leaderOf(
  isr: readonly Id[],
  options: { readonly end?: number; readonly nowMs?: number; readonly partitionEpoch?: number } = {}
): LeaderState {
  const { end = 0, nowMs = 0, partitionEpoch = 5 } = options
  return new LeaderState(
    one,
    { leaderEpoch: LeaderEpoch(3), partitionEpoch: PartitionEpoch(partitionEpoch), replicas: [one, two, three], isr },
    { logEndOffset: Offset(end), nowMs }
  )
}

function attach(
  leader: LeaderState,
  id: Id,
  flushed: number,
  more: { end?: number; nowMs?: number; epoch?: number; start?: number; serves?: boolean } = {}
): void {
  leader.follower(id)!.attach({
    brokerEpoch: BrokerEpoch(more.epoch ?? 10 + id),
    flushedOffset: Offset(flushed),
    logStartOffset: Offset(more.start ?? 0),
    lacksRoom: false,
    servesConsumers: more.serves ?? false,
    logEndOffset: Offset(more.end ?? flushed),
    nowMs: more.nowMs ?? 0
  })
}

const below = (highWatermark: number, logStartOffset = 0): CommittedRange => ({
  highWatermark: Offset(highWatermark),
  logStartOffset: Offset(logStartOffset)
})

const answer = (outcome: Partial<IsrChangeOutcome>): IsrChangeOutcome =>
  ({ errorCode: 0, leader: one, leaderEpoch: 3, partitionEpoch: 6, isr: [one, two], ...outcome }) as IsrChangeOutcome

const position = (end: number, nowMs = 0): { logEndOffset: Offset; nowMs: number } => ({
  logEndOffset: Offset(end),
  nowMs
})

describe('a follower that is about to join the ISR', () => {
  const lag = (nowMs: number, pushMs: number) => ({ nowMs, pushMs, waitMsMax: 7_500 })

  /** Broker 3 is outside the ISR. At 10,100 ms, it has all the records that the leader had at 10,000 ms. */
  function leaderWithLaggard(): LeaderState {
    const leader = leaderOf([one, two])
    attach(leader, two, 20)
    attach(leader, three, 0, { end: 10, nowMs: 10_000 })
    leader.follower(three)!.acknowledge(Offset(10), Offset(20), 10_100)
    return leader
  }

  test('holds back the high watermark until the leader proposes adding the follower to the ISR', () => {
    const leader = leaderWithLaggard()
    expect(leader.awaitJoin(three, lag(10_100, 100), allActive)).toBe(true)
    expect(leader.committedEnd(Offset(20), 2)).toBe(10)
    expect(leader.proposeExpand(below(15), allActive, self)).toBeUndefined()
    leader.follower(three)!.acknowledge(Offset(15), Offset(20), 10_150)
    expect(leader.proposeExpand(below(15), allActive, self)?.isr).toEqual([1, 2, 3])
    expect(leader.expireJoins(10_150)).toBe(false)
    expect(leader.committedEnd(Offset(20), 2)).toBe(15)
  })

  test('holds back the high watermark for at most one second, and cannot do so again for five seconds', () => {
    const leader = leaderWithLaggard()
    leader.awaitJoin(three, lag(10_100, 100), allActive)
    expect(leader.expireJoins(11_099)).toBe(true)
    expect(leader.expireJoins(11_100)).toBe(false)
    expect(leader.committedEnd(Offset(20), 2)).toBe(20)
    leader.follower(three)!.acknowledge(Offset(20), Offset(20), 16_050)
    expect(leader.awaitJoin(three, lag(16_099, 100), allActive)).toBe(false)
    expect(leader.awaitJoin(three, lag(16_100, 100), allActive)).toBe(true)
  })

  test('holds back the high watermark despite a backlog, but only once its lag has stayed below 1 s for 3 s', () => {
    const leader = leaderWithLaggard()
    const begun = [1, 2, 3, 4, 5, 6, 7].map((step) => {
      const nowMs = 10_100 + 500 * step
      leader.follower(three)!.acknowledge(Offset(10 + 10 * step), Offset(20 + 10 * step), nowMs)
      return leader.awaitJoin(three, lag(nowMs, 5), allActive)
    })
    expect(begun).toEqual([false, false, false, false, false, false, true])
  })

  test('does not hold back the high watermark if the controller would not admit it to the ISR', () => {
    const leader = leaderWithLaggard()
    expect(leader.awaitJoin(three, lag(10_100, 100), { ...allActive, isActive: () => false })).toBe(false)
    expect(leader.awaitJoin(three, lag(10_100, 100), { ...allActive, epochOf: () => BrokerEpoch(99) })).toBe(false)
  })
})

describe('the high watermark', () => {
  test('is the minimum flushed offset of all in-sync replicas, including the leader', () => {
    const leader = leaderOf([one, two, three])
    attach(leader, two, 7)
    attach(leader, three, 9)
    expect(leader.committedEnd(Offset(8), 1)).toBe(7)
    leader.follower(two)!.acknowledge(Offset(10), Offset(10), 0)
    expect(leader.committedEnd(Offset(8), 1)).toBe(8)
  })

  test('P5: waits until every ISR member has reported to the current leader', () => {
    const leader = leaderOf([one, two])
    expect(leader.committedEnd(Offset(8), 1)).toBeUndefined()
    attach(leader, two, 0)
    expect(leader.committedEnd(Offset(8), 1)).toBe(0)
  })

  test('P5: does not advance while fewer than min.insync.replicas are in sync', () => {
    const leader = leaderOf([one])
    expect(leader.committedEnd(Offset(8), 2)).toBeUndefined()
    expect(leader.committedEnd(Offset(8), 1)).toBe(8)
  })

  test('caps the required number of in-sync replicas at the replication factor', () => {
    const leader = leaderOf([one, two, three])
    for (const id of [two, three]) attach(leader, id, 4)
    expect(leader.committedEnd(Offset(4), 9)).toBe(4)
  })

  test('P5, P6: waits for a replica as soon as it is proposed for the ISR, even before the controller responds', () => {
    const leader = leaderOf([one, two])
    attach(leader, two, 9)
    attach(leader, three, 5)
    expect(leader.proposeExpand(below(5), allActive, self)?.isr).toEqual([one, two, three])
    expect(leader.committedEnd(Offset(9), 1)).toBe(5)
  })

  test('P6: keeps waiting for a replica until the controller confirms its removal from the ISR', () => {
    const leader = leaderOf([one, two, three])
    attach(leader, two, 9)
    expect(leader.proposeShrink(position(9, 20_000), 10_000, allActive, self)?.isr).toEqual([one, two])
    expect(leader.committedEnd(Offset(9), 1)).toBeUndefined()
    expect(leader.applyOutcome(answer({}), position(9))).toBe('applied')
    expect(leader.committedEnd(Offset(9), 1)).toBe(9)
  })

  test('uses the lower offset of a follower that restarted with fewer records', () => {
    const leader = leaderOf([one, two])
    attach(leader, two, 9)
    attach(leader, two, 4)
    expect(leader.committedEnd(Offset(9), 1)).toBe(4)
  })

  test('P12, B20: is known to cover all committed records only after it has reached the start of the leader epoch', () => {
    const leader = leaderOf([one, two], { end: 100 })
    expect(leader.knowsCommitted(Offset(99))).toBe(false)
    expect(leader.knowsCommitted(Offset(100))).toBe(true)
  })
})

describe('leaving the ISR', () => {
  const shrink = (leader: LeaderState, end: number, nowMs: number): readonly Id[] | undefined =>
    leader.proposeShrink(position(end, nowMs), 10_000, allActive, self)?.isr

  test('a follower that never reports is removed after replica.lag.time.max.ms', () => {
    const leader = leaderOf([one, two], { end: 1 })
    expect(shrink(leader, 1, 10_000)).toBeUndefined()
    expect(shrink(leader, 1, 10_001)).toEqual([one])
  })

  test('a follower that has all records stays in the ISR, no matter how long ago it last advanced', () => {
    const leader = leaderOf([one, two])
    attach(leader, two, 5)
    expect(shrink(leader, 5, 1_000_000)).toBeUndefined()
  })

  test('the time that a partition spends idle does not count as lag', () => {
    const leader = leaderOf([one, two])
    attach(leader, two, 5)
    leader.beforeAppend(position(5, 1_000_000))
    expect(shrink(leader, 6, 1_010_000)).toBeUndefined()
    expect(shrink(leader, 6, 1_010_001)).toEqual([one])
  })

  test('a follower that is always slightly behind but keeps pace stays in the ISR', () => {
    const leader = leaderOf([one, two])
    attach(leader, two, 0)
    for (let step = 1; step <= 100; step++) {
      leader.beforeAppend(position(step * 10, step * 1000))
      leader.follower(two)!.acknowledge(Offset(step * 10 - 5), Offset(step * 10 + 10), step * 1000)
      expect(shrink(leader, step * 10 + 10, step * 1000)).toBeUndefined()
    }
  })

  test('a follower is removed if it advances more slowly than the leader', () => {
    const leader = leaderOf([one, two], { end: 1000 })
    attach(leader, two, 0, { end: 1000 })
    for (let step = 1; step <= 20; step++) leader.follower(two)!.acknowledge(Offset(step), Offset(2000), step * 1000)
    expect(shrink(leader, 2000, 20_000)).toEqual([one])
  })
})

describe('joining the ISR', () => {
  test('a follower that has reached the high watermark and the epoch start offset joins the ISR', () => {
    const leader = leaderOf([one, two], { end: 8 })
    attach(leader, three, 8)
    expect(leader.proposeExpand(below(6), allActive, self)).toMatchObject({
      kind: 'expand',
      isr: [one, two, three],
      basePartitionEpoch: 5
    })
  })

  test("P12, B20: a follower cannot join just by reaching a new leader's high watermark, because that high watermark may be stale", () => {
    const leader = leaderOf([one, two], { end: 8 })
    attach(leader, three, 7)
    expect(leader.proposeExpand(below(6), allActive, self)).toBeUndefined()
  })

  test('a fenced broker does not join', () => {
    const leader = leaderOf([one, two])
    attach(leader, three, 0)
    const brokers = { ...allActive, isActive: (id: Id) => id !== three }
    expect(leader.proposeExpand(below(0), brokers, self)).toBeUndefined()
  })

  test('B21: a broker does not join if its incarnation differs from the one in the metadata', () => {
    const leader = leaderOf([one, two])
    attach(leader, three, 0, { epoch: 12 })
    expect(leader.proposeExpand(below(0), allActive, self)).toBeUndefined()
    attach(leader, three, 0, { epoch: 13 })
    expect(leader.proposeExpand(below(0), allActive, self)).toBeDefined()
  })

  test('B21: each member is listed with the broker epoch that it reported', () => {
    const leader = leaderOf([one, two])
    attach(leader, two, 0, { epoch: 7 })
    attach(leader, three, 0)
    expect(leader.proposeExpand(below(0), allActive, self)?.members).toEqual([
      { brokerId: one, brokerEpoch: 11 },
      { brokerId: two, brokerEpoch: 7 },
      { brokerId: three, brokerEpoch: 13 }
    ])
  })

  test('a follower that has lost its stream does not join', () => {
    const leader = leaderOf([one, two])
    attach(leader, three, 0)
    leader.follower(three)!.detach(0)
    expect(leader.proposeExpand(below(0), allActive, self)).toBeUndefined()
  })
})

describe('an ISR proposal', () => {
  function proposed(): LeaderState {
    const leader = leaderOf([one])
    attach(leader, two, 4)
    leader.proposeExpand(below(4), allActive, self)
    return leader
  }

  test('blocks further proposals while it is pending', () => {
    const leader = proposed()
    attach(leader, three, 4)
    expect(leader.proposeExpand(below(4), allActive, self)).toBeUndefined()
  })

  test('becomes the current ISR when the proposal is accepted', () => {
    const leader = proposed()
    expect(leader.applyOutcome(answer({}), position(4))).toBe('applied')
    expect(leader.isr.current).toEqual([one, two])
    expect(leader.isr.partitionEpoch).toBe(6)
  })

  test('is dropped if the rejection carries the same partition epoch as the proposal', () => {
    const leader = proposed()
    const refusal = answer({ errorCode: 107, partitionEpoch: PartitionEpoch(5) })
    expect(leader.applyOutcome(refusal, position(4))).toBe('refused')
    expect(leader.isr.maximal).toEqual([one])
  })

  test('stays pending after INVALID_UPDATE_VERSION until the metadata shows the outcome', () => {
    const leader = proposed()
    const refusal = answer({ errorCode: 95, partitionEpoch: PartitionEpoch(6) })
    expect(leader.applyOutcome(refusal, position(4))).toBe('undecided')
    expect(leader.isr.maximal).toEqual([one, two])
    const news = {
      leaderEpoch: LeaderEpoch(3),
      partitionEpoch: PartitionEpoch(6),
      replicas: [one, two, three],
      isr: [one]
    }
    expect(leader.applyMetadata(news, position(4))).toBe(true)
    expect(leader.isr.maximal).toEqual([one])
  })

  test('stays pending if the response comes from a controller that is behind', () => {
    const leader = proposed()
    const refusal = answer({ errorCode: 41, partitionEpoch: PartitionEpoch(4) })
    expect(leader.applyOutcome(refusal, position(4))).toBe('undecided')
  })

  test('stays pending after FENCED_LEADER_EPOCH, because a broker stops being the leader only when the metadata says so', () => {
    const leader = proposed()
    const refusal = answer({ errorCode: 74, leaderEpoch: LeaderEpoch(4), partitionEpoch: PartitionEpoch(7) })
    expect(leader.applyOutcome(refusal, position(4))).toBe('undecided')
    expect(leader.isr.maximal).toEqual([one, two])
  })

  test('is stale if the metadata arrives before the response', () => {
    const leader = proposed()
    const news = {
      leaderEpoch: LeaderEpoch(3),
      partitionEpoch: PartitionEpoch(6),
      replicas: [one, two, three],
      isr: [one, two]
    }
    leader.applyMetadata(news, position(4))
    expect(leader.applyOutcome(answer({}), position(4))).toBe('stale')
  })

  test('is not affected by older metadata', () => {
    const leader = proposed()
    const news = {
      leaderEpoch: LeaderEpoch(3),
      partitionEpoch: PartitionEpoch(5),
      replicas: [one, two, three],
      isr: [three]
    }
    expect(leader.applyMetadata(news, position(4))).toBe(false)
    expect(leader.isr.maximal).toEqual([one, two])
  })
})

test('the min ISR error says how long each lagging replica has been out of sync and whether it is catching up', () => {
  const leader = leaderOf([one], { nowMs: 1000 })
  attach(leader, three, 0)
  expect(explainMinIsr(leader, { where: 'orders-0', minInsyncReplicas: 2, nowMs: 13_400 })).toBe(
    'orders-0: in-sync replicas are [1], min.insync.replicas is 2; broker 2 has been out of sync for 12 s (not connected), broker 3 has been out of sync for 12 s (catching up)'
  )
})

describe('min.insync.racks', () => {
  /** Brokers 1 and 2 are in site a, and broker 3 is in site b. */
  function acrossSites(isr: readonly Id[]): LeaderState {
    const leader = leaderOf(isr)
    leader.sites = { needed: 2, siteOf: (id) => (id === three ? 'b' : 'a') }
    for (const id of [two, three]) attach(leader, id, 8)
    return leader
  }

  test('P18: the high watermark does not advance while all ISR members are in one site', () => {
    expect(acrossSites([one, three]).committedEnd(Offset(8), 2)).toBe(8)
    const leader = acrossSites([one, two])
    expect(leader.committedEnd(Offset(8), 2)).toBeUndefined()
    expect(explainMinIsr(leader, { where: 't-0', minInsyncReplicas: 2, nowMs: 0 })).toContain(
      'min.insync.replicas is 2; in-sync sites are [a], min.insync.racks is 2; broker 3 has been out of sync'
    )
  })

  test('if the only follower in another site is disconnected, it stays in the ISR and writes are rejected', () => {
    const leader = acrossSites([one, two, three])
    expect(leader.isAtMinIsr(2)).toBe(true)
    leader.follower(three)!.detach(0)
    expect([1_000, 2_000].map((nowMs) => leader.isOutOfReach(2, nowMs, 1_500))).toEqual([false, true])
    expect(leader.proposeRemoval([three], 2, allActive, self)).toBeUndefined()
    expect(leader.proposeRemoval([two], 2, allActive, self)?.isr).toEqual([one, three])
  })

  test('a leader steps down only if its unreachable followers span enough sites', () => {
    expect(acrossSites([one, two, three]).isOutnumbered([two, three], 1)).toBe(true)
    expect(acrossSites([one, three]).isOutnumbered([three], 1)).toBe(false)
  })
})
