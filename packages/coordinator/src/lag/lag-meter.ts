import type { Clock, Logger, Metrics } from '@gregor/base'
import { groupCoordinatorMetrics } from '../metrics.ts'
import type { CommittedPosition, GroupPositions } from './positions.ts'

/** A partition whose leader is asked. */
interface LagPartition {
  readonly topic: string
  readonly partition: number
}

/** Queries to the leaders of partitions. They reject if the leader cannot be reached. */
export interface LagPorts {
  /** Undefined if the partition has no leader or does not exist. */
  leaderOf(topic: string, partition: number): number | undefined
  /** The last stable offsets of partitions, in the order of `partitions`; undefined if not known. */
  stableEnds(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** The same for their high watermarks. */
  ends(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** After how long a topic's records are deleted; Infinity = never. */
  retentionMs(topic: string): number
  /** The timestamp of the batch at an offset, or of the oldest one if that is deleted; undefined if not known. */
  timestampAt(broker: number, position: LagPartition & { readonly offset: number }): Promise<number | undefined>
}

interface LagMeterOptions {
  readonly ports: LagPorts
  /** The groups of this coordinator, the most interesting first. */
  readonly groups: () => readonly GroupPositions[]
  /** The most groups that have metrics. */
  readonly groupsMax: number
  readonly clock: Clock
  readonly metrics: Metrics
  readonly logger: Logger
}

interface Lag {
  readonly records: number
  readonly seconds: number
  /** Only for share groups. */
  readonly retentionUsed: number | undefined
}

/**
 * Measures the lag of groups, in records and in time. Each scrape shows the last result and starts the next
 * measurement, unless one is still running. Without scrapes nothing is measured.
 */
export class LagMeter {
  private readonly options: LagMeterOptions
  private readonly shown = new Set<string>()
  private asking = false

  constructor(options: LagMeterOptions) {
    this.options = options
  }

  /** Starts to measure at each scrape. */
  start(): void {
    const { metrics, groupsMax } = this.options
    if (groupsMax > 0) metrics.onScrape(() => void this.refresh())
  }

  /** Asks the leaders and sets the metrics. Does nothing while another measurement is running. */
  async refresh(): Promise<void> {
    if (this.asking) return
    this.asking = true
    try {
      const { groups, groupsMax, metrics } = this.options
      const all = groups()
      const measured = all.slice(0, groupsMax)
      this.publish(await this.measure(measured))
      metrics.gauge(groupCoordinatorMetrics.lagGroupsLeftOut).set(all.length - measured.length)
    } catch (error) {
      this.options.logger.debug({ err: error }, 'Could not measure the lag of groups')
    } finally {
      this.asking = false
    }
  }

  private async measure(groups: readonly GroupPositions[]): Promise<ReadonlyMap<string, Lag>> {
    const positions = await Promise.all(
      groups.map(async ({ group, read }) => (await read()).map((position) => ({ group, ...position })))
    )
    const lags = new Map<string, Lag>()
    await Promise.all(
      Array.from(byLeader(this.options.ports, positions.flat()), async ([leader, own]) => {
        for (const [group, lag] of await this.measureAt(leader, own)) lags.set(group, sum(lags.get(group), lag))
      })
    )
    return lags
  }

  /** The lag in the partitions of one leader; empty if it cannot be reached. */
  private async measureAt(leader: number, positions: readonly Position[]): Promise<readonly [string, Lag][]> {
    const { ports, clock, logger } = this.options
    const lags: [string, Lag][] = []
    try {
      const ends = await ports.stableEnds(leader, positions)
      for (const [index, position] of positions.entries()) {
        const end = ends[index]
        if (end === undefined) continue
        const records = Math.max(0, end - position.offset - (position.doneCount ?? 0))
        const timestamp = records === 0 ? undefined : await ports.timestampAt(leader, position)
        const seconds = timestamp === undefined ? 0 : Math.max(0, (clock.wallMs() - timestamp) / 1000)
        const isShared = position.doneCount !== undefined
        const retentionUsed = isShared ? (seconds * 1000) / Math.max(1, ports.retentionMs(position.topic)) : undefined
        lags.push([position.group, { records, seconds, retentionUsed }])
      }
    } catch (error) {
      logger.debug({ leader, err: error }, 'Could not ask a leader for the lag of groups')
    }
    return lags
  }

  private publish(lags: ReadonlyMap<string, Lag>): void {
    const { metrics } = this.options
    for (const group of this.shown) {
      if (lags.has(group)) continue
      metrics.remove(groupCoordinatorMetrics.lagRecords, { group })
      metrics.remove(groupCoordinatorMetrics.lagSeconds, { group })
      metrics.remove(groupCoordinatorMetrics.retentionUsed, { group })
      this.shown.delete(group)
    }
    for (const [group, { records, seconds, retentionUsed }] of lags) {
      metrics.gauge(groupCoordinatorMetrics.lagRecords, { group }).set(records)
      metrics.gauge(groupCoordinatorMetrics.lagSeconds, { group }).set(seconds)
      if (retentionUsed === undefined) metrics.remove(groupCoordinatorMetrics.retentionUsed, { group })
      else metrics.gauge(groupCoordinatorMetrics.retentionUsed, { group }).set(retentionUsed)
      this.shown.add(group)
    }
  }
}

/** Partitions without a leader are left out. */
export function byLeader<Partition extends LagPartition>(
  ports: LagPorts,
  partitions: readonly Partition[]
): ReadonlyMap<number, readonly Partition[]> {
  const leaders = new Map<number, Partition[]>()
  for (const partition of partitions) {
    const leader = ports.leaderOf(partition.topic, partition.partition)
    if (leader === undefined) continue
    if (!leaders.has(leader)) leaders.set(leader, [])
    leaders.get(leader)!.push(partition)
  }
  return leaders
}

type Position = CommittedPosition & { readonly group: string }

/** A group's lag in records is the sum over its partitions, its lag in time the largest of them. */
const sum = (before: Lag | undefined, { records, seconds, retentionUsed }: Lag): Lag => ({
  records: (before?.records ?? 0) + records,
  seconds: Math.max(before?.seconds ?? 0, seconds),
  retentionUsed: retentionUsed === undefined ? undefined : Math.max(before?.retentionUsed ?? 0, retentionUsed)
})
