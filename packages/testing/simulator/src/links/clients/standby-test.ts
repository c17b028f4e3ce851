import { checked, endOffsets, fetchCommitted, noMember, sendCommit } from '@gregor/client'
import type { SimCluster } from '../../world/sim-cluster.ts'
import { GROUPS, placesOf } from '../topics.ts'
import type { Scene } from './client-loop.ts'

/**
 * Commits the ends of a mirror in the name of the real consumer's group, without processing anything. If those offsets
 * outlived a change of sides, the group would skip records.
 */
export function testAtStandby({ world }: Scene, standby: SimCluster): Promise<void> {
  const group = GROUPS.consumer
  const partitions = placesOf(world.draw.topics, 'orders')
  return world.persist(standby, async ({ cluster, pause }) => {
    const coordinator = await cluster.coordinator(group, pause)
    const copied = await fetchCommitted(coordinator, group, { partitions })
    checked(copied.errorCode, `the offsets of group ${group}`)
    if (copied.offsets.length === 0) return
    const offsets = await endOffsets(cluster, partitions)
    const [rejected] = await sendCommit(coordinator, group, { offsets, identity: noMember })
    if (rejected === undefined) world.count('standbyTests')
  })
}
