import type { JoinGroupResponse } from '@gregor/protocol/messages/join-group'
import type { GroupStory } from './group-story.ts'

/**
 * Creates a stable group at generation 2 with two members. The first member was alone in generation 1 and is still the
 * leader.
 */
export function stablePair(story: GroupStory): {
  readonly leader: JoinGroupResponse
  readonly follower: JoinGroupResponse
} {
  const first = story.joinTwice({ clientId: 'a' }).response!
  story.sync(first, { [first.memberId]: 'all' })
  const joining = story.joinTwice({ clientId: 'b' })
  const leader = story.join({ memberId: first.memberId }).response!
  const follower = joining.response!
  story.sync(leader, { [leader.memberId]: 'left', [follower.memberId]: 'right' })
  story.sync(follower)
  return { leader, follower }
}
