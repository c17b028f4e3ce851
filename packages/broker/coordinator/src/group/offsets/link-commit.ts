import {
  copyOf,
  followsLateCommit,
  followSource,
  type HeldOffset,
  type LinkAction,
  type MarkedOffset,
  ownMark,
  UNSEEN_OFFSET
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { GroupStateName } from '../classic/classic-group.ts'
import type { GroupContext } from '../context.ts'
import { groupStateOf, protocolTypeOf } from '../groups.ts'
import type { OffsetKey } from '../records.ts'
import { subscriptionsOf } from './offset-delete.ts'

/** Returns what to store for a commit: an offset, null to delete the offset, or the code to respond with instead. */
export type OffsetRule = (key: OffsetKey, committed: MarkedOffset) => MarkedOffset | null | ErrorCode

/** A client's commit to a mirror makes the offset this cluster's own. */
export const clientRule =
  (context: GroupContext): OffsetRule =>
  (key, committed) =>
    context.cluster.topics.byName(key.topic)?.mirror === undefined
      ? committed
      : { ...committed, mark: ownMark(withMark(context, key)) }

export function linkRule(context: GroupContext, groupId: string, action: LinkAction): OffsetRule {
  const { state, cluster } = context
  const isTopicRead = readersOf(context, groupId)
  return (key, source) => {
    const here = withMark(context, key)
    const isRead = isTopicRead(key.topic)
    const store = (next: MarkedOffset | undefined) => next ?? (here === undefined ? ErrorCode.NONE : null)
    if (action === 'rewind') return source.offset < (here?.offset ?? -1) ? source : ErrorCode.NONE
    if (cluster.topics.byName(key.topic)?.mirror === undefined) {
      const isIdle = !isRead && !state.pendingOffsets.has(key)
      return action === 'copy' && followsLateCommit(here, source.offset, !isIdle) ? copyOf(source)! : ErrorCode.NONE
    }
    if (action === 'hand-over') return store(copyOf(source))
    const next = followSource(here, source, { isRead, isReadAtSource: action === 'reclaim' })
    // A later record wins over the offset of an open transaction, even if it was only meant to change the mark.
    const keepsOffset = here !== undefined && (isRead || next?.mark?.isOwn === true)
    return keepsOffset && state.pendingOffsets.has(key) ? ErrorCode.UNSTABLE_OFFSET_COMMIT : store(next)
  }
}

export function describeToLink(context: GroupContext, group: string): HeldOffset[] {
  const isTopicRead = readersOf(context, group)
  return [...context.state.offsets.committedTopics(group)].flatMap(([topic, offsets]) =>
    offsets.map(([partition, stored]) => ({
      topic,
      partition,
      offset: stored.offset,
      leaderEpoch: stored.leaderEpoch,
      metadata: stored.metadata,
      mark: withMark(context, { group, topic, partition }, stored)?.mark,
      isRead: isTopicRead(topic),
      ageMs: context.now.wallMs - stored.commitTimestampMs
    }))
  )
}

function readersOf(context: GroupContext, groupId: string): (topic: string) => boolean {
  return groupStateOf(context.state, groupId) === GroupStateName.empty ? () => false : subscriptionsOf(context, groupId)
}

/**
 * Release 0.3.0 stored no marks, and left a group to this cluster once it had had members. In a topic that was this
 * cluster's own, an offset without a mark predates the other cluster's.
 */
function withMark(
  { state, cluster }: GroupContext,
  key: OffsetKey,
  stored = state.offsets.get(key)
): MarkedOffset | undefined {
  if (stored === undefined || stored.mark !== undefined) return stored
  const hasMoved = cluster.topics.byName(key.topic)?.mirror === 'created' && protocolTypeOf(state, key.group) !== ''
  return hasMoved ? { ...stored, mark: { isOwn: true, offset: UNSEEN_OFFSET, metadata: '' } } : stored
}
