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
  /** One batch is read per position. Once a limit is reached, `lagSeconds` is null for the remaining positions. */
  readonly readsMax?: number
  readonly bytesMax?: number
  /** The order in which positions are read. Defaults to the largest lag first. */
  readonly order?: (a: PartitionLag, b: PartitionLag) => number
}

export const positionText = (lag: PartitionLag): string => `${partitionText(lag)}@${unreadOffset(lag)}`

/**
 * Looks for the oldest unread record at each position, and adds its age. If only transaction markers, aborted records
 * or gaps remain, the group has read everything, and the lag in records is corrected too.
 */
export async function withLagSeconds(
  session: Pick<Session, 'cluster' | 'clock' | 'pause'>,
  groups: readonly (readonly PartitionLag[])[],
  options: LagSecondsOptions = {}
): Promise<PartitionLag[][]> {
  const { cache, readsMax = Infinity, order = largestFirst } = options
  const unknown = await mapInSlices(session, groups, (lags) => {
    const wanted = lags.filter(isBehind)
    const uncached = wanted.filter((lag) => cache?.get(lag) === undefined).sort(order)
    return [...uncached, ...wanted.filter((lag) => cache?.isStale(lag))]
  })
  const read = await readTimes(session.cluster, positionsToRead(unknown, readsMax, order), options)
  const nowMs = session.clock.wallMs()
  return mapInSlices(session, groups, (lags) =>
    lags.map((lag) => {
      const timeMs = isBehind(lag) ? (cache?.get(lag) ?? read.get(positionText(lag))) : undefined
      if (timeMs === Infinity) return withNothingLeft(lag)
      return timeMs === undefined ? lag : { ...lag, lagSeconds: Math.max(0, Math.round((nowMs - timeMs) / 1000)) }
    })
  )
}

/** Offsets that were deleted before the group read them still count. */
function withNothingLeft(measured: PartitionLag): PartitionLag {
  const { isUpperBound: _, ...lag } = measured
  return { ...lag, lag: Math.min(lag.lag!, lag.expired ?? 0), lagSeconds: 0 }
}

const largestFirst = (a: PartitionLag, b: PartitionLag): number => b.lag! - a.lag!

/** Picks distinct positions round-robin across groups, so that a group with many partitions cannot starve the rest. */
export function positionsToRead(
  groups: readonly (readonly PartitionLag[])[],
  countMax: number,
  order = largestFirst
): PartitionLag[] {
  const chosen = new Map<string, PartitionLag>()
  for (let rank = 0; chosen.size < countMax; rank++) {
    const round = groups.map((lags) => lags[rank]).filter((lag) => lag !== undefined)
    if (round.length === 0) break
    for (const lag of round.sort(order)) chosen.set(positionText(lag), lag)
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
