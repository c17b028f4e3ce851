import { resolveShareGroupConfig, type ShareGroupConfig } from '@gregor/config'
import type { GroupContext } from '../context.ts'
import type { ShareAssignorName } from './assignors.ts'

export const shareConfigOf = ({ cluster, settings }: GroupContext, groupId: string): ShareGroupConfig =>
  resolveShareGroupConfig(cluster.overrides(groupId), settings)

/** Leaders serve high-priority topics first, which works only if every member has all partitions of those topics. */
export const assignorOf = (config: ShareGroupConfig): ShareAssignorName =>
  config['share.assignment'] === 'all' || config['share.topic.priority'].length > 0 ? 'all' : 'simple'
