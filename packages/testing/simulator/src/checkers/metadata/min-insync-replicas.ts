import { ConfigResourceType } from '@gregor/config'
import type { MetadataImage, PartitionImage } from '@gregor/metadata'
import { MIN_INSYNC_REPLICAS_DEFAULT } from '../../types.ts'

const key = 'min.insync.replicas'

/** The topic's `min.insync.replicas`, regardless of the number of replicas. */
export function minInsyncReplicasOf({ topic }: PartitionImage, image: MetadataImage): number {
  const text =
    image.configOverrides(ConfigResourceType.topic, topic).get(key) ??
    image.configOverrides(ConfigResourceType.broker, '').get(key)
  return text === undefined ? MIN_INSYNC_REPLICAS_DEFAULT : Number(text)
}
