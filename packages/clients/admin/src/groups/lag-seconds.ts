import { atLeaders, type Cluster, type FetchedRecords, partitionText } from '@gregor/client'
import type { Session } from '../session.ts'
import { isBehind, type PartitionLag, unreadOffset } from './lag.ts'
import { mapInSlices } from './map-in-slices.ts'
import { firstTimestamp, recordsAt } from './records-at.ts'

/** Caches the timestamp of the oldest unread record at each position, or Infinity if no record remains. */
export interface UnreadTimes {
  get(lag: PartitionLag): number | undefined
  /**
   * Whether the record may have been removed since it was cached. The cached timestamp is used until the position is
   * read again.
   */
  isStale(lag: PartitionLag): boolean
  set(lag: PartitionLag, timeMs: number): void
}

export interface LagSecondsOptions {
  readonly cache?: UnreadTimes
  /** Returns the time at which the first record started waiting. Defaults to the record's timestamp. */
  readonly timeOf?: (records: FetchedRecords) => number
  /** Share groups receive aborted records by default, so those records are treated as unread. */
  readonly isShare?: boolean
  readonly mayRead?: (topic: string) => boolean
  /** One batch is read per position. Once a limit is reached, `lagSeconds` is null for the remaining positions. */
  readonly readsMax?: number
  readonly bytesMax?: number
}

export const positionText = (lag: PartitionLag): string => `${partitionText(lag)}@${unreadOffset(lag)}`

export async function withLagSeconds(
  session: Pick<Session, 'cluster' | 'clock' | 'pause'>,
  groups: readonly (readonly PartitionLag[])[],
  options: LagSecondsOptions = {}
): Promise<PartitionLag[][]> {
  const { cache, mayRead = () => true, readsMax = Infinity } = options
  const isWanted = (lag: PartitionLag): boolean => isBehind(lag) && mayRead(lag.topic)
  const unknown = await mapInSlices(session, groups, (lags) => {
    const wanted = lags.filter(isWanted)
    const uncached = wanted.filter((lag) => cache?.get(lag) === undefined).sort(largestFirst)
    return [...uncached, ...wanted.filter((lag) => cache?.isStale(lag))]
  })
  const read = await readTimes(session.cluster, positionsToRead(unknown, readsMax), options)
  const nowMs = session.clock.wallMs()
  return mapInSlices(session, groups, (lags) =>
    lags.map((lag) => {
      const timeMs = isWanted(lag) ? (cache?.get(lag) ?? read.get(positionText(lag))) : undefined
      return timeMs === undefined ? lag : { ...lag, lagSeconds: Math.max(0, Math.round((nowMs - timeMs) / 1000)) }
    })
  )
}

const largestFirst = (a: PartitionLag, b: PartitionLag): number => b.lag! - a.lag!

/** Picks distinct positions round-robin across groups, so that a group with many partitions cannot starve the rest. */
export function positionsToRead(groups: readonly (readonly PartitionLag[])[], countMax: number): PartitionLag[] {
  const chosen = new Map<string, PartitionLag>()
  for (let rank = 0; chosen.size < countMax; rank++) {
    const round = groups.map((lags) => lags[rank]).filter((lag) => lag !== undefined)
    if (round.length === 0) break
    for (const lag of round.sort(largestFirst)) chosen.set(positionText(lag), lag)
  }
  return [...chosen.values()].slice(0, countMax)
}

async function readTimes(
  cluster: Cluster,
  lags: readonly PartitionLag[],
  options: LagSecondsOptions
): Promise<ReadonlyMap<string, number>> {
  const { cache, bytesMax = Infinity, timeOf = firstTimestamp, isShare = false } = options
  const times = new Map<string, number>()
  let bytesLeft = bytesMax
  await atLeaders(cluster, lags, async (leader, led) => {
    for (const lag of led) {
      if (bytesLeft <= 0) return
      const { stableOffset } = lag
      const readCommitted = isShare || stableOffset === null ? undefined : { stableOffset }
      const records = await recordsAt(leader, { ...lag, offset: unreadOffset(lag) }, readCommitted)
      if (records === undefined) continue
      if (records !== 'end') bytesLeft -= records.bytes.length
      const timestamp = records === 'end' ? Infinity : timeOf(records)
      if (timestamp < 0) continue
      times.set(positionText(lag), timestamp)
      cache?.set(lag, timestamp)
    }
  })
  return times
}
