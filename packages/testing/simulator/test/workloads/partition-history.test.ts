import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { checkFinal } from '../../src/workloads/history/final-check.ts'
import { breaks, placed, Story } from './batches.ts'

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
    const story = new Story()
    const first = story.acked('idempotent', 0, { records: 3 })
    const second = story.acked('idempotent', 3, { records: 2 })
    const third = story.acked('all', 5)
    expect(story.read([first, second, third], { at: 0 })).toBe(6)
    expect(violation(() => checkFinal(story.history, { start: 0, end: 6 }))).toBeUndefined()
  })

  test('may or may not contain an unacknowledged batch, and may lose an acks=1 batch', () => {
    const story = new Story()
    story.acked('one', 0)
    story.send('all')
    const kept = story.send('all')
    story.read([kept], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 1 }))).toBeUndefined()
  })

  test('may contain a retried non-idempotent batch twice', () => {
    const story = new Story()
    const send = story.send('all')
    story.history.attempt(send)
    story.history.acknowledged(send, 1)
    story.read([send, send], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 2 }))).toBeUndefined()
  })
})

describe('during the run, the history', () => {
  test('rejects two different contents at one offset (P13)', () => {
    const story = new Story()
    story.read([story.send('all')], { at: 0 })
    expect(violation(() => story.read([story.send('all')], { at: 0 }))).toMatchObject(breaks('P13'))
  })

  test('rejects the same batch with a different leader epoch (P13)', () => {
    const story = new Story()
    const send = story.send('all')
    story.read([send], { at: 0, epoch: 1 })
    expect(violation(() => story.read([send], { at: 0, epoch: 2 }))).toMatchObject(breaks('P13'))
  })

  test('rejects two acknowledgements for one offset (P13)', () => {
    const story = new Story()
    story.acked('all', 0, { records: 3 })
    expect(violation(() => story.acked('all', 2))).toMatchObject(breaks('P13'))
  })

  test('rejects a different batch at an acknowledged offset (P13)', () => {
    const story = new Story()
    story.acked('all', 0)
    expect(violation(() => story.read([story.send('all')], { at: 0 }))).toMatchObject(breaks('P13'))
  })

  test('rejects a record at or beyond the high watermark (P13)', () => {
    const story = new Story()
    expect(violation(() => story.read([story.send('all')], { at: 0, end: 0 }))).toMatchObject(breaks('P13'))
  })

  test('rejects bytes that no producer sent (S1)', () => {
    const story = new Story()
    const damaged = placed(story.send('all'), 0, 0)
    damaged[damaged.length - 2]! ^= 1
    const take = (): number => story.history.take(damaged, { fetchOffset: 0, highWatermark: 1 })
    expect(violation(take)).toMatchObject(breaks('S1'))
  })

  test('rejects a duplicate from an idempotent producer (T1)', () => {
    const story = new Story()
    const send = story.send('idempotent')
    story.history.attempt(send)
    expect(violation(() => story.read([send, send], { at: 0 }))).toMatchObject(breaks('T1'))
  })

  test('rejects a duplicate of a batch that was sent once (duplicate)', () => {
    const story = new Story()
    const send = story.send('all')
    expect(violation(() => story.read([send, send], { at: 0 }))).toMatchObject(breaks('duplicate'))
  })

  test('rejects reading a batch whose write definitely failed (P4)', () => {
    const story = new Story()
    const send = story.send('all')
    story.history.failed(send, ErrorCode.NOT_ENOUGH_REPLICAS)
    expect(violation(() => story.read([send], { at: 0 }))).toMatchObject(breaks('P4'))
  })

  test('rejects a definite failure for a batch that has been read (P4)', () => {
    const story = new Story()
    const send = story.send('all')
    story.read([send], { at: 0 })
    const refuse = (): void => story.history.failed(send, ErrorCode.NOT_ENOUGH_REPLICAS)
    expect(violation(refuse)).toMatchObject(breaks('P4'))
  })

  test('does not treat an error after the append as a definite failure', () => {
    const story = new Story()
    const send = story.send('all')
    story.history.failed(send, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND)
    expect(story.read([send], { at: 0 })).toBe(1)
  })

  test('rejects a retry that is acknowledged at a different offset than the original (B26)', () => {
    const story = new Story()
    const send = story.send('idempotent')
    story.read([send], { at: 0 })
    story.history.attempt(send)
    expect(violation(() => story.history.acknowledged(send, 1))).toMatchObject(breaks('B26'))
  })

  test('rejects a record that is read at a different offset than was acknowledged (ack-offset mismatch)', () => {
    const story = new Story()
    const send = story.acked('all', 5)
    expect(violation(() => story.read([send], { at: 4 }))).toMatchObject(breaks('ack-offset mismatch'))
  })

  test('rejects a spurious offset 0 in an acknowledgement', () => {
    const story = new Story()
    story.acked('all', 0)
    expect(violation(() => story.acked('all', 0))).toMatchObject(breaks('P13'))
  })

  test('rejects an acknowledgement without an offset (B29)', () => {
    expect(violation(() => new Story().acked('all', -1))).toMatchObject(breaks('B29'))
  })

  test('rejects a read that skips records, goes backwards or misses its fetch offset (poll-skip)', () => {
    const story = new Story()
    const [one, two] = [story.send('all'), story.send('all')]
    const take = (batches: readonly Buffer[]) => () =>
      story.history.take(Buffer.concat(batches), { fetchOffset: 0, highWatermark: 9 })
    expect(violation(take([placed(one, 0, 0), placed(two, 2, 0)]))).toMatchObject(breaks('poll-skip'))
    expect(violation(take([placed(one, 0, 0), placed(one, 0, 0)]))).toMatchObject(breaks('poll-skip'))
    expect(violation(take([placed(two, 3, 0)]))).toMatchObject(breaks('poll-skip'))
  })
})

