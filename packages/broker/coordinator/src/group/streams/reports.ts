import { partitionsIn } from '../consumer/assignment.ts'
import type { GroupContext } from '../context.ts'
import type { Heartbeat } from './admit.ts'
import { isKnownOffset, NO_TASKS, offsetIn, type TaskOffsets } from './assignors/tasks.ts'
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
 * task that has an empty or idle changelog. Such a warm-up counts as caught up once its offset grows by at most
 * `streams.acceptable.recovery.lag` within SAMPLE_MS.
 */
export function updateReport(context: GroupContext, { group, memberId, config, isJoin, input }: Heartbeat): void {
  const { reports } = context.streamsSoftStateOf(group.groupId)
  const before = isJoin ? undefined : reports.get(memberId)
  const taskOffsets = input.request.taskOffsets ?? before?.taskOffsets ?? []
  const taskEndOffsets = input.request.taskEndOffsets ?? before?.taskEndOffsets ?? []
  const nowMs = context.now.monotonicMs
  const progress = new Map<string, WarmupProgress>()
  for (const task of partitionsIn((group.target.get(memberId) ?? NO_TASKS).warmup)) {
    const endOffset = offsetIn(taskEndOffsets, ...task)
    if (endOffset === undefined || isKnownOffset(endOffset)) continue
    const offset = offsetIn(taskOffsets, ...task) ?? 0
    const sample = { startMs: nowMs, sampledMs: nowMs, offset, isCaughtUp: false }
    const last = before?.progress.get(taskKey(...task)) ?? sample
    const hasSlowed = offset - last.offset <= config['streams.acceptable.recovery.lag']
    const isCaughtUp = last.isCaughtUp || hasSlowed || nowMs - last.startMs >= UNKNOWN_LAG_MS_MAX
    const isDue = nowMs - last.sampledMs >= SAMPLE_MS
    progress.set(taskKey(...task), isDue ? { ...sample, startMs: last.startMs, isCaughtUp } : last)
  }
  reports.set(memberId, { version: input.version, taskOffsets, taskEndOffsets, progress })
}

/** A member that this coordinator has not heard from yet is assumed to be able to report its lag. */
export function reportedOffsets(
  context: GroupContext,
  groupId: string,
  memberId: string
): { readonly offsets: TaskOffsets; readonly endOffsets: TaskOffsets | undefined } {
  const report = context.streamsSoftStateOf(groupId).reports.get(memberId)
  if (report === undefined) return { offsets: [], endOffsets: [] }
  const { version, taskOffsets: offsets, taskEndOffsets, progress } = report
  if (version === 0 || progress.size === 0) return { offsets, endOffsets: version === 0 ? undefined : taskEndOffsets }
  const endOffsets = taskEndOffsets.map((entry) => {
    const measured = progress.get(taskKey(entry.subtopologyId, entry.partition))
    return measured?.isCaughtUp === true ? { ...entry, offset: measured.offset } : entry
  })
  return { offsets, endOffsets }
}
