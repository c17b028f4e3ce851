import type { BrokerId, Offset } from '@gregor/base'
import type { FollowerReads } from '../types.ts'
import type { LeaderState } from './leader-state.ts'

/**
 * Returns the follower that a consumer should fetch from, which is the most up-to-date follower near the consumer
 * (KIP-392). Returns undefined if no such follower has the offset. Only ISR members are considered, because a consumer
 * on an out-of-sync replica would fall behind and never switch away.
 */
export function nearestFollower(
  leader: LeaderState,
  offset: Offset,
  { isNear, isInSite }: FollowerReads
): BrokerId | undefined {
  return furthestAhead(leader, offset, isNear) ?? (isInSite && furthestAhead(leader, offset, isInSite))
}

function furthestAhead(leader: LeaderState, offset: Offset, isNear: FollowerReads['isNear']): BrokerId | undefined {
  let nearest: BrokerId | undefined
  let furthest = -1
  for (const broker of leader.isr.current) {
    const follower = leader.follower(broker)
    if (follower === undefined || !follower.attached || !follower.servesConsumers) continue
    if (follower.logStartOffset > offset || follower.flushedOffset < offset) continue
    if (follower.flushedOffset <= furthest || !isNear(broker)) continue
    nearest = broker
    furthest = follower.flushedOffset
  }
  return nearest
}
