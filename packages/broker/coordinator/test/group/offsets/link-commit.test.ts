import { describe, expect, test } from '@jest/globals'
import { type LinkAction, linkMemberId } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { GroupStory } from '../../support/group-story.ts'
import { consumerProtocol } from '../../support/protocols.ts'

const DAY_MS = 86_400_000

function standby(settings: ConstructorParameters<typeof GroupStory>[0] = {}): GroupStory {
  const story = new GroupStory(settings)
  for (const name of ['t', 'u']) story.topics.create(name, 1, 'created')
  return story
}

const reloaded = (story: GroupStory) => new GroupStory({}, story.log, story.topics)

/** Sends the source's offset, and returns the offset that the group has afterwards. */
function bring(story: GroupStory, offset: number, action: LinkAction = 'copy', topic = 't') {
  expect(story.commitError({ [topic]: [offset] }, { memberId: linkMemberId(action) })).toBe(ErrorCode.NONE)
  return story.offsets()[`${topic}-0`]
}

/** Each function adds a member that reads topic t. */
const protocols = {
  classic(story: GroupStory) {
    const member = story.joinTwice({ protocols: [consumerProtocol('range', 't')] }).response!
    story.sync(member, { [member.memberId]: 'all' })
    const identity = { memberId: member.memberId, generationIdOrMemberEpoch: member.generationId }
    return { identity, leave: () => void story.leave(member.memberId) }
  },
  consumer(story: GroupStory) {
    const joining = { memberId: 'm', rebalanceTimeoutMs: 1000, subscribedTopicNames: ['t'], topicPartitions: [] }
    const { memberEpoch } = story.consumerHeartbeat(joining).response!
    const identity = { memberId: 'm', generationIdOrMemberEpoch: memberEpoch }
    return { identity, leave: () => void story.consumerHeartbeat({ memberId: 'm', memberEpoch: -1 }) }
  }
}

describe.each(Object.entries(protocols))("a link's commit to a %s group", (_, join) => {
  function readUpTo(story: GroupStory, offset: number) {
    const { identity, leave } = join(story)
    expect(story.commitError({ t: [offset] }, identity)).toBe(ErrorCode.NONE)
    return leave
  }

  test('keeps the progress of a consumer that restarts, until the source commits again', () => {
    const story = standby()
    bring(story, 1)
    readUpTo(story, 9)()
    expect([bring(story, 1), bring(reloaded(story), 1), bring(reloaded(story), 2)]).toEqual([9, 9, 2])
  })

  test('replaces the commits of a test if the group has members at the source', () => {
    const story = standby()
    bring(story, 1)
    const leave = readUpTo(story, 9)
    expect(bring(story, 1, 'reclaim')).toBe(9)
    leave()
    expect(bring(story, 1, 'reclaim')).toBe(1)
  })

  test('takes effect only after the members have left, unless they commit later', () => {
    const story = standby()
    bring(story, 1)
    const { identity, leave } = join(story)
    expect(bring(story, 2)).toBe(1)
    story.commitOffsets({ t: [9] }, identity)
    leave()
    expect(bring(story, 2)).toBe(9)
    const second = join(story)
    expect(bring(story, 3)).toBe(9)
    second.leave()
    expect(bring(reloaded(story), 3)).toBe(3)
  })

  test('deletes only an offset that the link wrote', () => {
    const story = standby()
    bring(story, 1)
    expect(bring(reloaded(story), -1)).toBeUndefined()
    const other = standby()
    bring(other, 1)
    readUpTo(other, 1)()
    expect(bring(other, -1)).toBe(1)
  })

  test.each([
    ['created', 9],
    ['adopted', 1]
  ] as const)('finds an offset without a mark in a mirror that was %s', (mirror, expected) => {
    const story = new GroupStory()
    story.topics.create('t', 1)
    readUpTo(story, 9)()
    story.topics.create('t', 1, mirror)
    expect([bring(story, 1), bring(story, 2)]).toEqual([expected, 2])
  })

  test('moves an offset of a promoted topic only forwards, and only until the group reads here', () => {
    const story = standby()
    bring(story, 3)
    story.topics.create('t', 1)
    expect([bring(story, 5), bring(story, 4), bring(story, -1), bring(story, 2, 'hand-over')]).toEqual([5, 5, 5, 5])
    const { identity, leave } = join(story)
    expect(bring(story, 6)).toBe(5)
    story.commitOffsets({ t: [6] }, identity)
    leave()
    expect(bring(story, 8)).toBe(6)
  })

  test('rewinds for a truncation despite members, but never forwards', () => {
    const story = standby()
    readUpTo(story, 9)
    expect([bring(story, 4, 'rewind'), bring(story, 7, 'rewind')]).toEqual([4, 4])
  })

  test('keeps the offsets of an empty group from expiring', () => {
    const story = standby({ 'offsets.retention.check.interval.ms': DAY_MS })
    join(story).leave()
    for (let day = 0; day < 10; day += 5) {
      bring(story, 1)
      story.advance(5 * DAY_MS)
    }
    expect(story.offsets()).toEqual({ 't-0': 1 })
  })
})

test('a link sets the offsets of a topic that the members do not read', () => {
  const story = standby()
  protocols.consumer(story)
  expect([bring(story, 1, 'copy', 'u'), bring(story, 2, 'copy', 'u')]).toEqual([1, 2])
})
