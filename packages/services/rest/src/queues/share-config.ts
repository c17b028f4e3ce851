import { ConfigResourceType, resolveShareGroupConfig, type ShareGroupConfig } from '@gregor/config'
import type { HttpNode } from '@gregor/http'

/** The configs in force for a share group. Nobody's rights are checked. */
export const shareConfigOf = ({ metadata, config }: HttpNode, group: string): ShareGroupConfig =>
  resolveShareGroupConfig(metadata.image.configOverrides(ConfigResourceType.group, group), config.values)
