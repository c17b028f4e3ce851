import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { checkFinal } from '../../src/workloads/history/final-check.ts'
import { breaks, placed, Scenario } from './batches.ts'

/** Returns the Violation that a step throws. */
function violation(step: () => unknown): unknown {
  try {
    step()
  } catch (error) {
    return error
  }
  return undefined
}

describe('a valid history', () => {
  test('has each acknowledged batch exactly once, in order, at its acknowledged offset', () => {
    const scenario = new Scenario()
    const first = scenario.acked('idempotent', 0, { records: 3 })
    const second = scenario.acked('idempotent', 3, { records: 2 })
    const third = scenario.acked('all', 5)
    expect(scenario.read([first, second, third], { at: 0 })).toBe(6)
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 6 }))).toBeUndefined()
  })

  test('an unacknowledged batch may be present or absent, and an acks=1 batch may be lost', () => {
    const scenario = new Scenario()
    scenario.acked('one', 0)
    scenario.send('all')
    const kept = scenario.send('all')
    scenario.read([kept], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 1 }))).toBeUndefined()
  })

  test('may contain a non-idempotent batch twice if the batch was retried', () => {
    const scenario = new Scenario()
    const send = scenario.send('all')
    scenario.history.attempt(send)
    scenario.history.acknowledged(send, 1)
    scenario.read([send, send], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 2 }))).toBeUndefined()
  })
})

describe('during the run, the history', () => {
  test('rejects two different batches at the same offset (P13)', () => {
    const scenario = new Scenario()
    scenario.read([scenario.send('all')], { at: 0 })
    expect(violation(() => scenario.read([scenario.send('all')], { at: 0 }))).toMatchObject(breaks('P13'))
  })

  test('rejects a batch that reappears with a different leader epoch (P13)', () => {
    const scenario = new Scenario()
    const send = scenario.send('all')
    scenario.read([send], { at: 0, epoch: 1 })
    expect(violation(() => scenario.read([send], { at: 0, epoch: 2 }))).toMatchObject(breaks('P13'))
  })

  test('rejects two acknowledgements for one offset (P13)', () => {
    const scenario = new Scenario()
    scenario.acked('all', 0, { records: 3 })
    expect(violation(() => scenario.acked('all', 2))).toMatchObject(breaks('P13'))
  })

  test('rejects a different batch at an acknowledged offset (P13)', () => {
    const scenario = new Scenario()
    scenario.acked('all', 0)
    expect(violation(() => scenario.read([scenario.send('all')], { at: 0 }))).toMatchObject(breaks('P13'))
  })

  test('rejects a record at or beyond the high watermark (P13)', () => {
    const scenario = new Scenario()
    expect(violation(() => scenario.read([scenario.send('all')], { at: 0, end: 0 }))).toMatchObject(breaks('P13'))
  })

  test('rejects bytes that no producer sent (S1)', () => {
    const scenario = new Scenario()
    const damaged = placed(scenario.send('all'), 0, 0)
    damaged[damaged.length - 2]! ^= 1
    const take = (): number => scenario.history.take(damaged, { fetchOffset: 0, highWatermark: 1 })
    expect(violation(take)).toMatchObject(breaks('S1'))
  })

  test('rejects a duplicate from an idempotent producer (T1)', () => {
    const scenario = new Scenario()
    const send = scenario.send('idempotent')
    scenario.history.attempt(send)
    expect(violation(() => scenario.read([send, send], { at: 0 }))).toMatchObject(breaks('T1'))
  })

  test('rejects a duplicate of a batch that was sent only once (duplicate)', () => {
    const scenario = new Scenario()
    const send = scenario.send('all')
    expect(violation(() => scenario.read([send, send], { at: 0 }))).toMatchObject(breaks('duplicate'))
  })

  test('rejects a read of a batch whose write definitely failed (P4)', () => {
    const scenario = new Scenario()
    const send = scenario.send('all')
    scenario.history.failed(send, ErrorCode.NOT_ENOUGH_REPLICAS)
    expect(violation(() => scenario.read([send], { at: 0 }))).toMatchObject(breaks('P4'))
  })

  test('rejects a definite failure for a write whose batch has already been read (P4)', () => {
    const scenario = new Scenario()
    const send = scenario.send('all')
    scenario.read([send], { at: 0 })
    const refuse = (): void => scenario.history.failed(send, ErrorCode.NOT_ENOUGH_REPLICAS)
    expect(violation(refuse)).toMatchObject(breaks('P4'))
  })

  test('does not treat an error that occurs after the append as a definite failure', () => {
    const scenario = new Scenario()
    const send = scenario.send('all')
    scenario.history.failed(send, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND)
    expect(scenario.read([send], { at: 0 })).toBe(1)
  })

  test('rejects a retry that is acknowledged at a different offset than the original (B26)', () => {
    const scenario = new Scenario()
    const send = scenario.send('idempotent')
    scenario.read([send], { at: 0 })
    scenario.history.attempt(send)
    expect(violation(() => scenario.history.acknowledged(send, 1))).toMatchObject(breaks('B26'))
  })

  test('rejects a record that is read at an offset other than its acknowledged one (ack-offset mismatch)', () => {
    const scenario = new Scenario()
    const send = scenario.acked('all', 5)
    expect(violation(() => scenario.read([send], { at: 4 }))).toMatchObject(breaks('ack-offset mismatch'))
  })

  test('rejects an acknowledgement that wrongly reports offset 0', () => {
    const scenario = new Scenario()
    scenario.acked('all', 0)
    expect(violation(() => scenario.acked('all', 0))).toMatchObject(breaks('P13'))
  })

  test('rejects an acknowledgement without an offset (B29)', () => {
    expect(violation(() => new Scenario().acked('all', -1))).toMatchObject(breaks('B29'))
  })

  test('rejects a read that skips records, goes backwards or misses its fetch offset (poll-skip)', () => {
    const scenario = new Scenario()
    const [one, two] = [scenario.send('all'), scenario.send('all')]
    const take = (batches: readonly Buffer[]) => () =>
      scenario.history.take(Buffer.concat(batches), { fetchOffset: 0, highWatermark: 9 })
    expect(violation(take([placed(one, 0, 0), placed(two, 2, 0)]))).toMatchObject(breaks('poll-skip'))
    expect(violation(take([placed(one, 0, 0), placed(one, 0, 0)]))).toMatchObject(breaks('poll-skip'))
    expect(violation(take([placed(two, 3, 0)]))).toMatchObject(breaks('poll-skip'))
  })
})

