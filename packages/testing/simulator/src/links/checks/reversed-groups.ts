import { checked, type ClientContext, fetchCommitted, partitionText } from '@gregor/client'
import { mirrorOf } from '@gregor/metadata'
import { Violation } from '../../types.ts'
import type { SimCluster } from '../../world/sim-cluster.ts'
import type { Scene } from '../clients/client-loop.ts'
import { positionText } from '../ledger.ts'
import { GROUPS, placesOf } from '../topics.ts'
import { imageOf } from '../two-clusters.ts'

/**
 * K5: directly after a reverse, an offset beyond the promotion point must be one that the group has reached in the new
 * primary. Any other offset refers to records that are cut, and the group would skip their successors after a failover.
 */
export async function checkReversedGroups({ world, ledger }: Scene, oldSource: SimCluster): Promise<void> {
  const partitions = placesOf(world.draw.topics, 'orders')
  const takeoverPoints = () => {
    const image = imageOf(oldSource)
    const id = image?.topicByName('orders')?.id
    return id && mirrorOf(image, id)?.takeoverPoints
  }
  const check = async ({ cluster, pause }: ClientContext, group: string): Promise<void> => {
    const { errorCode, offsets } = await fetchCommitted(await cluster.coordinator(group, pause), group, { partitions })
    checked(errorCode, `the offsets of group ${group}`)
    for (const position of offsets) {
      const point = takeoverPoints()?.[position.partition]?.offset ?? Infinity
      if (position.offset <= point || ledger.positions.has(positionText(ledger.term, group, position))) continue
      const kept = `offset ${position.offset} in ${partitionText(position)}, which is cut at ${point}`
      throw new Violation('K5', `after the reverse, group ${group} has kept ${kept}`)
    }
  }
  await Promise.all(Object.values(GROUPS).map((group) => world.persist(oldSource, (client) => check(client, group))))
}
