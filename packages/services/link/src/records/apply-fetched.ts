import { KafkaError, partitionText, responseText } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { PartitionData } from '@gregor/protocol/messages/fetch'
import type { MirrorLog } from '@gregor/replication'
import { sourceProblem } from '../source.ts'
import type { Findings } from './check-fetched.ts'
import { compactionOf } from './compaction.ts'
import type { CopyContext } from './copy-context.ts'
import { scanBatches } from './core/batches.ts'
import { withAbortMarkers } from './core/lost-markers.ts'
import type { MirrorPartition } from './mirror-partition.ts'
import { blockAtOldFormat } from './old-format.ts'
import { isSameTransaction, openTransactionsOf } from './open-transactions.ts'
import { batchRejected, notWritable, redirected } from './problems.ts'
import { remedyCompaction } from './repairs.ts'

const noRecords = Buffer.alloc(0)

/** Restarts a partition for which the source has returned an error code. */
export function failWithCode({ link }: CopyContext, partition: MirrorPartition, code: number): void {
  const error = new KafkaError(`the source cannot serve ${partitionText(partition)}: ${responseText(code)}`, { code })
  partition.fail(sourceProblem(error, link), { isTransient: code !== ErrorCode.TOPIC_AUTHORIZATION_FAILED })
}

/** Adds the markers that compaction has removed at the source. */
function completed(partition: MirrorPartition, log: MirrorLog, records: Buffer): Buffer {
  if (partition.unended.length === 0) return records
  partition.unended = openTransactionsOf(log).filter((one) =>
    partition.unended.some((old) => isSameTransaction(old, one))
  )
  return withAbortMarkers(records, partition.copy.nextOffset, partition.unended)
}

/** Handles one partition of a fetch response. If the partition cannot continue, it is removed from its fetcher. */
export function applyFetched(
  context: CopyContext,
  partition: MirrorPartition,
  data: PartitionData,
  { sentMs, findings }: { readonly sentMs: number; readonly findings: Findings | undefined }
): void {
  const { log, route, copy } = partition
  // Reading `partition.log` restarts the partition if the leader epoch has changed.
  if (log === undefined || route === undefined) return
  if (data.errorCode !== ErrorCode.NONE) return failWithCode(context, partition, data.errorCode)
  if (data.preferredReadReplica >= 0) return partition.fail(redirected(partition))
  partition.catchUpWithFetcher()
  const invalid = findings?.invalid
  const records = (data.records ?? noRecords).subarray(0, invalid?.position)
  const scanned = scanBatches(records, copy.nextOffset, route.epoch < 0 ? log.leaderEpoch - 1 : route.epoch)
  // If a batch has a newer epoch, the high watermark may belong to another leader's log, so the whole response is
  // dropped.
  if (scanned.newerEpoch !== undefined) {
    partition.sourceEpochMax = Math.max(partition.sourceEpochMax, scanned.newerEpoch)
    return failWithCode(context, partition, ErrorCode.FENCED_LEADER_EPOCH)
  }
  const compaction = scanned.hasGaps && log.logEndOffset > log.logStartOffset ? compactionOf(context, log) : undefined
  if (compaction !== undefined) {
    const nowMs = context.ports.clock.monotonicMs()
    const storedMs = partition.recoveryMs() ?? partition.behindSinceMs
    const remedy = copy.remedyForGaps(compaction.deleteRetentionMs, storedMs, nowMs)
    if (remedy !== undefined) return remedyCompaction(context, partition, remedy, compaction)
  }
  partition.hasResponse = true
  if (scanned.bytes > 0) {
    const appended = log.acceptsRecords
      ? log.append(completed(partition, log, records.subarray(0, scanned.bytes)))
      : undefined
    if (appended?.ok !== true) {
      copy.observe(data.highWatermark, sentMs)
      const refusal = appended?.error.message
      return partition.fail(
        refusal === undefined ? notWritable(partition) : batchRejected(partition, copy.nextOffset, refusal)
      )
    }
    for (const batch of findings?.unverifiable ?? []) if (batch.to <= scanned.nextOffset) log.noteUnverifiable(batch)
    copy.appended(scanned.nextOffset, scanned.bytes)
    context.memory.hold(scanned.bytes)
    context.meters.copiedBytes.inc(scanned.bytes)
  }
  copy.observe(data.highWatermark, sentMs)
  partition.followStart(data.logStartOffset)
  partition.moved()
  if (invalid !== undefined) partition.fail(batchRejected(partition, copy.nextOffset, invalid.reason))
  else if (scanned.isOldFormatNext) blockAtOldFormat(context, partition, data.highWatermark)
  else if (scanned.bytes > 0 || !copy.isBehind) partition.clearFailure()
}
