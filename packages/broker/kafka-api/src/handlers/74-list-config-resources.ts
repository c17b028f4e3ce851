import { ConfigResourceType } from '@gregor/config'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { ListConfigResourcesApi, type ConfigResourceInput } from '@gregor/protocol/messages/list-config-resources'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * ListConfigResources: v0-1
 *
 * Behavior:
 * - Lists the resources that have configs: all topics, and all brokers with their loggers. Groups and client metrics
 *   subscriptions are listed only if they have explicit configs.
 * - An unknown resource type gets UNSUPPORTED_VERSION.
 *
 * Version notes:
 * - v0: subscriptions only (KIP-1000); v1: any resource types, where an empty list means all (KIP-1142)
 */
export const listConfigResourcesHandler = serve(ListConfigResourcesApi, ({ metadata }: PortsOf<'metadata'>) => ({
  handle: ({ resourceTypes }, { apiVersion }) => {
    const wanted = apiVersion === 0 ? [ConfigResourceType.clientMetrics] : resourceTypes
    if (wanted.some((type) => !listed.includes(type))) {
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, configResources: [] }
    }
    const types = wanted.length === 0 ? listed : listed.filter((type) => wanted.includes(type))
    return {
      errorCode: ErrorCode.NONE,
      configResources: types.flatMap((type) => [...resourcesOf(metadata.image, type)])
    }
  },
  failed: ({ errorCode }) => ({ errorCode, configResources: [] })
}))

const listed: readonly number[] = Object.values(ConfigResourceType)

function* resourcesOf(image: MetadataImage, resourceType: number): Iterable<ConfigResourceInput> {
  switch (resourceType) {
    case ConfigResourceType.topic:
      for (const { name } of image.topics.values()) yield { resourceType, resourceName: name }
      return
    case ConfigResourceType.broker:
    case ConfigResourceType.brokerLogger:
      for (const { id, fenced } of image.brokers.values()) {
        if (!fenced) yield { resourceType, resourceName: String(id) }
      }
      return
    default:
      for (const { type, name } of image.configResources()) {
        if (type === resourceType) yield { resourceType, resourceName: name }
      }
  }
}