describe('the final check', () => {
  test('reports an acknowledged batch beyond the end as lost (P3)', () => {
    const story = new Story()
    const first = story.acked('all', 0)
    story.acked('all', 1)
    story.read([first], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 1 }))).toMatchObject(breaks('P3'))
  })

  test('rejects a log that ends in the middle of an acknowledged batch (P3)', () => {
    const story = new Story()
    story.read([story.acked('idempotent', 0, { records: 3 })], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 2 }))).toMatchObject(breaks('P3'))
  })

  test('rejects the loss of a batch that was read (P13)', () => {
    const story = new Story()
    const [one, two] = [story.send('one'), story.send('one')]
    story.read([one, two], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 1 }))).toMatchObject(breaks('P13'))
  })

  test('rejects a gap in the offsets that were read (P13)', () => {
    const story = new Story()
    story.read([story.send('all')], { at: 1 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 2 }))).toMatchObject(breaks('P13'))
  })

  test("rejects a gap in a producer's sequence numbers (T1)", () => {
    const story = new Story()
    const [one, three] = [story.send('idempotent'), story.send('idempotent', { sequence: 2 })]
    story.read([one, three], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 2 }))).toMatchObject(breaks('T1'))
  })

  test('rejects a producer that does not start at sequence 0 (T1)', () => {
    const story = new Story()
    story.read([story.send('idempotent', { sequence: 1 })], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 1 }))).toMatchObject(breaks('T1'))
  })

  test('rejects an older epoch after a newer one (T2)', () => {
    const story = new Story()
    const newer = story.send('idempotent', { epoch: 1, sequence: 0 })
    const older = story.send('idempotent', { epoch: 0, sequence: 0 })
    story.read([newer, older], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 2 }))).toMatchObject(breaks('T2'))
  })

  test('allows a new epoch to restart at sequence 0', () => {
    const story = new Story()
    const older = story.send('idempotent', { epoch: 0, sequence: 0 })
    const newer = story.send('idempotent', { epoch: 1, sequence: 0 })
    story.read([older, newer], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 2 }))).toBeUndefined()
  })

  test("rejects a producer's batches in a different order than they were created (T1)", () => {
    const story = new Story()
    const later = story.send('idempotent', { number: 9 })
    const earlier = story.send('idempotent', { number: 8 })
    story.history.acknowledged(later, 0)
    story.history.acknowledged(earlier, 1)
    story.read([later, earlier], { at: 0 })
    expect(violation(() => checkFinal(story.history, { start: 0, end: 2 }))).toMatchObject(breaks('T1'))
  })
})

describe('the end offset check', () => {
  test('rejects an end offset that decreases within a leader epoch (P12)', () => {
    const { claims } = new Story().history
    claims.answer(claims.ask(), { leaderEpoch: 3, claimed: 5, who: 'a' })
    const again = (): void => claims.answer(claims.ask(), { leaderEpoch: 3, claimed: 4, who: 'b' })
    expect(violation(again)).toMatchObject(breaks('P12'))
  })

  test('allows a lower end offset in the response to an earlier request', () => {
    const { claims } = new Story().history
    const early = claims.ask()
    claims.answer(claims.ask(), { leaderEpoch: 3, claimed: 5, who: 'a' })
    expect(violation(() => claims.answer(early, { leaderEpoch: 3, claimed: 4, who: 'b' }))).toBeUndefined()
  })

  test.each([
    { leaderEpoch: 4, verdict: 'P12', why: 'rejects a later leader that does not know an acknowledged record' },
    { leaderEpoch: 3, verdict: 'P12', why: 'rejects a leader that does not know a record that it acknowledged' },
    { leaderEpoch: 2, verdict: undefined, why: 'allows an earlier leader not to know an acknowledged record' }
  ])('$why', ({ leaderEpoch, verdict }) => {
    const story = new Story()
    const send = story.acked('all', 0)
    const { claims } = story.history
    claims.answer(claims.ask(), { leaderEpoch, claimed: 0, who: 'asker' })
    story.read([send], { at: 0, epoch: 3 })
    const found = violation(() => checkFinal(story.history, { start: 0, end: 1 }))
    if (verdict === undefined) expect(found).toBeUndefined()
    else expect(found).toMatchObject(breaks(verdict))
  })
})
