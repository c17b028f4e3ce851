import { Offset, type LeaderEpoch } from '@gregor/base'
import type { EpochEnd, PartitionLog } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import { nearestFollower } from '../core/nearest-follower.ts'
import type { NotLed, HostedPartitions, Readable } from '../hosted-partitions.ts'
import { isAheadOfMirror } from '../mirror/consumers.ts'
import type { FetchEntry, FetchOutcome, FetchRequest } from '../types.ts'

export const noRecords: Buffer = Buffer.alloc(0)

const NO_OFFSET = Offset(-1)

/** The plan for one partition of a fetch. It either reads records up to `limit` or responds without records. */
export type FetchPlan =
  | { readonly kind: 'readable'; readonly found: Readable; readonly limit: Offset; readonly bytes: number }
  /** The records exist only in tiered storage. */
  | { readonly kind: 'cold'; readonly found: Readable; readonly limit: Offset }
  | { readonly kind: 'answer'; readonly outcome: FetchOutcome }

/** The offset up to which a consumer may read. (P13) */
export function readableEnd(log: PartitionLog, readCommitted: boolean): Offset {
  return readCommitted ? log.lastStableOffset : log.highWatermark
}

/** Validates one entry of a fetch and determines how much data is available. Nothing is read yet. */
export function planFetch(
  partitions: HostedPartitions,
  entry: FetchEntry,
  { readCommitted, followerReads }: Pick<FetchRequest, 'readCommitted' | 'followerReads'>
): FetchPlan {
  const found = partitions.findReadable(entry, followerReads !== undefined)
  if (!found.ok) return { kind: 'answer', outcome: refusedFetch(found) }
  const { role, log } = found
  const divergingEpoch = divergence(log, entry)
  const isInRange = entry.fetchOffset >= log.logStartOffset && entry.fetchOffset <= log.logEndOffset
  if (role.kind === 'leader') {
    if (found.partition.mirror !== undefined && isAheadOfMirror(log, entry.fetchOffset, entry.lastFetchedEpoch)) {
      return { kind: 'readable', found, limit: readableEnd(log, readCommitted), bytes: 0 }
    }
    if (divergingEpoch !== undefined) return answer(fetched(log, noRecords, divergingEpoch))
    if (!isInRange) return answer(outOfRange(partitions, found, entry.fetchOffset))
    if (entry.fetchOffset < log.localStartOffset) return { kind: 'cold', found, limit: readableEnd(log, readCommitted) }
    // Do not redirect a fetch for a tiered offset, because the follower may already have deleted its local copy.
    const mayRedirect = entry.fetchOffset >= log.tierEndOffset
    const nearest = followerReads && mayRedirect ? nearestFollower(role, entry.fetchOffset, followerReads) : undefined
    if (nearest !== undefined) return answer({ ...fetched(log, noRecords), preferredReplica: nearest })
  } else if (divergingEpoch !== undefined || !isInRange || entry.fetchOffset < log.localStartOffset) {
    return answer(askLeader(partitions, found))
  }
  const limit = readableEnd(log, readCommitted)
  const bytes = readableBytes(log, entry, limit)
  if (bytes === 0 && role.kind === 'follower' && !found.partition.keepsUp) return answer(askLeader(partitions, found))
  // A newer leader may have more records.
  if (bytes === 0 && found.partition.isolation === 'cut-off') return answer(askLeader(partitions, found))
  return { kind: 'readable', found, limit, bytes }
}

const answer = (outcome: FetchOutcome): FetchPlan => ({ kind: 'answer', outcome })

/**
 * Returns the response that a follower sends when only the leader knows whether there is more data. Kafka returns
 * OFFSET_OUT_OF_RANGE for an offset that the follower does not have, but clients handle that error badly. kafkajs
 * resets to the earliest or latest offset, librdkafka does the same below the log start offset, and sarama stops the
 * consumer. The error code used here makes them all go back to the leader, as the Java consumer does.
 */
function askLeader(partitions: HostedPartitions, { partition }: Readable): FetchOutcome {
  return refusedFetch(partitions.refuse(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER))
}

/** Estimates how many bytes a fetch would get from a partition. Returns 0 only if there is nothing to read. */
export function readableBytes(
  log: PartitionLog,
  { fetchOffset, maxBytes }: Pick<FetchEntry, 'fetchOffset' | 'maxBytes'>,
  limit: Offset
): number {
  if (fetchOffset >= limit) return 0
  return Math.max(1, Math.min(maxBytes, log.bytesBetween(fetchOffset, limit)))
}

/**
 * Returns the diverging epoch if the client has read past the offset where its last fetched epoch ends in this leader's
 * log (KIP-320, KIP-595).
 */
function divergence(
  log: PartitionLog,
  entry: { fetchOffset: Offset; lastFetchedEpoch: LeaderEpoch }
): EpochEnd | undefined {
  if (entry.lastFetchedEpoch < 0) return undefined
  const known = log.endOffsetForEpoch(entry.lastFetchedEpoch)
  // The epoch is older than all known epochs, so leave the decision to the range check.
  if (known === undefined) return undefined
  return known.epoch < entry.lastFetchedEpoch || known.endOffset < entry.fetchOffset ? known : undefined
}

/**
 * Handles an offset that is not in the log. OFFSET_OUT_OF_RANGE makes a consumer reset to the earliest or latest
 * offset. A leader that may have been replaced does not return that error for offsets beyond its log end, because the
 * new leader may have those offsets.
 */
export function outOfRange(partitions: HostedPartitions, found: Readable, offset: Offset): FetchOutcome {
  const { role, log, partition } = found
  if (role.kind === 'follower') return askLeader(partitions, found)
  // The segment has just been deleted locally, and the next fetch will find it in tiered storage (kafka#15631).
  if (offset >= log.logStartOffset && offset < log.localStartOffset) return fetched(log, noRecords)
  if (offset > log.logEndOffset && partition.mirror !== undefined) return fetched(log, noRecords)
  if (offset > log.logEndOffset && !role.isInContact(partition.settings['min.insync.replicas'])) {
    return refusedFetch({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderHint: undefined })
  }
  return { ...fetched(log, noRecords), errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }
}

export function fetched(log: PartitionLog, records: Buffer, divergingEpoch?: EpochEnd): FetchOutcome {
  return {
    errorCode: ErrorCode.NONE,
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    logStartOffset: log.logStartOffset,
    records,
    lease: undefined,
    aborted: undefined,
    divergingEpoch,
    leaderHint: undefined
  }
}

export function refusedFetch({ errorCode, leaderHint }: Omit<NotLed, 'ok'>): FetchOutcome {
  return {
    errorCode,
    highWatermark: NO_OFFSET,
    lastStableOffset: NO_OFFSET,
    logStartOffset: NO_OFFSET,
    records: noRecords,
    aborted: undefined,
    divergingEpoch: undefined,
    leaderHint
  }
}
