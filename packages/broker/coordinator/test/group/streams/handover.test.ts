import { describe, expect, test } from '@jest/globals'
import { StreamsStory, thread } from '../../support/streams-story.ts'

const behindBy = (lag: number) => ({
  taskOffsets: [{ subtopologyId: '0', partition: 1, offset: 50_000 - lag }],
  taskEndOffsets: [{ subtopologyId: '0', partition: 1, offset: 50_000 }]
})

/** Member a runs both tasks, and member b has just joined. */
function scaledOut(version = 1) {
  const story = new StreamsStory({ 'group.streams.num.warmup.replicas': 2 })
  const [a] = story.start(thread('a'))
  const b = thread('b')
  story.enter(b, {}, version)
  story.beat(a)
  return { story, a, b }
}

describe('a stateful task that moves to another process', () => {
  test('keeps running until its warm-up has caught up, and the warm-up becomes active without being revoked', () => {
    const { story, a, b } = scaledOut()
    story.beat(b, behindBy(10_001))
    story.settle(a, b)
    expect([a.active, b.active, b.warmup]).toEqual([['0_0', '0_1'], [], ['0_1']])
    const { groupEpoch } = story.describeStreams()
    story.beat(b, behindBy(10_000))
    story.beat(a)
    story.beat(b)
    expect([a.active, b.active, b.warmup]).toEqual([['0_0'], [], ['0_1']])
    story.beat(a)
    story.beat(b)
    expect([b.active, b.warmup]).toEqual([['0_1'], []])
    story.settle(a, b)
    expect(story.describeStreams().groupEpoch).toBe(groupEpoch + 1)
  })

  test('keeps its warm-up through a failover and a rebalance, and is then handed over by the new coordinator', () => {
    const { story: before, a, b } = scaledOut()
    const story = before.reload()
    story.beat(a, { rackId: 'moved' })
    story.settle(a, b)
    expect(b.warmup).toEqual(['0_1'])
    story.beat(b, behindBy(0))
    story.settle(a, b)
    expect([a.active, b.active]).toEqual([['0_0'], ['0_1']])
  })

  test.each([
    ['stand still', 0, 10],
    ['keep growing quickly', 10_001, 600]
  ])('is eventually handed over if its end offset stays unknown and its offsets %s', (_, step, seconds) => {
    const { story, a, b } = scaledOut()
    const taskEndOffsets = [{ subtopologyId: '0', partition: 1, offset: 2 ** 63 }]
    for (let second = 0; second <= seconds; second += 10) {
      expect(a.active).toEqual(['0_0', '0_1'])
      const taskOffsets = [{ subtopologyId: '0', partition: 1, offset: (step * second) / 10 }]
      expect(story.beat(b, { taskOffsets, taskEndOffsets }).taskOffsetIntervalMs).toBeLessThan(1000)
      story.settle(a, b)
      story.advance(10_000)
    }
    expect([a.active, b.active]).toEqual([['0_0'], ['0_1']])
    expect(story.beat(b).taskOffsetIntervalMs).toBe(60_000)
  })

  const at = (offset: number) => [{ subtopologyId: '0', partition: 1, offset }]
  test.each([
    ['nothing', {}, 600],
    ['only the offset', { taskOffsets: at(7) }, 600],
    ['only the end offset', { taskEndOffsets: at(0) }, 10],
    ['only an unknown end offset', { taskEndOffsets: at(2 ** 63) }, 10],
    ['an unknown offset', { taskOffsets: at(-3), taskEndOffsets: at(50_000) }, 10],
    ['two unknown offsets', { taskOffsets: at(2 ** 63), taskEndOffsets: at(2 ** 63) }, 10]
  ])('is handed over even if the new owner reports %s', (_, report, seconds) => {
    const { story, a, b } = scaledOut()
    for (let second = 0; second <= seconds; second += 10) {
      expect(a.active).toEqual(['0_0', '0_1'])
      story.beat(b, report)
      story.settle(a, b)
      story.advance(10_000)
    }
    expect([a.active, b.active]).toEqual([['0_0'], ['0_1']])
  })

  test('is not handed over until its progress has been measured for a full period after the new owner first reports it', () => {
    const { story, a, b } = scaledOut()
    story.beat(b)
    story.advance(30_000)
    story.beat(b, { taskOffsets: at(0), taskEndOffsets: at(2 ** 63) })
    story.advance(9000)
    story.settle(a, b)
    expect(b.warmup).toEqual(['0_1'])
    story.advance(1000)
    story.settle(b, a)
    expect(b.active).toEqual(['0_1'])
  })

  test('is never sent as a warm-up task to a member that uses v0, even if a new coordinator does not know its version yet', () => {
    const settings = { 'group.streams.num.warmup.replicas': 2, 'group.streams.assignment.interval.ms': 1000 }
    const before = new StreamsStory(settings)
    const [a] = before.start(thread('a'))
    const b = thread('b')
    before.enter(b, {}, 0)
    const story = before.reload()
    story.advance(1000)
    story.beat(a)
    expect(story.describeStreams().members[1]!.targetAssignment.warmupTasks).toHaveLength(1)
    for (let round = 0; round < 4; round++) {
      story.beat(b, {}, 0)
      expect(b.warmup).toEqual([])
      story.beat(a)
      story.advance(1000)
    }
    expect([a.active, b.active]).toEqual([['0_0'], ['0_1']])
  })

  test('moves immediately if the new owner uses heartbeat v0 and therefore cannot report its lag', () => {
    const { a, b } = scaledOut(0)
    expect([a.active, b.warmup]).toEqual([['0_0'], []])
  })

  test('moves immediately if its owner leaves during the warm-up', () => {
    const { story, a, b } = scaledOut()
    story.beat(a, { memberEpoch: -1 })
    story.beat(b)
    expect([b.active, b.warmup]).toEqual([['0_0', '0_1'], []])
  })
})
