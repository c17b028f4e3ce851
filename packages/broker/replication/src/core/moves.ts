import type { BrokerId } from '@gregor/base'
import { addingReplicas, type Reassignment } from '@gregor/metadata'
import type { LeaderState } from './leader-state.ts'

export function isAdding(move: Reassignment | undefined, broker: BrokerId): boolean {
  return move !== undefined && addingReplicas(move).includes(broker)
}

/** Whether the ISR is smaller than the replica set. Replicas that are being added by a reassignment do not count. */
export function isUnderReplicated({ isr, replicas }: LeaderState, move: Reassignment | undefined): boolean {
  return isr.current.length < (move?.original ?? replicas).length
}
