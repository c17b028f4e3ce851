import { LeaderEpoch, NO_EPOCH } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { shareStateCodec } from '../../src/share/coordinator/record-codec.ts'
import { type RecordNote, REPLACES_STATE } from '../../src/share/share-states.ts'
import { batch, keyOf, ShareStateStory, ticketOf } from '../support/share-state-story.ts'

const key = keyOf()

describe('uninitialized state', () => {
  test('can be neither read nor written (kafka#19861)', async () => {
    const story = await ShareStateStory.leading()
    expect((await story.read()).errorCode).toBe(ErrorCode.INVALID_REQUEST)
    expect(await story.write({})).toBe(ErrorCode.INVALID_REQUEST)
    expect(story.records).toEqual([])
  })

  test('has a summary without a start offset, and can be deleted', async () => {
    const story = await ShareStateStory.leading()
    expect(await story.coordinator.readSummary(key)).toMatchObject({
      errorCode: 0,
      startOffset: -1,
      deliveryCompleteCount: -1
    })
    expect((await story.answer(story.coordinator.delete(key, ticketOf()))).errorCode).toBe(ErrorCode.NONE)
  })
})

describe('initializing a state', () => {
  test('replaces the entire state, and resets the leader epoch', async () => {
    const story = await ShareStateStory.inUse()
    await story.write({ startOffset: 50, deliveryCompleteCount: 1, stateBatches: [batch(51, 51, 2)] })
    await story.initialize(2, 7)
    const summary = { stateEpoch: 2, leaderEpoch: -1, startOffset: 7, deliveryCompleteCount: 0 }
    expect(await story.coordinator.readSummary(key)).toMatchObject(summary)
    expect(await story.read(3)).toMatchObject({ stateEpoch: 2, startOffset: 7, stateBatches: [] })
  })

  test('can start from a copied state, whose epoch lets a leader notice a truncation', async () => {
    const story = await ShareStateStory.leading()
    const stateBatches = [batch(0, 0, 0, 2), batch(1, 30, 2)]
    const start = { stateEpoch: 1, startOffset: 0, ticket: ticketOf() }
    const invalid = await story.coordinator.initialize(key, { ...start, stateBatches: [batch(3, 2, 2)] })
    expect(invalid.errorCode).toBe(ErrorCode.INVALID_REQUEST)
    await story.answer(story.coordinator.initialize(key, { ...start, stateBatches }))
    await story.failOver()
    expect(await story.coordinator.readSummary(key)).toMatchObject({ deliveryCompleteCount: 30, seenEndOffset: 31 })
    expect(await story.read()).toMatchObject({ stateBatches, logEpochs: [{ epoch: 5, startOffset: 0 }] })
  })

  test('preserves progress on a retry, and rejects an older epoch', async () => {
    const story = await ShareStateStory.inUse()
    await story.write({ startOffset: 50 })
    expect((await story.initialize(1, 0)).errorCode).toBe(ErrorCode.NONE)
    expect((await story.initialize(0, 0)).errorCode).toBe(ErrorCode.FENCED_STATE_EPOCH)
    expect(await story.coordinator.readSummary(key)).toMatchObject({ stateEpoch: 1, leaderEpoch: 5, startOffset: 50 })
  })

  test('does not confirm a retry before the first attempt is committed', async () => {
    const story = await ShareStateStory.leading()
    const attempts = [1, 2].map(() =>
      story.coordinator.initialize(key, { stateEpoch: 1, startOffset: 0, ticket: ticketOf() })
    )
    story.time.advance(0)
    story.log.refuse(ErrorCode.NOT_ENOUGH_REPLICAS)
    for (const { errorCode } of await Promise.all(attempts)) expect(errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  })
})

test('a read without an epoch changes nothing, and a failed attempt changes the revision', async () => {
  const story = await ShareStateStory.inUse()
  await story.write({ stateBatches: [batch(0, 0, 0, 1)] })
  const before = await story.coordinator.readSummary(key)
  expect(await story.coordinator.read(key, NO_EPOCH)).toMatchObject({ errorCode: 0, stateBatches: [batch(0, 0, 0, 1)] })
  expect(await story.coordinator.readSummary(key)).toEqual(before)
  await story.write({ stateBatches: [batch(0, 0, 0, 2)] })
  expect((await story.coordinator.readSummary(key)).revision).not.toBe(before.revision)
})

test('replacing the state can move the start offset backwards, and the change survives a failover', async () => {
  const story = await ShareStateStory.inUse()
  await story.write({ startOffset: 50, deliveryCompleteCount: 10, stateBatches: [batch(51, 60, 2)] })
  await story.write({ startOffset: 20, deliveryCompleteCount: REPLACES_STATE, stateBatches: [batch(22, 24, 2)] })
  await story.failOver()
  expect(await story.coordinator.readSummary(key)).toMatchObject({
    startOffset: 20,
    deliveryCompleteCount: 3,
    seenEndOffset: 25
  })
  expect(await story.read(6)).toMatchObject({ stateEpoch: 1, startOffset: 20, stateBatches: [batch(22, 24, 2)] })
})

describe('what a state knows besides its ranges', () => {
  const note = (offset: number, revision: number, errorText: string): RecordNote => ({
    offset,
    revision,
    failedAttempt: 1,
    errorText,
    cause: '',
    undeliveredAttempt: 0
  })
  const epochs = [
    { epoch: 5, startOffset: 0 },
    { epoch: 6, startOffset: 9 }
  ]

  test.each([1, 500])(
    'survives late writes, reads, pruning and failovers, with a snapshot every %i updates',
    async (count) => {
      const story = await ShareStateStory.inUse({ 'share.coordinator.snapshot.update.records.per.snapshot': count })
      const first = {
        logEpochs: epochs.slice(0, 1),
        notes: [0, 1, 2, 3].map((offset) => note(offset, offset + 1, 'first'))
      }
      await story.write(first)
      await story.write({
        startOffset: 1,
        stateBatches: [batch(2, 2, 2)],
        logEpochs: epochs,
        notes: [note(1, 5, 'second')]
      })
      await story.write(first)
      for (const leaderEpoch of [7, 8, 9]) {
        await story.failOver()
        expect(await story.read(leaderEpoch)).toMatchObject({
          logEpochs: epochs,
          notes: [note(3, 4, 'first'), note(1, 5, 'second')]
        })
        await story.prune()
        await story.prune()
      }
    }
  )

  test('keeps only the newest 4 MiB of notes', async () => {
    const story = await ShareStateStory.inUse()
    for (let offset = 0; offset < 5; offset++) await story.write({ notes: [note(offset, offset + 1, 'x'.repeat(1e6))] })
    expect((await story.read()).notes.map(({ offset }) => offset)).toEqual([1, 2, 3, 4])
  })

  test('a reset remembers the leader epoch of its offset, and a write from an older broker clears the epochs', async () => {
    const story = await ShareStateStory.inUse()
    await story.initialize(2, 7)
    expect((await story.read()).logEpochs).toEqual([{ epoch: 5, startOffset: 7 }])
    await story.write({ stateEpoch: 2, startOffset: 20 })
    expect((await story.read()).logEpochs).toEqual([])
  })
})

describe('fencing', () => {
  test.each([
    ['a former coordinator', ticketOf(2, 900)],
    ['the same coordinator', ticketOf(3, 10)]
  ])('a late call of %s does not change the state of a new group with the same name', async (_, late) => {
    const story = await ShareStateStory.leading()
    const { coordinator } = story
    await story.answer(coordinator.initialize(key, { stateEpoch: 1, startOffset: 4, ticket: ticketOf(3, 11) }))
    await story.failOver()
    const calls = [
      coordinator.delete(key, late),
      coordinator.initialize(key, { stateEpoch: 9, startOffset: 70, ticket: late })
    ]
    for (const { errorCode } of await story.answer(Promise.all(calls)))
      expect(errorCode).toBe(ErrorCode.FENCED_STATE_EPOCH)
    expect(await coordinator.readSummary(key)).toMatchObject({ stateEpoch: 1, startOffset: 4 })
    await story.answer(coordinator.delete(key, ticketOf(3, 12)))
    expect((await coordinator.readSummary(key)).startOffset).toBe(-1)
  })

  test('a new group does not inherit a leftover state that has the same state epoch', async () => {
    const story = await ShareStateStory.inUse()
    await story.write({ startOffset: 50 })
    await story.answer(story.coordinator.initialize(key, { stateEpoch: 1, startOffset: 0, ticket: ticketOf(1) }))
    expect((await story.read()).startOffset).toBe(0)
  })

  test('a read fences older leaders, even after a failover', async () => {
    const story = await ShareStateStory.inUse()
    await story.read(6)
    await story.failOver()
    expect((await story.coordinator.readSummary(key)).leaderEpoch).toBe(6)
    expect(await story.write({ leaderEpoch: 5 })).toBe(ErrorCode.FENCED_LEADER_EPOCH)
    expect((await story.read(5)).errorCode).toBe(ErrorCode.FENCED_LEADER_EPOCH)
    expect(await story.write({ leaderEpoch: 6 })).toBe(ErrorCode.NONE)
  })

  test('altering offsets fences a leader until it reads the new state', async () => {
    const story = await ShareStateStory.inUse()
    await story.initialize(2, 7)
    expect(await story.write({ startOffset: 50 })).toBe(ErrorCode.FENCED_STATE_EPOCH)
    await story.read()
    expect(await story.write({ startOffset: 50 })).toBe(ErrorCode.FENCED_STATE_EPOCH)
    expect(await story.write({ startOffset: 8, stateEpoch: 2 })).toBe(ErrorCode.NONE)
  })

  test('a recreated group does not receive writes meant for its predecessor, even if the epoch is the same', async () => {
    const story = await ShareStateStory.inUse()
    await story.answer(story.coordinator.delete(key, ticketOf()))
    expect(await story.write({ startOffset: 50 })).toBe(ErrorCode.INVALID_REQUEST)
    await story.initialize(1, 0)
    expect(await story.write({ startOffset: 50 })).toBe(ErrorCode.FENCED_STATE_EPOCH)
  })
})

describe('a write', () => {
  test('never moves the start offset or the completed count backwards, even if the write is delayed', async () => {
    const story = await ShareStateStory.inUse()
    await story.write({ startOffset: 10, deliveryCompleteCount: 2, stateBatches: [batch(11, 12, 2)] })
    await story.write({ startOffset: 10, deliveryCompleteCount: 1, stateBatches: [batch(11, 11, 2), batch(12, 12, 0)] })
    await story.write({ startOffset: 0, deliveryCompleteCount: 9, stateBatches: [batch(1, 9, 2)] })
    await story.failOver()
    expect(await story.coordinator.readSummary(key)).toMatchObject({
      startOffset: 10,
      deliveryCompleteCount: 2,
      seenEndOffset: 13
    })
    expect((await story.read()).stateBatches).toEqual([batch(11, 12, 2)])
  })

  test.each([batch(5, 4, 2), batch(-1, 4, 2), batch(1, 4, 1), batch(1, 4, 2, -1)])(
    'is rejected if it contains the change %j',
    async (invalid) => {
      const story = await ShareStateStory.inUse()
      expect(await story.write({ stateBatches: [invalid] })).toBe(ErrorCode.INVALID_REQUEST)
    }
  )

  test('has no visible effect if the log rejects it', async () => {
    const story = await ShareStateStory.inUse()
    const written = story.beginWrite({ startOffset: 10, stateBatches: [batch(11, 12, 2)] })
    const read = story.coordinator.read(key, LeaderEpoch(5))
    expect((await story.coordinator.readSummary(key)).startOffset).toBe(0)
    story.log.refuse(ErrorCode.NOT_ENOUGH_REPLICAS)
    const refused = {
      errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
      errorMessage: expect.stringContaining('NOT_ENOUGH_REPLICAS')
    }
    expect([await written, await read]).toMatchObject([refused, refused])
    expect(await story.read()).toMatchObject({ startOffset: 0, stateBatches: [] })
  })
})

test.each(['immediately', 'by the next coordinator'])('the states of a deleted topic are removed %s', async (when) => {
  const story = await ShareStateStory.inUse()
  story.topicExists = false
  if (when === 'immediately') story.coordinator.onTopicsDeleted()
  else await story.failOver()
  story.settle()
  expect(story.records.at(-1)).toEqual({ type: 'tombstone', key })
  expect(await story.write({})).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  expect((await story.initialize(2, 0)).errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
})

test('each key starts with its record type, and a tombstone of either type deletes the state', () => {
  const fields = ['0007776f726b657273', 'ababcccdeeff00112233445566778899', '00000000'].join('')
  expect(shareStateCodec.encode({ type: 'tombstone', key }).key.toString('hex')).toBe(`0000${fields}`)
  const decoded = (type: string) => shareStateCodec.decode(Buffer.from(type + fields, 'hex'), null)
  expect(['0000', '0001', '0002'].map(decoded)).toEqual([
    { type: 'tombstone', key },
    { type: 'tombstone', key },
    undefined
  ])
})
