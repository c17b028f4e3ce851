import { isBehind, type PartitionLag, positionText, unreadTimes, withSeconds } from '@gregor/cli/commands/groups/lag'
import { type HttpRequest, type Part, rights } from '@gregor/http'

/** Each read takes a whole batch, perhaps from a disk. What is left over is read by the next calls. */
const readsMax = 200
const rememberedMax = 20_000

/** The time of a record never changes, so a group that stands still is read once. */
const rememberedTimes: Part<Map<string, number>> = { open: () => new Map() }

/** Adds the lag in seconds to the partitions of each group, in the topics that the caller may read. */
export async function withLagSeconds(
  { session, node, caller }: Pick<HttpRequest, 'session' | 'node' | 'caller'>,
  groups: readonly (readonly PartitionLag[])[]
): Promise<PartitionLag[][]> {
  const remembered = node.part(rememberedTimes)
  const topics = new Set(groups.flat().map(({ topic }) => topic))
  const readable = new Set([...topics].filter((topic) => caller.may(rights.topic.read, topic)))
  const isWanted = (lag: PartitionLag): boolean => isBehind(lag) && readable.has(lag.topic)
  const keyOf = (lag: PartitionLag): string => `${node.metadata.image.topicByName(lag.topic)?.id} ${positionText(lag)}`
  const unknown = readingOrder(
    groups.map((lags) => lags.filter((lag) => isWanted(lag) && !remembered.has(keyOf(lag))))
  ).slice(0, readsMax)
  const read = await unreadTimes(session.cluster, unknown)
  for (const lag of unknown) {
    const timeMs = read.get(positionText(lag)) ?? Infinity
    if (timeMs !== Infinity) remembered.set(keyOf(lag), timeMs)
    if (remembered.size > rememberedMax) remembered.delete(remembered.keys().next().value!)
  }
  const nowMs = node.clock.wallMs()
  const timeOf = (lag: PartitionLag) => read.get(positionText(lag)) ?? remembered.get(keyOf(lag))
  return groups.map((lags) => lags.map((lag) => (isWanted(lag) ? withSeconds(lag, timeOf(lag), nowMs) : lag)))
}

/** Each position once: first the largest lag of each group, then the second largest, so that one wide group starves no other. */
export function readingOrder(groups: readonly (readonly PartitionLag[])[]): PartitionLag[] {
  const largestFirst = (a: PartitionLag, b: PartitionLag): number => b.lag! - a.lag!
  const ranked = groups
    .flatMap((lags) => lags.toSorted(largestFirst).map((lag, rank) => ({ lag, rank })))
    .sort((a, b) => a.rank - b.rank || largestFirst(a.lag, b.lag))
  return [...new Map(ranked.map(({ lag }) => [positionText(lag), lag])).values()]
}
