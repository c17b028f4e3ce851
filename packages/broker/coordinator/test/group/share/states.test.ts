import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { ShareStory, unavailable } from '../../support/share-story.ts'

describe('the state of a partition', () => {
  test('before the partition is assigned, the state is first marked as initializing, then created, and finally marked as initialized', () => {
    const story = ShareStory.with({ t: 2 })
    story.holdAppends()
    const joined = story.askToEnter('a')
    expect(story.states).toEqual({ initializing: ['t-0', 't-1'], initialized: [], deleting: [] })
    expect(story.calls).toEqual([])
    story.commit()
    expect(story.calls).toEqual(['t-0 at -1', 't-1 at -1'])
    expect(story.stateEpoch).toBe(story.describeShare().groupEpoch)
    story.finishTask()
    expect(story.states).toEqual({ initializing: [], initialized: ['t-0', 't-1'], deleting: [] })
    expect(joined.response).toBeUndefined()
    story.commit()
    expect(story.told(joined.response)).toEqual(['t-0', 't-1'])
  })

  test('kafka#19781: is created once when two members join concurrently', () => {
    const story = ShareStory.with({ t: 2 })
    const responses = [story.askToEnter('a'), story.askToEnter('b')]
    expect(story.tasks).toHaveLength(1)
    story.finishTask()
    expect(responses.map(({ response }) => story.told(response))).toEqual([['t-0'], ['t-1']])
    expect(story.tasks).toEqual([])
  })

  test('kafka#19781: is created again after a timeout, with an epoch that fences the attempt that timed out', () => {
    const story = ShareStory.with({ t: 1 })
    story.askToEnter('a')
    const { stateEpoch } = story
    story.advance(29_999)
    expect(story.tasks).toHaveLength(1)
    story.advance(1000)
    story.finishTask()
    expect(story.states.initialized).toEqual([])
    expect(story.stateEpoch).toBeGreaterThan(stateEpoch)
    story.finishTask()
    expect(story.states.initialized).toEqual(['t-0'])
  })

  test('can delay a heartbeat response by at most two seconds; after that, the member gets a response with a short heartbeat interval', () => {
    const story = ShareStory.with({ t: 1 })
    const joined = story.askToEnter('a')
    story.advance(2000)
    expect(joined.response).toMatchObject({ heartbeatIntervalMs: 500, assignment: { topicPartitions: [] } })
    story.finishTask()
    const response = story.beat('a', { memberEpoch: joined.response!.memberEpoch })
    expect([story.told(response), response.heartbeatIntervalMs]).toEqual([['t-0'], 5000])
  })

  test('if the state cannot be created, the attempt is retried with backoff, and other partitions are not blocked', () => {
    const story = ShareStory.with({ t: 2 })
    const joined = story.askToEnter('a')
    story.finishTask((partition) => (partition === 't-1' ? unavailable : undefined))
    expect(joined.response).toMatchObject({ errorCode: 0, errorMessage: 'too few brokers' })
    expect(story.told(joined.response)).toEqual(['t-0'])
    for (const pauseMs of [250, 500, 1000, 2000, 4000, 8000, 10_000, 10_000]) {
      story.advance(pauseMs - 1)
      expect(story.calls).toEqual([])
      story.advance(1)
      expect(story.calls).toEqual(['t-1 at -1'])
      story.finishTask(() => unavailable)
    }
    const told = story.history().events.filter(({ what }) => what === 'refused')
    expect(told.map(({ detail }) => detail)).toEqual([expect.stringContaining('too few brokers')])
  })

  test('is replaced if it is left over from an earlier group with the same name', () => {
    const story = ShareStory.with({ t: 1 })
    story.askToEnter('a')
    story.finishTask(() => ({ errorCode: ErrorCode.FENCED_STATE_EPOCH, errorMessage: null, stateEpoch: 900 }))
    story.advance(250)
    expect(story.stateEpoch).toBeGreaterThan(900)
  })

  test('is created by the next coordinator, which ignores results addressed to the previous coordinator', () => {
    const story = ShareStory.with({ t: 1 })
    story.askToEnter('a')
    const next = story.successor()
    expect(next.calls).toEqual(['t-0 at -1'])
    expect(next.stateEpoch).toBeGreaterThan(story.stateEpoch)
    next.tasks.unshift(story.tasks[0]!)
    next.finishTask()
    expect(next.states.initialized).toEqual([])
    expect(next.told(next.enter('a'))).toEqual(['t-0'])
  })

  test('is not created while share groups are disabled', () => {
    const story = ShareStory.with({ t: 1 })
    story.enter('a')
    story.whyNoShareGroups = 'off'
    const written = story.log.length
    story.createTopic('t', 2)
    expect([story.tasks, story.recordsSince(written)]).toEqual([[], []])
    story.whyNoShareGroups = undefined
    story.beat('a')
    expect(story.assignments()).toEqual({ a: ['t-0', 't-1'] })
  })
})

describe('topics', () => {
  test('a topic is assigned even if it is created after the member subscribes', () => {
    const story = ShareStory.with({})
    expect(story.enter('a')).toMatchObject({ memberEpoch: 2, assignment: { topicPartitions: [] } })
    story.createTopic('t', 1)
    story.finishTask()
    expect(story.told(story.beat('a'))).toEqual(['t-0'])
  })

  test('added partitions start at offset 0, even after a failover', () => {
    const story = ShareStory.with({ t: 1 })
    story.enter('a')
    story.createTopic('t', 3)
    for (const coordinator of [story, story.successor()]) {
      expect(coordinator.calls).toEqual(['t-1 at 0', 't-2 at 0'])
      coordinator.finishTask()
      expect(coordinator.assignments()).toEqual({ a: ['t-0', 't-1', 't-2'] })
    }
  })

  test('partitions that were added while the group was empty start at offset 0', () => {
    const story = ShareStory.with({ t: 1 })
    story.enter('a')
    story.exit('a')
    story.createTopic('t', 2)
    story.askToEnter('a')
    expect(story.calls).toEqual(['t-1 at 0'])
  })

  test('a deleted topic is dropped, and a recreated topic gets its start offsets from the config', () => {
    const story = ShareStory.with({ t: 2, u: 1 })
    story.enter('a', ['t', 'u'])
    story.deleteTopic('t')
    expect(story.states.initialized).toEqual(['u-0'])
    expect(story.told(story.beat('a'))).toEqual(['u-0'])
    story.createTopic('t', 1)
    expect(story.calls).toEqual(['t-0 at -1'])
  })

  test('a topic that was deleted while there was no coordinator is dropped', () => {
    const story = ShareStory.with({ t: 2 })
    story.enter('a')
    story.topics.delete('t')
    expect(story.successor().states.initialized).toEqual([])
  })

  test('a topic that is deleted during initialization is not assigned', () => {
    const story = ShareStory.with({ t: 2 })
    const joined = story.askToEnter('a')
    story.deleteTopic('t')
    expect(story.told(story.served(joined))).toEqual([])
    expect(story.states).toEqual({ initializing: [], initialized: [], deleting: [] })
  })
})
