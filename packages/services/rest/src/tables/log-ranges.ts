import { atLeaders, type Cluster, listOffsetsAt, logPlace, partitionText, type TopicPartition } from '@gregor/client'
import type { LogRange } from './progress.ts'

/** Asks all leaders concurrently. A partition is left out if it has no leader, or if its leader fails to respond. */
export async function logRanges(cluster: Cluster, places: readonly TopicPartition[]): Promise<Map<number, LogRange>> {
  const ranges = new Map<number, LogRange>()
  await atLeaders(cluster, places, async (leader, led) => {
    const offsetsAt = async (timestamp: number, readCommitted = true) =>
      new Map(await listOffsetsAt(leader, led, { timestamp, readCommitted }))
    const all = await Promise.all([
      offsetsAt(logPlace.earliest),
      offsetsAt(logPlace.latest),
      offsetsAt(logPlace.latest, false)
    ])
    for (const place of led) {
      const [start = -1, end = -1, highWatermark = -1] = all.map((offsets) => offsets.get(partitionText(place))?.offset)
      if (Math.min(start, end, highWatermark) >= 0) ranges.set(place.partition, { start, end, highWatermark })
    }
  })
  return ranges
}
