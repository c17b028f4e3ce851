import { ConfigResourceType, resolveShareGroupConfig, type ShareGroupConfig } from '@gregor/config'
import type { HttpNode } from '@gregor/http'

/** Returns the effective config of a share group, without checking permissions. */
export const shareConfigOf = ({ metadata, config }: HttpNode, group: string): ShareGroupConfig =>
  resolveShareGroupConfig(metadata.image.configOverrides(ConfigResourceType.group, group), config.values)
