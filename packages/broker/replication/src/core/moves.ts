import type { BrokerId } from '@gregor/base'
import { addingReplicas, type Reassignment } from '@gregor/metadata'
import type { LeaderState } from './leader-state.ts'

/** Whether the partition gets its replica on a broker by the move (KIP-455). */
export function isAdding(move: Reassignment | undefined, broker: BrokerId): boolean {
  return move !== undefined && addingReplicas(move).includes(broker)
}

/** Whether fewer replicas are in sync than the partition has, without those that it gets by a move. */
export function isUnderReplicated({ isr, replicas }: LeaderState, move: Reassignment | undefined): boolean {
  return isr.current.length < (move?.original ?? replicas).length
}
