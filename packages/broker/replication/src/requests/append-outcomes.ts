import { NO_BROKER, Offset, TimestampMs } from '@gregor/base'
import type { AppendedBatch, PartitionLog } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { Partition } from '../partition.ts'
import type { AppendOutcome, AppendRequest } from '../types.ts'

const NO_OFFSET = Offset(-1)

export function appendedOutcome(batch: AppendedBatch, log: PartitionLog): AppendOutcome {
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: undefined,
    baseOffset: batch.baseOffset,
    lastOffset: batch.lastOffset,
    logAppendTimeMs: batch.logAppendTimeMs,
    logStartOffset: log.logStartOffset,
    leaderHint: undefined
  }
}

/** Returns the outcome of an append that wrote no records. */
export function refusedAppend(
  errorCode: number,
  errorMessage: string | undefined,
  more: Partial<AppendOutcome> = {}
): AppendOutcome {
  return {
    errorCode,
    errorMessage,
    baseOffset: NO_OFFSET,
    lastOffset: NO_OFFSET,
    logAppendTimeMs: TimestampMs(-1),
    logStartOffset: NO_OFFSET,
    leaderHint: undefined,
    ...more
  }
}

/** The outcome of an append on a leader that was probably replaced. Any new record would be lost, even with acks=1. */
export function cutOffOutcome({ name }: Partition): AppendOutcome {
  const message = `This broker is cut off from the controller and from replicas of ${name}: refresh metadata from another broker`
  return refusedAppend(ErrorCode.NOT_LEADER_OR_FOLLOWER, message)
}

/** The outcome of a request that timed out after its records were appended but before `acks` was satisfied. */
export function unconfirmedOutcome(acks: AppendRequest['acks'], partition: Partition, end: Offset): AppendOutcome {
  if (acks === -1 && partition.isolation === 'cut-off') return cutOffOutcome(partition)
  const lacking = acks === -1 ? partition.explainMinIsr() : undefined
  if (lacking !== undefined) return refusedAppend(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, lacking)
  const isr = partition.leader?.isr.current ?? []
  const waitedFor = acks === -1 ? `in-sync replicas [${isr.join(', ')}]` : "the leader's disk"
  const message = `${partition.name}: the records up to offset ${end - 1} were appended, but ${waitedFor} did not acknowledge them in time`
  return refusedAppend(ErrorCode.REQUEST_TIMED_OUT, message)
}

export function explainNotLeader(partition: Partition | undefined, errorCode: number): string | undefined {
  if (partition === undefined) return undefined
  const { name, state, metadata } = partition
  if (state.role.kind === 'offline') return `${name} is offline on this broker: ${state.role.reason}`
  if (errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) return undefined
  const { leader, leaderEpoch } = metadata
  if (leader === NO_BROKER) return `${name} currently has no leader`
  if (leader === state.self) return `This broker is about to lead ${name} in epoch ${leaderEpoch}: try again`
  return `This broker does not lead ${name}: the leader in epoch ${leaderEpoch} is broker ${leader}`
}
