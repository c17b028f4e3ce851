import { resolveShareGroupConfig, type ShareGroupConfig } from '@gregor/config'
import type { GroupContext } from '../context.ts'
import type { ShareAssignorName } from './assignors.ts'

export const shareConfigOf = ({ cluster, settings }: GroupContext, groupId: string): ShareGroupConfig =>
  resolveShareGroupConfig(cluster.overrides(groupId), settings)

/** Partition leaders serve high-priority topics first. That works only if every member is assigned all partitions. */
export const assignorOf = (config: ShareGroupConfig): ShareAssignorName =>
  config['share.assignment'] === 'all' || config['share.topic.priority'].length > 0 ? 'all' : 'simple'
