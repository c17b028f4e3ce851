import { firstTimestamp, type PartitionLag, withLagSeconds } from '@gregor/admin/groups'
import type { FetchedRecords } from '@gregor/client'
import { type HttpRequest, type Part, permissions, topicConfigOf } from '@gregor/http'
import { asBroker } from '@gregor/runtime'
import { RecordTimes } from './record-times.ts'

/** Each read fetches an entire batch, possibly from disk. Reads that exceed these limits are left for later calls. */
const limits = { readsMax: 200, bytesMax: 8 << 20 }

/** Defines the time from which a record's lag is measured. A node has a separate cache for each `Timing`. */
type Timing = Part<RecordTimes> & { readonly timeOf: (records: FetchedRecords) => number }

export const timingBy = (timeOf: Timing['timeOf']): Timing => ({
  timeOf,
  open: (node) =>
    new RecordTimes({
      idOf: (topic) => node.metadata.image.topicByName(topic)?.id,
      isCompacted: (topic) => topicConfigOf(node, topic)['cleanup.policy'].includes('compact'),
      nowMs: () => node.clock.monotonicMs()
    })
})

const byTimestamp = timingBy(firstTimestamp)

/**
 * Applies `withLagSeconds` to each group's partitions. The lag in records must not depend on the caller, so the broker
 * reads the topics that the caller may not read, and hides the age of their records.
 */
export async function withCachedSeconds(
  { session, node, caller }: Pick<HttpRequest, 'session' | 'node' | 'caller'>,
  groups: readonly (readonly PartitionLag[])[],
  { timing = byTimestamp, isShare = false } = {}
): Promise<PartitionLag[][]> {
  const options = { ...limits, cache: node.part(timing), timeOf: timing.timeOf, isShare }
  const topics = new Set<string>()
  for (const lags of groups) for (const { topic, lag } of lags) if (lag) topics.add(topic)
  const hidden = new Set([...topics].filter((topic) => !caller.may(permissions.topic.read, topic)))
  if (hidden.size === 0) return withLagSeconds(session, groups, options)
  const timed = await asBroker(node, (own) => withLagSeconds(own, groups, options))
  return timed.map((lags) => lags.map((lag) => (hidden.has(lag.topic) && lag.lag ? { ...lag, lagSeconds: null } : lag)))
}
