import { connectorTopicOf, SINK_OFFSET_PREFIX, sinkNameOf } from '@gregor/metadata'
import { CONSUMER_PROTOCOL_TYPE, GroupStateName } from './classic/classic-group.ts'
import { isSubscribedTo } from './classic/protocols.ts'
import { storeEmptyGroup } from './classic/rebalance.ts'
import { topicsOfGroup } from './consumer/member-records.ts'
import type { GroupContext } from './context.ts'
import { appendDeletion, groupRecordTombstones } from './delete-group.ts'
import { groupIds, groupStateOf, groupTypeOf } from './groups.ts'
import type { CommittedOffset, GroupRecord } from './records.ts'
import { deleteLeftovers } from './streams/leftovers.ts'
import { appendTombstones } from './tombstones.ts'

const MINUTE_MS = 60_000

/** Returns the start of an offset's retention period, or undefined if the offset currently cannot expire. */
type RetentionStart = (topic: string, offset: CommittedOffset) => number | undefined

/**
 * Deletes expired offsets (KIP-211). Also deletes groups that have neither members nor offsets, except for share
 * groups.
 */
export function sweep(context: GroupContext): void {
  context.setTimer(context.settings['offsets.retention.check.interval.ms'], { type: 'sweep-timer' })
  deleteLeftovers(context)
  for (const groupId of groupIds(context.state)) {
    if (groupTypeOf(context.state, groupId) !== 'share') sweepGroup(context, groupId)
  }
}

function sweepGroup(context: GroupContext, groupId: string): void {
  const { offsets, pendingOffsets, groupMetadata, classicGroups } = context.state
  offsets.prune(groupId)
  const { expired, remaining } = expiredOffsets(context, groupId)
  const expiredCount = expired.length
  if (expiredCount > 0) {
    context.emit({ type: 'offsets-removed', group: groupId, count: expiredCount, cause: 'expiry' })
  }
  const group = classicGroups.get(groupId)
  const isEmpty = groupStateOf(context.state, groupId) === GroupStateName.empty
  if (remaining === 0 && isEmpty && !pendingOffsets.hasAny(groupId) && (group?.pendingMembers.size ?? 0) === 0) {
    const isStored = groupMetadata.has(groupId) || groupTypeOf(context.state, groupId) !== 'classic'
    if (isStored) expired.push(...groupRecordTombstones(context, groupId))
    appendDeletion(context, groupId, { records: expired, cause: 'expiry' })
    return
  }
  appendTombstones(context, groupId, expired)
  const isStored = groupMetadata.get(groupId)?.generation === group?.generation
  if (group?.state === GroupStateName.empty && group.generation > 0 && !isStored) storeEmptyGroup(context, group)
}

function expiredOffsets(
  context: GroupContext,
  group: string
): { readonly expired: GroupRecord[]; readonly remaining: number } {
  const retentionMs = context.settings['offsets.retention.minutes'] * MINUTE_MS
  const startOf = belongsToSink(context, group) ? () => undefined : retentionStart(context, group)
  const expired: GroupRecord[] = []
  let remaining = 0
  for (const [topic, partitions] of context.state.offsets.topics(group)) {
    for (const [partition, offset] of partitions.entries()) {
      const start = startOf(topic, offset)
      const { expireTimestampMs } = offset
      const end = expireTimestampMs === -1 ? (start ?? 0) + retentionMs : expireTimestampMs
      const key = { group, topic, partition }
      const isOver = start !== undefined && context.now.wallMs >= end
      // Keep an offset while an open transaction may still replace it.
      if (isOver && !context.state.pendingOffsets.has(key)) expired.push({ type: 'offset', key, value: null })
      else remaining++
    }
  }
  return { expired, remaining }
}

/**
 * The offsets of a sink connector never expire, because the sink would then write its topics again or skip records.
 * Like the offsets of a source, they are also kept after the connector is deleted.
 */
function belongsToSink({ cluster, state }: GroupContext, group: string): boolean {
  const name = sinkNameOf(group)
  if (name === undefined) return false
  if (cluster.topics.byName(connectorTopicOf(name)) !== undefined) return true
  return [...state.offsets.topics(group)].some(([, partitions]) =>
    [...partitions.entries()].some(([, { metadata }]) => metadata.startsWith(SINK_OFFSET_PREFIX))
  )
}

/**
 * If the group has members, an offset expires only if no member subscribes to its topic. The offset's retention period
 * starts at the commit time. If the group is empty, all offsets expire, and the retention period is measured from the
 * time when the group became empty. If the group never had members, the retention period starts at the commit time.
 * Consumer groups (KIP-848) and streams groups (KIP-1071) are always treated as having members.
 */
function retentionStart(context: GroupContext, groupId: string): RetentionStart {
  const sinceCommit: RetentionStart = (_topic, { commitTimestampMs }) => commitTimestampMs
  const consumerGroup = context.state.consumerGroups.get(groupId)
  const subscribed = consumerGroup
    ? topicsOfGroup(consumerGroup)
    : context.state.streamsGroups.get(groupId)?.subscribedTopics
  if (subscribed !== undefined)
    return (topic, offset) => (subscribed.has(topic) ? undefined : sinceCommit(topic, offset))
  const classic = context.state.classicGroups.get(groupId)
  if (classic === undefined || classic.state === GroupStateName.empty) {
    const stored = context.state.groupMetadata.get(groupId)
    if (stored === undefined || stored.protocolType === '' || stored.currentStateTimestamp < 0) return sinceCommit
    // A link renews the offsets that it copies, although the group stays empty.
    return (_topic, { mark, commitTimestampMs }) =>
      Math.max(stored.currentStateTimestamp, mark?.isOwn === false ? commitTimestampMs : 0)
  }
  const knowsTopics =
    classic.state === GroupStateName.stable &&
    classic.protocolType === CONSUMER_PROTOCOL_TYPE &&
    classic.subscribedTopics !== undefined
  if (!knowsTopics) return () => undefined
  return (topic, offset) => (isSubscribedTo(classic, topic) ? undefined : sinceCommit(topic, offset))
}
