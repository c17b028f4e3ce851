import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { StoryConsumer, withTopics } from '../support/consumer.ts'
import { GroupStory } from '../support/group-story.ts'

const storyOf = (...[settings]: ConstructorParameters<typeof GroupStory>): GroupStory =>
  withTopics(new GroupStory(settings), { t: 4 })

test("group.min.session.timeout.ms, group.max.session.timeout.ms: a classic member's session timeout must be within the limits", () => {
  const story = new GroupStory({ 'group.min.session.timeout.ms': 100, 'group.max.session.timeout.ms': 200 })
  const codes = [99, 100, 200, 201].map((sessionTimeoutMs) => story.join({ sessionTimeoutMs }).errorCode)
  const { INVALID_SESSION_TIMEOUT: invalid, MEMBER_ID_REQUIRED: fine } = ErrorCode
  expect(codes).toEqual([invalid, fine, fine, invalid])
})

test('offsets.retention.check.interval.ms: expired offsets are removed at the next check', () => {
  const story = new GroupStory({ 'offsets.retention.minutes': 1, 'offsets.retention.check.interval.ms': 600_000 })
  story.commitOffsets({ t: [1] })
  story.advance(599_000)
  expect(story.offsets()).toEqual({ 't-0': 1 })
  story.advance(601_000)
  expect(story.offsets()).toEqual({})
})

describe('a consumer group', () => {
  test('group.consumer.session.timeout.ms: a silent member is removed after the timeout', () => {
    const story = storyOf({ 'group.consumer.session.timeout.ms': 7000 })
    new StoryConsumer('a').join(story)
    story.advance(6999)
    expect(story.describeConsumers().members).toHaveLength(1)
    story.advance(1)
    expect(story.describeConsumers().members).toEqual([])
  })

  test('group.consumer.heartbeat.interval.ms: the interval is sent to members', () => {
    const story = storyOf({ 'group.consumer.heartbeat.interval.ms': 700 })
    expect(new StoryConsumer('a').join(story)).toMatchObject({ heartbeatIntervalMs: 700 })
  })

  test.each([
    ['1', 400],
    ['450', 450],
    ['9000', 500]
  ])(
    'group.consumer.min.heartbeat.interval.ms, group.consumer.max.heartbeat.interval.ms: if a group sets %s, the effective interval is %i',
    (own, heartbeatIntervalMs) => {
      const bounds = {
        'group.consumer.min.heartbeat.interval.ms': 400,
        'group.consumer.max.heartbeat.interval.ms': 500
      }
      const story = storyOf(bounds)
      story.overrides.set('consumer.heartbeat.interval.ms', own)
      expect(new StoryConsumer('a').join(story)).toMatchObject({ heartbeatIntervalMs })
    }
  )

  test.each([
    ['1', 400],
    ['450', 450],
    ['9000', 500]
  ])(
    'group.consumer.min.session.timeout.ms, group.consumer.max.session.timeout.ms: if a group sets %s, the effective timeout is %i',
    (own, timeoutMs) => {
      const story = storyOf({
        'group.consumer.min.session.timeout.ms': 400,
        'group.consumer.max.session.timeout.ms': 500
      })
      story.overrides.set('consumer.session.timeout.ms', own)
      new StoryConsumer('a').join(story)
      story.advance(timeoutMs - 1)
      expect(story.describeConsumers().members).toHaveLength(1)
      story.advance(1)
      expect(story.describeConsumers().members).toEqual([])
    }
  )

  test('group.consumer.assignors: the first assignor is the default, and unlisted assignors are rejected', () => {
    const story = storyOf({ 'group.consumer.assignors': ['range'] })
    const refused = new StoryConsumer('a').join(story, { serverAssignor: 'uniform' })
    expect(refused.errorCode).toBe(ErrorCode.UNSUPPORTED_ASSIGNOR)
    new StoryConsumer('a').join(story)
    expect(story.describeConsumers().assignorName).toBe('range')
  })
})
