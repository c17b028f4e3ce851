import { atLeaders, type Cluster, listOffsetsAt, logPlace, partitionText, type TopicPartition } from '@gregor/client'
import type { LogRange } from './progress.ts'

/** Asks all leaders at once. A partition is left out if it has no leader, or if its leader fails to respond. */
export async function logRanges(cluster: Cluster, places: readonly TopicPartition[]): Promise<Map<number, LogRange>> {
  const ranges = new Map<number, LogRange>()
  await atLeaders(cluster, places, async (leader, led) => {
    const offsetsAt = async (timestamp: number) =>
      new Map(await listOffsetsAt(leader, led, { timestamp, readCommitted: true }))
    const [starts, ends] = await Promise.all([offsetsAt(logPlace.earliest), offsetsAt(logPlace.latest)])
    for (const place of led) {
      const [start = -1, end = -1] = [starts, ends].map((offsets) => offsets.get(partitionText(place))?.offset)
      if (start >= 0 && end >= 0) ranges.set(place.partition, { start, end })
    }
  })
  return ranges
}
