import type { GroupContext } from '../context.ts'
import type { GroupSettings } from '../settings.ts'
import type { ConsumerMember } from './records.ts'

type Setting = 'session.timeout.ms' | 'heartbeat.interval.ms'

export const sessionTimeoutMs = (context: GroupContext, groupId: string): number =>
  groupSetting(context, groupId, 'session.timeout.ms')

/** Returns a member's session timeout. Members that use the classic protocol choose their own timeout. */
export const sessionTimeoutOf = (
  context: GroupContext,
  groupId: string,
  { classicMemberMetadata }: ConsumerMember
): number => classicMemberMetadata?.sessionTimeoutMs ?? sessionTimeoutMs(context, groupId)

export const heartbeatIntervalMs = (context: GroupContext, groupId: string): number =>
  groupSetting(context, groupId, 'heartbeat.interval.ms')

/**
 * Returns the group's `consumer.…` override, clamped to the broker's limits. If the group has no override, returns the
 * broker's `group.consumer.…` setting.
 */
function groupSetting({ settings, cluster }: GroupContext, groupId: string, name: Setting): number {
  const own = cluster.overrides(groupId).get(`consumer.${name}`)
  if (own === undefined || !Number.isInteger(Number(own))) return settings[`group.consumer.${name}`]
  const least = settings[`group.consumer.min.${name}`]
  const most = settings[`group.consumer.max.${name}`]
  return Math.min(Math.max(Number(own), least), most)
}

type Direction = 'upgrade' | 'downgrade'

/** Whether group.consumer.migration.policy allows a non-empty group to be converted in this direction. */
export function allowsMigration(settings: GroupSettings, direction: Direction): boolean {
  const policy = settings['group.consumer.migration.policy']
  return policy === 'bidirectional' || policy === direction
}
