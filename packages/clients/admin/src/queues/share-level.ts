import { type Cluster, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'

export const shareFeature = 'share.version'

/** The level of share.version that each capability requires. */
export const ShareLevel = { groups: 1, deadLetters: 2 } as const

export const shareLevelOf = async (cluster: Cluster): Promise<number> =>
  (await cluster.any()).features[shareFeature] ?? 0

/** While share groups are disabled, brokers respond as if no share group existed. */
export async function requireShareGroups(cluster: Cluster): Promise<void> {
  if ((await shareLevelOf(cluster)) >= ShareLevel.groups) return
  const advice = 'turn them on with `gregor queue enable`'
  throw new KafkaError(`share groups are off in this cluster; ${advice}`, { code: ErrorCode.UNSUPPORTED_VERSION })
}
