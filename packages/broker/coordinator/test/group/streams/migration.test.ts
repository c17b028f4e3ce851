import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import type { Misplaced } from '../../../src/relocation/inputs.ts'
import type { GroupRecord } from '../../../src/group/records.ts'
import { StoryConsumer } from '../../support/consumer.ts'
import { compacted, counting, StreamsStory, thread, topologyOf } from '../../support/streams-story.ts'

const typesIn = (story: StreamsStory) => story.list().map(({ groupType }) => groupType)
const isOfStreams = ({ type }: GroupRecord): boolean => type.startsWith('streams-')

function startClassic(story: StreamsStory): string {
  const joined = story.joinTwice().response!
  story.sync(joined)
  return joined.memberId
}

describe('changing the protocol', () => {
  test('an empty classic group can be converted to a streams group and back, and its offsets survive compaction', () => {
    let story = new StreamsStory()
    story.leave(startClassic(story))
    story.commitOffsets({ in: [7] })
    const [a] = story.start(thread('a'))
    // The offsets now precede all records of the group (KAFKA-20254).
    story = story.reload(compacted(story.log))
    expect([typesIn(story), story.offsets(), story.log[0]!.type]).toEqual([['streams'], { 'in-0': 7 }, 'offset'])
    expect(story.log.filter(({ type }) => type === 'group')).toEqual([])
    story.beat(a, { memberEpoch: -1 })
    startClassic(story)
    expect(compacted(story.log).filter(isOfStreams)).toEqual([])
    story = story.reload(compacted(story.log))
    expect([typesIn(story), story.offsets()]).toEqual([['classic'], { 'in-0': 7 }])
  })

  test('a classic group with members rejects a streams member, and the error says how long to wait', () => {
    const story = new StreamsStory()
    startClassic(story)
    expect(story.enter(thread('a'))).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: expect.stringContaining('wait for their session timeout (10 s)')
    })
    story.advance(10_000)
    expect(story.enter(thread('a')).errorCode).toBe(ErrorCode.NONE)
  })

  test('a streams group with members refuses classic members and consumers', () => {
    const story = new StreamsStory()
    story.start(thread('a'))
    expect(story.join().errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
    expect(new StoryConsumer('c').join(story)).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: expect.stringContaining('It is a streams group')
    })
  })

  test('a consumer group refuses a streams member', () => {
    const story = new StreamsStory()
    new StoryConsumer('c').join(story)
    expect(story.enter(thread('a'))).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: expect.stringContaining('It is a consumer group')
    })
  })

  test('if the log rejects a conversion, the group keeps its type', () => {
    const story = new StreamsStory()
    story.leave(startClassic(story))
    story.holdAppends()
    story.send(thread('a').joinRequest())
    story.refuse()
    expect([typesIn(story), story.core.state.streamsSoftState.size]).toEqual([['classic'], 0])

    const other = new StreamsStory()
    other.beat(other.start(thread('a'))[0], { memberEpoch: -1 })
    other.holdAppends()
    other.joinTwice()
    other.refuse()
    expect([typesIn(other), other.core.state.classicGroups.size]).toEqual([['streams'], 0])
  })
})

describe('changing the topology', () => {
  const changed = topologyOf({ sourceTopics: ['in'] }, { sourceTopics: ['log'] })

  test('a group with members rejects a changed topology, and the error explains what differs and what to do', () => {
    const story = new StreamsStory()
    story.start(thread('a'))
    expect(story.enter(thread('b', { topology: changed }))).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: expect.stringMatching(/differs .*: .*ubtopology.*Stop all instances/)
    })
    expect(story.enter(thread('b', { topology: { ...counting, epoch: 1 } })).errorMessage).toContain(
      'its epoch is 1 instead of 0'
    )
    expect(story.describeStreams().members).toHaveLength(1)
  })

  test('an empty group takes the new topology and keeps its offsets', () => {
    const story = new StreamsStory()
    story.commitOffsets({ in: [7] })
    story.beat(story.start(thread('a'))[0], { memberEpoch: -1 })
    const [b] = story.start(thread('b', { topology: changed }))
    expect([b.active, story.offsets()]).toEqual([['0_0', '0_1', '1_0', '1_1'], { 'in-0': 7 }])
    expect(story.reload().describeStreams().topology?.subtopologies).toHaveLength(2)
    expect(story.history().events.map(({ detail }) => detail)).toContainEqual(
      expect.stringContaining('the topology changed')
    )
  })
})

describe('a log in which two kinds of groups have the same id, without tombstones in between', () => {
  const logOf = (fill: (story: StreamsStory) => unknown): GroupRecord[] => {
    const story = new StreamsStory()
    fill(story)
    return story.log
  }
  const logs = {
    streams: logOf((story) => story.start(thread('a'), thread('b'))),
    classic: logOf(startClassic),
    consumer: logOf((story) => new StoryConsumer('c').join(story))
  }

  test.each([
    ['streams', 'classic'],
    ['streams', 'consumer'],
    ['classic', 'streams'],
    ['consumer', 'streams']
  ] as const)(
    '%s followed by %s: the later group wins, and the tombstones for the earlier group are written only once',
    (earlier, later) => {
      const story = new StreamsStory({}, [...logs[earlier], ...logs[later]])
      expect(story.list()).toMatchObject([{ groupType: later, groupState: 'Stable' }])
      expect(compacted(story.log)).toEqual(compacted(logs[later]))
      expect(story.reload().log).toHaveLength(story.log.length)
    }
  )

  test('tombstones that the log rejected are written by the next sweep, except for keys that are in use again', () => {
    const story = new StreamsStory({ 'offsets.retention.check.interval.ms': 20_000 })
    story.holdAppends()
    for (const record of [...logs.streams, ...logs.classic]) story.core.replay(record)
    story.core.undoLog.commit(story.core.undoLog.position)
    story.commitOffsets({ in: [7] })
    story.commit()
    story.advance(20_000)
    story.refuse()
    story.send(thread('a').joinRequest())
    story.commit()
    story.advance(20_000)
    expect(story.held.flatMap(({ records }) => records)).toMatchObject(
      Array.from({ length: 3 }, () => ({ member: 'b', value: null }))
    )
  })
})

test('a group in the wrong partition is relocated with its topology and offsets, but without its members', () => {
  const story = new StreamsStory()
  story.commitOffsets({ in: [7] })
  story.start(thread('a'))
  const { response } = story.ask<readonly Misplaced<GroupRecord>[] | number>((requestId) => ({
    type: 'list-misplaced',
    requestId,
    isMisplaced: () => true
  }))
  const adopted = story.reload((response as readonly Misplaced<GroupRecord>[])[0]!.records)
  expect(adopted.describeStreams()).toMatchObject({ groupState: 'Empty', topology: { epoch: 0 } })
  expect([adopted.start(thread('a'))[0].active.length, adopted.offsets()]).toEqual([2, { 'in-0': 7 }])
})
