import { firstTimestamp, type PartitionLag, withLagSeconds } from '@gregor/admin/groups'
import type { FetchedRecords } from '@gregor/client'
import { type HttpRequest, type Part, permissions, topicConfigOf } from '@gregor/http'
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

/** Adds the lag in seconds to each group's partitions. Skips topics that the caller is not allowed to read. */
export function withCachedSeconds(
  { session, node, caller }: Pick<HttpRequest, 'session' | 'node' | 'caller'>,
  groups: readonly (readonly PartitionLag[])[],
  { timing = byTimestamp, isShare = false } = {}
): Promise<PartitionLag[][]> {
  const readable = new Map<string, boolean>()
  function mayRead(topic: string): boolean {
    if (!readable.has(topic)) readable.set(topic, caller.may(permissions.topic.read, topic))
    return readable.get(topic)!
  }
  return withLagSeconds(session, groups, {
    ...limits,
    cache: node.part(timing),
    timeOf: timing.timeOf,
    isShare,
    mayRead
  })
}