describe('the final check', () => {
  test('reports an acknowledged batch as lost if the log ends before it (P3)', () => {
    const scenario = new Scenario()
    const first = scenario.acked('all', 0)
    scenario.acked('all', 1)
    scenario.read([first], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 1 }))).toMatchObject(breaks('P3'))
  })

  test('rejects a log that ends in the middle of an acknowledged batch (P3)', () => {
    const scenario = new Scenario()
    scenario.read([scenario.acked('idempotent', 0, { records: 3 })], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 2 }))).toMatchObject(breaks('P3'))
  })

  test('rejects the loss of a batch that was read (P13)', () => {
    const scenario = new Scenario()
    const [one, two] = [scenario.send('one'), scenario.send('one')]
    scenario.read([one, two], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 1 }))).toMatchObject(breaks('P13'))
  })

  test('rejects a gap in the offsets that were read (P13)', () => {
    const scenario = new Scenario()
    scenario.read([scenario.send('all')], { at: 1 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 2 }))).toMatchObject(breaks('P13'))
  })

  test("rejects a gap in a producer's sequence numbers (T1)", () => {
    const scenario = new Scenario()
    const [one, three] = [scenario.send('idempotent'), scenario.send('idempotent', { sequence: 2 })]
    scenario.read([one, three], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 2 }))).toMatchObject(breaks('T1'))
  })

  test('rejects a producer that does not start at sequence 0 (T1)', () => {
    const scenario = new Scenario()
    scenario.read([scenario.send('idempotent', { sequence: 1 })], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 1 }))).toMatchObject(breaks('T1'))
  })

  test('rejects an older epoch after a newer one (T2)', () => {
    const scenario = new Scenario()
    const newer = scenario.send('idempotent', { epoch: 1, sequence: 0 })
    const older = scenario.send('idempotent', { epoch: 0, sequence: 0 })
    scenario.read([newer, older], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 2 }))).toMatchObject(breaks('T2'))
  })

  test('allows a new epoch to restart at sequence 0', () => {
    const scenario = new Scenario()
    const older = scenario.send('idempotent', { epoch: 0, sequence: 0 })
    const newer = scenario.send('idempotent', { epoch: 1, sequence: 0 })
    scenario.read([older, newer], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 2 }))).toBeUndefined()
  })

  test("rejects a log in which a producer's batches are out of order (T1)", () => {
    const scenario = new Scenario()
    const later = scenario.send('idempotent', { number: 9 })
    const earlier = scenario.send('idempotent', { number: 8 })
    scenario.history.acknowledged(later, 0)
    scenario.history.acknowledged(earlier, 1)
    scenario.read([later, earlier], { at: 0 })
    expect(violation(() => checkFinal(scenario.history, { start: 0, end: 2 }))).toMatchObject(breaks('T1'))
  })
})

describe('the end offset check', () => {
  test('rejects an end offset that decreases within a leader epoch (P12)', () => {
    const { claims } = new Scenario().history
    claims.answer(claims.ask(), { leaderEpoch: 3, claimed: 5, who: 'a' })
    const again = (): void => claims.answer(claims.ask(), { leaderEpoch: 3, claimed: 4, who: 'b' })
    expect(violation(again)).toMatchObject(breaks('P12'))
  })

  test('allows a lower end offset in the response to an earlier request', () => {
    const { claims } = new Scenario().history
    const early = claims.ask()
    claims.answer(claims.ask(), { leaderEpoch: 3, claimed: 5, who: 'a' })
    expect(violation(() => claims.answer(early, { leaderEpoch: 3, claimed: 4, who: 'b' }))).toBeUndefined()
  })

  test.each([
    { leaderEpoch: 4, verdict: 'P12', why: 'rejects a later leader that does not know an acknowledged record' },
    { leaderEpoch: 3, verdict: 'P12', why: 'rejects a leader that does not know a record that it acknowledged' },
    { leaderEpoch: 2, verdict: undefined, why: 'allows an earlier leader not to know an acknowledged record' }
  ])('$why', ({ leaderEpoch, verdict }) => {
    const scenario = new Scenario()
    const send = scenario.acked('all', 0)
    const { claims } = scenario.history
    claims.answer(claims.ask(), { leaderEpoch, claimed: 0, who: 'asker' })
    scenario.read([send], { at: 0, epoch: 3 })
    const found = violation(() => checkFinal(scenario.history, { start: 0, end: 1 }))
    if (verdict === undefined) expect(found).toBeUndefined()
    else expect(found).toMatchObject(breaks(verdict))
  })
})
