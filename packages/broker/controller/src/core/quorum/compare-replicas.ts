import type { BrokerId } from '@gregor/base'
import { kinds, type MetadataRecord, type PartitionImage } from '@gregor/metadata'
import type { LogEnd } from '@gregor/rpc'
import type { ReportedLogEnds } from '../broker-sessions.ts'
import { changePartition } from '../partition-change.ts'
import type { ControllerState } from '../state.ts'

/**
 * How long to wait for a broker, measured from the arrival of the first report. The timeout depends on the state that
 * the broker was in during the recovery.
 */
const waitMs = { surviving: 120_000, unknown: 10_000, empty: 0, checked: 0 }

/**
 * The recovered metadata may be older than the partition logs, so its ISRs do not show which log is complete. Instead,
 * the brokers report their log end offsets, as in KIP-966's unclean recovery. Only the replicas with the latest leader
 * epoch and the longest log remain eligible for leadership. Returns no records until all reports have arrived.
 */
export function compareReplicas({ image, sessions }: ControllerState, nowMs: number): MetadataRecord[] {
  const reports = new Map<BrokerId, ReportedLogEnds>()
  for (const { id, epoch } of image.brokers.values()) {
    const session = sessions.get(id)
    if (session?.epoch === epoch && session.logEnds !== undefined) reports.set(id, session.logEnds)
  }
  const waitedMs = nowMs - Math.min(...Array.from(reports.values(), ({ heardMs }) => heardMs))
  const isAwaited = (id: BrokerId): boolean =>
    !reports.has(id) && waitedMs < waitMs[image.recoveredDisks.get(`${id}`) ?? 'unknown']
  if ([...image.brokers.keys()].some(isAwaited)) return []
  const ends = new Map<string, LogEnd>()
  for (const [id, { logs }] of reports) for (const end of logs) ends.set(`${id} ${end.topicId} ${end.partition}`, end)
  const records: MetadataRecord[] = []
  for (const { partitions } of image.topics.values()) {
    for (const partition of partitions) {
      const elr = longestLogs(partition, (id) => ends.get(`${id} ${partition.topicId} ${partition.partition}`))
      if (elr === undefined) continue
      const rules = { canLead: () => false, minIsr: 1, unclean: false }
      records.push(changePartition({ ...partition, elr, lastKnownElr: [] }, { newVersion: true }, rules)!)
    }
  }
  return [...records, kinds.comparingReplicas.record(undefined)]
}

/**
 * Returns undefined if no electable replica has reported its log, because replicas that are not electable may be
 * missing acknowledged records.
 */
function longestLogs(
  { replicas, isr, elr, lastKnownElr }: PartitionImage,
  endOf: (broker: BrokerId) => LogEnd | undefined
): BrokerId[] | undefined {
  const reported = replicas.filter((id) => endOf(id) !== undefined)
  if (isr.length > 0 || !(elr.length > 0 ? elr : lastKnownElr).some((id) => reported.includes(id))) return undefined
  const order = (one: BrokerId, other: BrokerId): number =>
    endOf(other)!.lastEpoch - endOf(one)!.lastEpoch || endOf(other)!.endOffset - endOf(one)!.endOffset
  const [longest] = reported.toSorted(order)
  return reported.filter((id) => order(id, longest!) === 0)
}
