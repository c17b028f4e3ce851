import {
  firstTimestamp,
  isBehind,
  type PartitionLag,
  positionText,
  unreadTimes,
  withSeconds
} from '@gregor/admin/groups'
import type { FetchedRecords } from '@gregor/client'
import { type HttpRequest, type Part, rights } from '@gregor/http'
import { mapInTurns } from './map-in-turns.ts'
import { RecordTimes } from './record-times.ts'

/** Each read takes a whole batch, perhaps from a disk. What is left over is read by the next calls. */
const READS_MAX = 200
const BYTES_MAX = 8 << 20

/** Tells since when the first of some records waits. A node remembers the times of each timing apart. */
type Timing = Part<RecordTimes> & { readonly timeOf: (records: FetchedRecords) => number }

export const timingBy = (timeOf: Timing['timeOf']): Timing => ({
  timeOf,
  open: ({ metadata }) => new RecordTimes((topic) => metadata.image.topicByName(topic)?.id)
})

const byTimestamp = timingBy(firstTimestamp)

/** Adds the lag in seconds to the partitions of each group, in the topics that the caller may read. */
export async function withLagSeconds(
  { session, node, caller }: Pick<HttpRequest, 'session' | 'node' | 'caller'>,
  groups: readonly (readonly PartitionLag[])[],
  timing = byTimestamp
): Promise<PartitionLag[][]> {
  const times = node.part(timing)
  const readable = new Map<string, boolean>()
  function isWanted(lag: PartitionLag): boolean {
    if (!readable.has(lag.topic)) readable.set(lag.topic, caller.may(rights.topic.read, lag.topic))
    return isBehind(lag) && readable.get(lag.topic)!
  }
  const unknown = await mapInTurns(node, groups, (lags) =>
    lags.filter((lag) => isWanted(lag) && times.get(lag) === undefined).sort(largestFirst)
  )
  const chosen = positionsToRead(unknown, READS_MAX)
  const read = await unreadTimes(session.cluster, chosen, { bytesMax: BYTES_MAX, timeOf: timing.timeOf })
  for (const lag of chosen) {
    const timeMs = read.get(positionText(lag))
    if (timeMs !== undefined) times.set(lag, timeMs)
  }
  const nowMs = node.clock.wallMs()
  return mapInTurns(node, groups, (lags) =>
    lags.map((lag) => (isWanted(lag) ? withSeconds(lag, times.get(lag), nowMs) : lag))
  )
}

const largestFirst = (a: PartitionLag, b: PartitionLag): number => b.lag! - a.lag!

/** Each position once: the first of each group, then the second, so that one wide group starves no other. */
export function positionsToRead(groups: readonly (readonly PartitionLag[])[], countMax: number): PartitionLag[] {
  const chosen = new Map<string, PartitionLag>()
  for (let rank = 0; chosen.size < countMax; rank++) {
    const round = groups.map((lags) => lags[rank]).filter((lag) => lag !== undefined)
    if (round.length === 0) break
    for (const lag of round.sort(largestFirst)) chosen.set(positionText(lag), lag)
  }
  return [...chosen.values()].slice(0, countMax)
}
