import type { PartitionLog } from '@gregor/log'
import { isReadOnly } from '@gregor/metadata'
import type { ObservedNode } from '../../types.ts'
import { type Copy, type HostedLog, type LogPosition, type PartitionHistory, removedFrom } from './history.ts'

export function hostedLog(node: ObservedNode, history: PartitionHistory, log: PartitionLog): HostedLog {
  const earlier = history.copies.get(node.id)
  const { wipes } = node
  const copy: Copy = earlier?.wipes === wipes ? earlier : { wipes, durable: 0, logStart: 0, logEnd: 0, batches: [] }
  history.copies.set(node.id, copy)
  const role = { leaderEpoch: -1, epochStart: 0, serves: false, learned: false }
  return { node, incarnation: node.incarnation, history, log, copy, ...positionOf(log), ...role }
}

export function positionOf(log: PartitionLog): LogPosition {
  const { logStartOffset: logStart, highWatermark, flushedOffset: flushed, logEndOffset: logEnd } = log
  return { logStart, localStart: log.localStartOffset, highWatermark, flushed, logEnd }
}

export function hasMoved({ log, logEnd, highWatermark, flushed, logStart, localStart }: HostedLog): boolean {
  return (
    log.logEndOffset !== logEnd ||
    log.highWatermark !== highWatermark ||
    log.flushedOffset !== flushed ||
    log.logStartOffset !== logStart ||
    log.localStartOffset !== localStart
  )
}

/**
 * Whether a cluster link has truncated the log on a mirror's leader, or has reset that log to an offset beyond its end.
 */
export function isMirrorReset(
  { node, history, leaderEpoch, logStart, logEnd }: HostedLog,
  before: LogPosition
): boolean {
  if (leaderEpoch < 0 || (logEnd >= before.logEnd && logStart <= before.logEnd)) return false
  return isReadOnly(node.running!.controller.image.mirrors.get(history.state.topicId))
}

/** Flushed data stays durable until it is truncated, even if a later process reports a lower flushed offset. */
export function noteCopy({ copy, flushed, logEnd, logStart }: HostedLog): void {
  copy.durable = Math.max(flushed, Math.min(copy.durable, logEnd))
  copy.logStart = logStart
  copy.logEnd = logEnd
}

/** Handles a log that has failed. Within a single event, a sync may have succeeded just before a write failed. */
export function noteLastFlush(hosted: HostedLog): void {
  const { log, copy, flushed } = hosted
  if (log.flushedOffset <= flushed) return
  hosted.flushed = log.flushedOffset
  copy.durable = Math.max(copy.durable, log.flushedOffset)
}

export function noteExposed({ history, leaderEpoch, highWatermark, logStart }: HostedLog): void {
  if (leaderEpoch < 0) return
  const end = Math.min(highWatermark, removedFrom(history, leaderEpoch))
  if (end > history.committedEnd) history.committedEnd = end
  if (logStart > history.logStart) history.logStart = logStart
  const exposure = history.exposures.get(leaderEpoch)
  if (exposure === undefined) history.exposures.set(leaderEpoch, { leaderEpoch, end, lastBatch: undefined })
  else if (end > exposure.end) exposure.end = end
}
