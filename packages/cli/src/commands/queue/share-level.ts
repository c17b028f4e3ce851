import type { Cluster } from '../../client/cluster.ts'

export const shareFeature = 'share.version'

/** What a cluster can do from which level of the feature on. */
export const ShareLevel = { groups: 1, deadLetters: 2 } as const

export const shareLevelOf = async (cluster: Cluster): Promise<number> =>
  (await cluster.any()).features[shareFeature] ?? 0
