import { ErrorCode } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { loaded } from '../support/coordinator-story.ts'
import { batch, keyOf, PRUNE_MS, ShareStateStory, ticketOf } from '../support/share-state-story.ts'

const perSnapshot = (count: number) => ({ 'share.coordinator.snapshot.update.records.per.snapshot': count })
const typesIn = (story: ShareStateStory): string => story.records.map(({ type }) => type[0]).join('')
const everyOther = (count: number) =>
  Array.from({ length: count }, (_, index) => batch(2 * index + 1, 2 * index + 1, 2))

describe('snapshots', () => {
  test('share.coordinator.snapshot.update.records.per.snapshot: a snapshot is written after that many updates', async () => {
    const story = await ShareStateStory.inUse(perSnapshot(3))
    for (let offset = 1; offset <= 6; offset++) await story.write({ stateBatches: [batch(offset, offset, 2)] })
    expect(typesIn(story)).toBe('suuusuuusu')
    expect(story.records.at(-2)).toMatchObject({
      value: { snapshotEpoch: 2, leaderEpoch: 5, stateBatches: [batch(1, 5, 2)] }
    })
    expect(story.records.at(-1)).toMatchObject({ value: { snapshotEpoch: 2 } })
  })

  test('when the state is large, a snapshot is no larger than the total size of the updates since the previous snapshot', async () => {
    const story = await ShareStateStory.inUse(perSnapshot(3))
    await story.write({ stateBatches: everyOther(1000) })
    for (let count = 0; count < 500; count++) await story.write({ stateBatches: [batch(0, 0, 0)] })
    expect(typesIn(story)).toMatch(/^su{3}su{200,205}su{200,205}su+$/)
  })

  test('a write still succeeds if its snapshot is too large for the topic, and the snapshot is not retried immediately', async () => {
    const story = await ShareStateStory.inUse(perSnapshot(3))
    await story.write({ stateBatches: everyOther(30_000) })
    const written = story.beginWrite({})
    story.log.commit()
    story.time.advance(0)
    story.log.refuse(ErrorCode.MESSAGE_TOO_LARGE)
    expect([(await written).errorCode, await story.write({})]).toEqual([ErrorCode.NONE, ErrorCode.NONE])
    expect(typesIn(story)).toBe('suuuu')
  })
})

describe('pruning', () => {
  test('share.coordinator.state.topic.prune.interval.ms: an idle state is reduced to a snapshot after two intervals', async () => {
    const story = await ShareStateStory.inUse({ 'share.coordinator.state.topic.prune.interval.ms': 1000 })
    await story.write({ startOffset: 3, stateBatches: [batch(4, 5, 2)] })
    await story.initialize(1, 0, keyOf(1))
    await story.answer(story.coordinator.delete(keyOf(1), ticketOf()))
    await story.prune(1000)
    await story.prune(999)
    expect(typesIn(story)).toBe('suust')
    await story.prune(1)
    expect(typesIn(story)).toBe('s')
    await story.failOver()
    expect(await story.read()).toMatchObject({ startOffset: 3, stateBatches: [batch(4, 5, 2)] })
  })

  test('an unchanged log is not rewritten, even by the next coordinator', async () => {
    const story = await ShareStateStory.inUse()
    await story.prune()
    await story.prune()
    const end = await story.log.highWatermark()
    for (let round = 0; round < 6; round++) await (round === 3 ? story.failOver() : story.prune())
    expect(await story.log.highWatermark()).toBe(end)
  })

  test('nothing is removed until the new snapshots are committed', async () => {
    const story = await ShareStateStory.inUse()
    await story.prune()
    await story.beginPruning()
    story.log.refuse(ErrorCode.NOT_ENOUGH_REPLICAS)
    await loaded()
    expect(typesIn(story)).toBe('su')
    await story.prune()
    await story.prune()
    expect(typesIn(story)).toBe('s')
  })

  test('many states are rewritten in several batches', async () => {
    const story = await ShareStateStory.leading()
    const start = { stateEpoch: 1, startOffset: 0, ticket: ticketOf() }
    await story.answer(
      Promise.all(Array.from({ length: 6000 }, (_, index) => story.coordinator.initialize(keyOf(index), start)))
    )
    await story.prune()
    await story.prune()
    expect([story.log.batches.length, story.records.length]).toEqual([3, 6000])
  })

  test('after any failure, the next coordinator finds every confirmed write', async () => {
    const step = fc.constantFrom(
      'write',
      'write',
      'commit',
      'commit',
      'commit',
      'refuse',
      'time out',
      'prune',
      'prune',
      'fail over'
    )
    const property = fc.asyncProperty(fc.array(step, { minLength: 30, maxLength: 60 }), async (steps) => {
      const story = await ShareStateStory.inUse(perSnapshot(4))
      const confirmed: number[] = []
      for (const [index, what] of steps.entries()) {
        if (what === 'write') {
          const written = story.beginWrite({ stateBatches: [batch(2 * index, 2 * index, 2)] })
          void written.then(({ errorCode }) => errorCode === ErrorCode.NONE && confirmed.push(2 * index))
        } else if (what === 'prune') story.time.advance(PRUNE_MS)
        else if (what === 'fail over') await story.failOver()
        else if (story.log.pending.length === 0) continue
        else if (what === 'commit') story.log.commit()
        else if (what === 'refuse') story.log.refuse(ErrorCode.NOT_ENOUGH_REPLICAS)
        else story.log.timeOut()
        await loaded()
        story.time.advance(0)
      }
      await story.failOver()
      const { errorCode, stateBatches } = await story.read()
      expect(errorCode).toBe(ErrorCode.NONE)
      expect(stateBatches.map(({ firstOffset }) => firstOffset)).toEqual(expect.arrayContaining(confirmed))
    })
    await fc.assert(property, { numRuns: 150 })
  })
})
