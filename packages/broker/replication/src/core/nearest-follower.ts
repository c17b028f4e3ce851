import type { BrokerId, Offset } from '@gregor/base'
import type { LeaderState } from './leader-state.ts'

/**
 * The follower that a consumer should read from: among those near to it, the one that is furthest ahead (KIP-392). Undefined when
 * there is none that has the offset. Only members of the ISR count: consumers would fall behind with any other, and stay there.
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
