import type { GroupCoordinator, GroupSettings } from '@gregor/coordinator'
import type { BrokerConfigValues } from '@gregor/config'
import type { MetadataDelta } from '@gregor/metadata'

/** Matches the class names of Kafka's assignors. The config may use a class name instead of a short name. */
const ASSIGNOR_CLASS = /^org\.apache\.kafka\.coordinator\.group\.assignor\.(\w+)Assignor$/

/** Returns the broker's group settings, with assignors converted to unique short names. */
export function groupSettings(values: BrokerConfigValues): GroupSettings {
  const names = values['group.consumer.assignors'].map((name) => ASSIGNOR_CLASS.exec(name)?.[1]?.toLowerCase() ?? name)
  return { ...values, 'group.consumer.assignors': [...new Set(names)] }
}

/** Notifies groups when ACLs change, and when a topic is created, expanded or deleted, but not of other changes. */
export function notifyGroups(
  groups: GroupCoordinator,
  { partitions, removedTopics, aclsChanged }: MetadataDelta
): void {
  if (aclsChanged) groups.onAclsChanged()
  const removed = removedTopics.map(({ name }) => name)
  const changed = new Set(removed)
  for (const { before, after } of partitions) if (before === undefined) changed.add(after.topic)
  if (changed.size > 0) groups.onTopicsChanged([...changed])
  if (removed.length > 0) groups.onTopicsDeleted(removed)
}
