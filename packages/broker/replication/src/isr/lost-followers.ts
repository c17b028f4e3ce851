import type { BrokerId, PartitionIndex, TopicId } from '@gregor/base'
import type { ReplicationContext } from '../context.ts'
import { graceFactor } from '../core/follower-contacts.ts'
import type { LeaderState } from '../core/leader-state.ts'
import type { Isolation } from '../types.ts'

/** The controller counts as unreachable after this much silence. This is longer than a controller election takes. */
const CONTROLLER_LOST_MS = 1500

interface MaybeLed {
  readonly topicId: TopicId
  readonly index: PartitionIndex
  readonly leader: LeaderState | undefined
}

/** Returns the replicas that have been out of contact with the leader for too long. */
export function lostAmong(context: ReplicationContext, leader: LeaderState, replicas: readonly BrokerId[]): BrokerId[] {
  const { contacts, detector, clock } = context
  const nowMs = clock.monotonicMs()
  return replicas.filter((broker) => {
    const expectedMs = leader.follower(broker)?.expectedMs
    if (expectedMs === undefined) return false
    // Passing an earlier time extends both of the timeouts in `isLost` by the follower's network latency margin.
    return contacts.isLost(broker, {
      expectedMs,
      nowMs: nowMs - detector.marginMs(broker),
      slowness: detector.slowness(broker, nowMs)
    })
  })
}

/**
 * Returns this leader's isolation state, or undefined if it is not isolated. A leader that has lost contact with both
 * the controller and an electable replica may have been replaced without knowing it.
 */
export function isolationOf(context: ReplicationContext, { topicId, index, leader }: MaybeLed): Isolation | undefined {
  const silenceMs = controllerSilenceMs(context)
  if (silenceMs < CONTROLLER_LOST_MS || leader === undefined) return undefined
  const { contacts, detector, clock, image } = context
  const nowMs = clock.monotonicMs()
  const electable = [...leader.isr.maximal, ...(image.partition(topicId, index)?.elr ?? [])]
  const lost = lostAmong(context, leader, electable).filter(
    (broker) =>
      silenceMs >= CONTROLLER_LOST_MS * graceFactor(detector.slowness(broker, nowMs)) + detector.marginMs(broker)
  )
  if (lost.length === 0) return undefined
  return lost.some((broker) => contacts.isCut(broker)) ? 'cut-off' : 'alone'
}

export function hasLostController(context: ReplicationContext): boolean {
  return controllerSilenceMs(context) >= CONTROLLER_LOST_MS
}

function controllerSilenceMs({ controller, clock }: ReplicationContext): number {
  const sinceMs = controller.silentSinceMs()
  return sinceMs === undefined ? 0 : clock.monotonicMs() - sinceMs
}
