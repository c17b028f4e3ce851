// 0.1.0 and 0.2.0 skipped the records of streams groups. A log migrated from Kafka may therefore contain a
// streams group followed by a group of another type with the same id, without tombstones in between. On replay, the
// later group replaces the earlier one.
import { groupTombstones } from '../consumer/member-records.ts'
import type { GroupContext } from '../context.ts'
import type { GroupLevelRecord } from '../records.ts'
import type { GroupsState } from '../state.ts'
import { appendTombstones } from '../tombstones.ts'
import { streamsGroupTombstones } from './streams-group.ts'

export const leftoverKey = (record: GroupLevelRecord): string =>
  JSON.stringify([
    record.type,
    record.group,
    'member' in record ? record.member : 'regex' in record ? record.regex : ''
  ])

/**
 * If `record` writes a group whose id is already used by a group of another type, returns the tombstones for that
 * existing group.
 */
export function displacedBy(state: GroupsState, { type, group, value }: GroupLevelRecord): readonly GroupLevelRecord[] {
  if (value === null) return []
  if (type === 'group' || type === 'consumer-group' || type === 'share-group') {
    const streamsGroup = state.streamsGroups.get(group)
    return streamsGroup === undefined ? [] : streamsGroupTombstones(streamsGroup)
  }
  if (type !== 'streams-group') return []
  const consumerGroup = state.consumerGroups.get(group)
  if (consumerGroup !== undefined) return groupTombstones(consumerGroup)
  return state.groupMetadata.has(group) ? [{ type: 'group', group, value: null }] : []
}

/** Writes the tombstones that are missing from the log. If the log rejects them, the next sweep tries again. */
export function deleteLeftovers(context: GroupContext): void {
  const tombstones = Array.from(context.state.leftovers.entries(), ([, tombstone]) => tombstone)
  for (const groupId of new Set(tombstones.map(({ group }) => group)))
    appendTombstones(
      context,
      groupId,
      tombstones.filter(({ group }) => group === groupId)
    )
}
