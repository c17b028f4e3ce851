import {
  groupLags as lagsInRecords,
  type LagSummary,
  lagSummary,
  type ListedGroup,
  mapInSlices,
  subscribed,
  worstFirst
} from '@gregor/admin/groups'
import { describeDeliveries } from '@gregor/admin/why'
import { groupBy } from '@gregor/base'
import { type HttpRequest, permissions } from '@gregor/http'
import { noReports } from './deliveries.ts'
import { withCachedSeconds } from './lag-seconds.ts'
import { boundOf, type GroupPartitionLag } from './lag-total.ts'
import type { LagBound } from './responses.ts'
import { type Queue, timedShareLags } from './share-lags.ts'

export interface GroupLag extends ListedGroup, LagSummary<GroupPartitionLag> {}

/**
 * Omits groups that the caller is not allowed to see. If groups are omitted for another reason, `missing` says why.
 * With `seconds: false`, no records are read. With `topic`, only the groups and partitions of that topic are returned.
 */
export async function groupLags(
  request: Pick<HttpRequest, 'session' | 'node' | 'caller'>,
  { seconds = true, topic }: { readonly seconds?: boolean; readonly topic?: string } = {}
): Promise<{ groups: GroupLag[]; missing: string[] }> {
  const { session, caller } = request
  const { groups: listed, missing } = await lagsInRecords(session, (id) => caller.may(permissions.group.describe, id))
  const all =
    topic === undefined
      ? listed
      : listed
          .map((group) => ({ ...group, partitions: group.partitions.filter((lag) => lag.topic === topic) }))
          .filter(({ partitions }) => partitions.length > 0)
  const timed = new Map<string, readonly GroupPartitionLag[]>()
  const queues: Queue[] = []
  if (seconds) {
    const consumers = all.filter(({ type }) => type !== 'share')
    const untimed = consumers.map(({ partitions }) => partitions)
    const consumerLags = await withCachedSeconds(request, untimed)
    consumers.forEach(({ id }, index) => timed.set(id, consumerLags[index]!))
    for (const { id: group, partitions } of all.filter(({ type }) => type === 'share')) {
      const reports = partitions.some(({ lag }) => lag !== 0)
        ? await request.caller.call(describeDeliveries, { group })
        : noReports
      queues.push({ group, partitions, reports })
    }
    const queueLags = await timedShareLags(request, queues)
    queues.forEach(({ group }, index) => timed.set(group, queueLags[index]!))
  }
  const groups = await mapInSlices(session, all, (group) => ({
    ...group,
    ...lagSummary(timed.get(group.id) ?? group.partitions)
  }))
  return { groups, missing: [...new Set([...missing, ...queues.flatMap(({ reports }) => reports.missing)])] }
}

export interface TopicReader extends Pick<LagSummary, 'lag' | 'lagSeconds'> {
  readonly group: string
  readonly bound: LagBound
}

/** Maps each topic to the groups that read it. The group with the largest lag in the topic comes first. */
export function readersByTopic(groups: readonly Pick<GroupLag, 'id' | 'partitions'>[]): Map<string, TopicReader[]> {
  const readers = groups.flatMap(({ id, partitions }) =>
    [...groupBy(subscribed(partitions), ({ topic }) => topic)].map(([topic, own]) => {
      const { lag, lagSeconds } = lagSummary(own)
      return { topic, group: id, lag, lagSeconds, bound: boundOf(own) }
    })
  )
  return groupBy(readers.sort(worstFirst), ({ topic }) => topic)
}
