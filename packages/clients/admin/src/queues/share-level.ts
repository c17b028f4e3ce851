import { type Cluster, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'

export const shareFeature = 'share.version'

/** What a cluster can do from which level of the feature on. */
export const ShareLevel = { groups: 1, deadLetters: 2 } as const

export const shareLevelOf = async (cluster: Cluster): Promise<number> =>
  (await cluster.any()).features[shareFeature] ?? 0

/** While they are off, brokers answer as if no share group existed. */
export async function requireShareGroups(cluster: Cluster): Promise<void> {
  if ((await shareLevelOf(cluster)) >= ShareLevel.groups) return
  throw new KafkaError(
    'share groups are off in this cluster; `gregor queue enable` turns them on when all brokers are upgraded',
    {
      code: ErrorCode.UNSUPPORTED_VERSION
    }
  )
}
