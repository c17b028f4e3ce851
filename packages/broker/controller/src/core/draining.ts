import type { BrokerId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { ConfigRecord, MetadataImage } from '@gregor/metadata'

const key = 'gregor.drain'

/** Whether all replicas are being moved off a broker (`gregor brokers drain`). */
export function isDraining(image: Pick<MetadataImage, 'configOverrides'>, broker: BrokerId): boolean {
  return image.configOverrides(ConfigResourceType.broker, String(broker)).get(key) === 'true'
}

export function stopDraining(broker: BrokerId): ConfigRecord {
  const resourceName = String(broker)
  return { type: 'config', resourceType: ConfigResourceType.broker, resourceName, key, value: undefined }
}
