import { firstRecord, firstTimestamp, type PartitionLag, unreadOffset } from '@gregor/admin/groups'
import type { GroupReports } from '@gregor/admin/why'
import { type FetchedRecords, partitionText } from '@gregor/client'
import type { HttpRequest } from '@gregor/http'
import { shareConfigOf } from '@gregor/rest'
import { deliverAtOf } from '@gregor/share'
import { timingBy, withCachedSeconds } from './lag-seconds.ts'
import type { GroupPartitionLag } from './lag-total.ts'

export interface Queue {
  readonly group: string
  readonly partitions: readonly PartitionLag[]
  readonly reports: GroupReports
}

interface ShareLag extends GroupPartitionLag {
  /** The lag, counted from the first record that is ready for delivery. */
  readonly ready: PartitionLag
}

/**
 * Adds two values that the partition leaders report: the number of scheduled records, and the offset of the first
 * deliverable record.
 */
export function withReadyLags({ partitions, reports }: Omit<Queue, 'group'>): ShareLag[] {
  const byPartition = new Map(reports.partitions.map((report) => [partitionText(report), report]))
  return partitions.map((atStart) => {
    const report = byPartition.get(partitionText(atStart))
    if (report === undefined || report.readyOffset < 0) return { ...atStart, ready: atStart }
    const { readyOffset, endOffset, counts } = report
    const left = endOffset - readyOffset
    const { topic, partition, stableOffset } = atStart
    const expired = Math.max(0, unreadOffset(atStart) - readyOffset)
    const offsets = { committedOffset: readyOffset, expired, endOffset, stableOffset }
    const ready = { topic, partition, ...offsets, lag: left, lagSeconds: left === 0 ? 0 : null }
    return { ...atStart, scheduled: counts.scheduled, ready }
  })
}

/** For a scheduled record, the wait time is measured from the time when the record becomes due. */
function dueTime(records: FetchedRecords): number {
  const record = firstRecord(records)
  return record === undefined ? firstTimestamp(records) : Math.max(record.timestamp, deliverAtOf(record) ?? -1)
}

const byDueTime = timingBy(dueTime)
/** Share groups need their own cache, because their lag includes aborted records. */
const byWriteTime = timingBy(firstTimestamp)

/**
 * Measures only the time spent waiting for a worker. This excludes any time during which a record is scheduled, in
 * backoff, or blocked by an earlier record with the same key.
 */
export async function timedShareLags(
  request: Pick<HttpRequest, 'session' | 'node' | 'caller'>,
  queues: readonly Queue[]
): Promise<GroupPartitionLag[][]> {
  const lags = queues.map(withReadyLags)
  const usesTimeHeaders = queues.map(({ group }) => shareConfigOf(request.node, group)['share.time.headers.enable'])
  const readyWhere = (wanted: boolean) =>
    lags.map((own, index) => (usesTimeHeaders[index] === wanted ? own.map(({ ready }) => ready) : []))
  const due = await withCachedSeconds(request, readyWhere(true), { timing: byDueTime, isShare: true })
  const written = await withCachedSeconds(request, readyWhere(false), { timing: byWriteTime, isShare: true })
  return lags.map((own, index) => {
    const timed = (usesTimeHeaders[index] ? due : written)[index]!
    return own.map((lag, at) => {
      const ready = timed[at]!
      const isDone = ready.lag === 0 && unreadOffset(ready) === unreadOffset(lag) && lag.lag !== null
      return { ...lag, lagSeconds: ready.lagSeconds, ...(isDone && { lag: 0 }) }
    })
  })
}
