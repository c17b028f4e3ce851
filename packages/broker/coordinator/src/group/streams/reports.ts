import { partitionsIn } from '../consumer/assignment.ts'
import type { GroupContext } from '../context.ts'
import type { Heartbeat } from './admit.ts'
import { isKnownOffset, NO_TASKS, offsetIn } from './assignors/tasks.ts'
import { type Reports, reportedLag } from './assignors/warmups.ts'
import { taskKey } from './records.ts'
import type { WarmupProgress } from './soft-state.ts'

/** The period over which the progress of a warm-up is measured. */
const SAMPLE_MS = 10_000
/** The maximum duration of a warm-up with an unknown lag. It equals the classic probing interval (KIP-441). */
const UNKNOWN_LAG_MS_MAX = 600_000

/**
 * Remembers the offsets that a member reports.
 *
 * Kafka Streams 4.4 learns a changelog's end offset only from records that it restores, so it never knows the lag of a
 * task that has an empty or idle changelog. Such a warm-up task is considered caught up once its offset advances by no
 * more than `streams.acceptable.recovery.lag` within SAMPLE_MS. A task that is missing from the end offsets may not
 * have started to restore yet, so only UNKNOWN_LAG_MS_MAX applies to it.
 */
export function updateReport(context: GroupContext, { group, memberId, config, isJoin, input }: Heartbeat): void {
  const { reports } = context.streamsSoftStateOf(group.groupId)
  const before = isJoin ? undefined : reports.get(memberId)
  const taskOffsets = input.request.taskOffsets ?? before?.taskOffsets ?? []
  const taskEndOffsets = input.request.taskEndOffsets ?? before?.taskEndOffsets ?? []
  const nowMs = context.now.monotonicMs
  const progress = new Map<string, WarmupProgress>()
  for (const task of partitionsIn((group.target.get(memberId) ?? NO_TASKS).warmup)) {
    if (reportedLag({ offsets: taskOffsets, endOffsets: taskEndOffsets }, ...task) !== Infinity) continue
    const reported = offsetIn(taskOffsets, ...task) ?? 0
    const offset = offsetIn(taskEndOffsets, ...task) === undefined ? undefined : isKnownOffset(reported) ? reported : 0
    const sample = { startMs: nowMs, sampledMs: nowMs, offset, isCaughtUp: false }
    const last = before?.progress.get(taskKey(...task)) ?? sample
    const growth = offset === undefined || last.offset === undefined ? Infinity : offset - last.offset
    const hasSampled = nowMs - last.sampledMs >= SAMPLE_MS
    const hasSlowed = hasSampled && growth <= config['streams.acceptable.recovery.lag']
    const isCaughtUp = last.isCaughtUp || hasSlowed || nowMs - last.startMs >= UNKNOWN_LAG_MS_MAX
    const next = hasSampled || last.offset === undefined ? sample : last
    progress.set(taskKey(...task), { ...next, startMs: last.startMs, isCaughtUp })
  }
  reports.set(memberId, { version: input.version, taskOffsets, taskEndOffsets, progress })
}

/** If this coordinator has not heard from a member yet, it assumes that the member can report its lag. */
export function reportedOffsets(context: GroupContext, groupId: string, memberId: string): Reports {
  const report = context.streamsSoftStateOf(groupId).reports.get(memberId)
  if (report === undefined) return { offsets: [], endOffsets: [] }
  const { version, taskOffsets: offsets, taskEndOffsets, progress } = report
  return {
    offsets,
    endOffsets: version === 0 ? undefined : taskEndOffsets,
    hasFinishedWarmup: (subtopologyId, partition) =>
      progress.get(taskKey(subtopologyId, partition))?.isCaughtUp === true
  }
}
