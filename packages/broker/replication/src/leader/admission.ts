import { LeaderEpoch, Offset, type BrokerId } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { DivergenceInput, FollowPartition } from '@gregor/rpc'
import { compareLogs } from '../core/divergence.ts'
import type { LeaderState } from '../core/leader-state.ts'
import { lastTermId } from '../mirror/terms.ts'
import type { Partition } from '../partition.ts'

export type Admission =
  | { readonly kind: 'admitted'; readonly leader: LeaderState; readonly nextOffset: Offset }
  /** The request waits, because the follower's metadata is newer than this broker's or a mirror is being truncated. */
  | { readonly kind: 'parked' }
  | { readonly kind: 'refused'; readonly errorCode: number }
  | { readonly kind: 'diverged'; readonly divergence: DivergenceInput }
  | { readonly kind: 'reset' }
  /** The follower must first adopt the leader's mirror history. */
  | { readonly kind: 'other-history' }

/** Decides whether a follower in the same leader epoch may replicate, and from where (KIP-101, KIP-279, KIP-320). */
export function admit(partition: Partition | undefined, request: FollowPartition, follower: BrokerId): Admission {
  if (partition === undefined) return { kind: 'parked' }
  const { role } = partition.state
  if (role.kind === 'offline') return { kind: 'refused', errorCode: ErrorCode.KAFKA_STORAGE_ERROR }
  if (role.leaderEpoch > request.leaderEpoch) return { kind: 'refused', errorCode: ErrorCode.FENCED_LEADER_EPOCH }
  if (role.leaderEpoch < request.leaderEpoch || role.kind === 'none') return { kind: 'parked' }
  if (role.kind === 'follower') return { kind: 'refused', errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }
  if (!role.replicas.includes(follower)) return { kind: 'refused', errorCode: ErrorCode.REPLICA_NOT_AVAILABLE }
  if (partition.isRewriting) return { kind: 'parked' }
  if (request.mirrorTerm !== lastTermId(partition.openLog.mirror.history)) return { kind: 'other-history' }
  const verdict = compareLogs(partition.openLog, {
    logEndOffset: Offset(request.logEndOffset),
    lastEpoch: LeaderEpoch(request.lastEpoch)
  })
  switch (verdict.kind) {
    case 'equal':
      if (mayLeaveOut(partition.openLog, request)) return { kind: 'reset' }
      return { kind: 'admitted', leader: role, nextOffset: verdict.nextOffset }
    case 'diverged':
      return { kind: 'diverged', divergence: verdict.epochEnd }
    case 'reset':
      return { kind: 'reset' }
  }
}

/** A new replica skips the records in tiered storage (KIP-1023). An in-sync replica has already replicated them. */
function mayLeaveOut(log: PartitionLog, { logStartOffset, logEndOffset }: FollowPartition): boolean {
  return logEndOffset <= logStartOffset && logEndOffset < (log.tier.copyStartOffset ?? 0)
}
