import { resolveShareGroupConfig, type ShareGroupConfig } from '@gregor/config'
import type { GroupContext } from '../context.ts'
import type { ShareAssignorName } from './assignors.ts'

export const shareConfigOf = ({ cluster, settings }: GroupContext, groupId: string): ShareGroupConfig =>
  resolveShareGroupConfig(cluster.overrides(groupId), settings)

/** Leaders serve the urgent topics of a member first. That works only if each member has all of them. */
export const assignorOf = (config: ShareGroupConfig): ShareAssignorName =>
  config['share.assignment'] === 'all' || config['share.topic.priority'].length > 0 ? 'all' : 'simple'
