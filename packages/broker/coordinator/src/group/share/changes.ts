import { backoffMs } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { groupAppendError } from '../responses.ts'
import type { GroupCompletion, GroupContext } from '../context.ts'
import { dissolveClassicGroup } from '../migration/dissolve.ts'
import { shareConfigOf } from './config.ts'
import type { ShareRecord } from './records.ts'
import type { ShareGroup } from './share-group.ts'

/** The maximum number of assigned partitions per append. An assignment of this size easily fits in one record batch. */
const PARTITIONS_PER_APPEND_MAX = 50_000
const upkeepBackoff = { minMs: 250, maxMs: 10_000 }
const REJECTION_BACKOFF_MS = 1000

/**
 * Appends a change to a share group. A large target assignment is split across several appends. If only some of them
 * are committed, the target epoch is never stored, so the next heartbeat recomputes the assignment.
 */
export function appendShareChange(
  context: GroupContext,
  groupId: string,
  records: readonly ShareRecord[],
  { responses = [], whenComplete }: GroupCompletion = {}
): void {
  const parts = split(records)
  for (const part of parts.slice(0, -1)) context.append(part, {})
  context.append(parts.at(-1)!, {
    responses,
    whenComplete(next, errorCode) {
      if (errorCode !== ErrorCode.NONE) onRejected(next, groupId, errorCode)
      whenComplete?.(next, errorCode)
      forgetIfGone(next, groupId)
    }
  })
}

function split(records: readonly ShareRecord[]): readonly (readonly ShareRecord[])[] {
  const parts: ShareRecord[][] = [[]]
  let partitionCount = 0
  for (const record of records) {
    if (partitionCount > PARTITIONS_PER_APPEND_MAX) {
      parts.push([])
      partitionCount = 0
    }
    parts.at(-1)!.push(record)
    if (record.type !== 'share-target') continue
    for (const partitions of record.value?.values() ?? []) partitionCount += partitions.length
  }
  return parts
}

/**
 * The rollback may have restored members and share state. Restart the members' sessions and check the share state
 * again.
 */
function onRejected(context: GroupContext, groupId: string, errorCode: number): void {
  const group = context.state.shareGroups.get(groupId)
  if (group === undefined) return
  context.emit({ type: 'change-refused', group: groupId, errorCode: groupAppendError(errorCode) })
  // A classic group may have taken the id while this group's deletion was still uncommitted.
  dissolveClassicGroup(context, groupId)
  watchShareMembers(context, group)
  planUpkeep(context, groupId, REJECTION_BACKOFF_MS)
}

/** After a failover or a rollback, starts a session for each member that does not have one. */
export function watchShareMembers(context: GroupContext, { groupId, members }: ShareGroup): void {
  const { sessions } = context.shareSoftStateOf(groupId)
  const timeoutMs = shareConfigOf(context, groupId)['share.session.timeout.ms']
  for (const memberId of members.keys()) {
    if (sessions.deadlineOf(memberId) === undefined) sessions.extend(context, memberId, timeoutMs)
  }
}

/** Schedules `runUpkeep` to run after this input's records are applied. Backs off after failures. */
export function planUpkeep(context: GroupContext, groupId: string, leastMs = 0): void {
  const soft = context.shareSoftStateOf(groupId)
  const delayMs = soft.failure ? backoffMs(soft.failure.count - 1, upkeepBackoff) : 0
  soft.upkeepTimer ??= context.setTimer(Math.max(delayMs, leastMs), { type: 'share-upkeep-timer', groupId })
}

/** Drops the soft state of a group that was deleted or whose creation failed. */
function forgetIfGone(context: GroupContext, groupId: string): void {
  const { shareGroups, shareSoftState } = context.state
  const soft = shareSoftState.get(groupId)
  if (shareGroups.get(groupId) !== undefined || soft?.job !== undefined) return
  soft?.sessions.endAll(context)
  context.cancelTimer(soft?.upkeepTimer)
  shareSoftState.delete(groupId)
  shareGroups.prune(groupId)
}
