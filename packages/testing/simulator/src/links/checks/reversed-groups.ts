import { checked, type ClientContext, fetchCommitted, partitionText } from '@gregor/client'
import { Violation } from '../../types.ts'
import type { SimCluster } from '../../world/sim-cluster.ts'
import type { Scene } from '../clients/client-loop.ts'
import { positionText } from '../ledger.ts'
import { GROUPS, placesOf } from '../topics.ts'
import { imageOf } from '../two-clusters.ts'

/**
 * K5: right after a link is reversed, a committed offset may be beyond the promotion point only if the group reached
 * that offset on the new primary. Otherwise the offset refers to truncated records, and after a failover the group
 * would skip the records that replaced them.
 */
export async function checkReversedGroups({ world, ledger }: Scene, oldSource: SimCluster): Promise<void> {
  const partitions = placesOf(world.draw.topics, 'orders', 'accounts')
  const takeoverPoints = (topic: string) => {
    const image = imageOf(oldSource)
    const id = image?.topicByName(topic)?.id
    return id && image.mirrors.get(id)?.takeoverPoints
  }
  const check = async ({ cluster, pause }: ClientContext, group: string): Promise<void> => {
    const { errorCode, offsets } = await fetchCommitted(await cluster.coordinator(group, pause), group, { partitions })
    checked(errorCode, `the offsets of group ${group}`)
    for (const position of offsets) {
      const point = takeoverPoints(position.topic)?.[position.partition]?.offset ?? Infinity
      if (position.offset <= point || ledger.positions.has(positionText(ledger.term, group, position))) continue
      const kept = `offset ${position.offset} in ${partitionText(position)}, which was truncated at ${point}`
      throw new Violation('K5', `after the link was reversed, group ${group} has kept ${kept}`)
    }
  }
  await Promise.all(Object.values(GROUPS).map((group) => world.persist(oldSource, (client) => check(client, group))))
}
