import type { BrokerId, Offset } from '@gregor/base'
import type { LeaderState } from './leader-state.ts'

/**
 * Returns the follower that a consumer should fetch from: the most up-to-date of the followers near the consumer
 * (KIP-392). Returns undefined if none has the offset. Only ISR members are considered, because a consumer would fall
 * behind on any other replica and stay there.
 */
export function nearestFollower(
  leader: LeaderState,
  offset: Offset,
  isNear: (broker: BrokerId) => boolean
): BrokerId | undefined {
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
