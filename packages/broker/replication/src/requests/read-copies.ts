import { ErrorCode } from '@gregor/protocol'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { FetchEntry, FetchOutcome } from '../types.ts'
import { fetched, noRecords, readableEnd, refusedFetch } from './fetch-entry.ts'

/** Reads local replicas (leader or follower) up to the high watermark and never waits. Used to compare replicas. */
export async function readCopies(
  partitions: HostedPartitions,
  entries: readonly FetchEntry[],
  maxBytes: number
): Promise<readonly FetchOutcome[]> {
  const outcomes: FetchOutcome[] = []
  let bytesLeft = maxBytes
  for (const entry of entries) {
    const outcome = await readCopy(partitions, entry, bytesLeft)
    bytesLeft -= outcome.records.length
    outcomes.push(outcome)
  }
  return outcomes
}

async function readCopy(partitions: HostedPartitions, entry: FetchEntry, bytesLeft: number): Promise<FetchOutcome> {
  const { topicId, partition, fetchOffset } = entry
  const found = partitions.findLog(topicId, partition)
  if (!found.ok) return refusedFetch({ errorCode: found.errorCode, leaderHint: undefined })
  const { log } = found
  if (fetchOffset < log.logStartOffset || fetchOffset > log.logEndOffset) {
    return { ...fetched(log, noRecords), errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }
  }
  if (fetchOffset < log.localStartOffset)
    return { ...fetched(log, noRecords), errorCode: ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE }
  const upTo = readableEnd(log, false)
  if (bytesLeft <= 0 || fetchOffset >= upTo) return fetched(log, noRecords)
  try {
    const options = { maxBytes: Math.min(entry.maxBytes, bytesLeft), upTo, minOneBatch: true }
    return fetched(log, (await log.read(fetchOffset, options)).records)
  } catch {
    // Either the disk failed, or retention or truncation removed the records. The log itself reports disk failures.
    return refusedFetch({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR, leaderHint: undefined })
  }
}
