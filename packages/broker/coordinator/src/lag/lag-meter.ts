import type { Clock, Logger, Metrics } from '@gregor/base'
import { groupCoordinatorMetrics } from '../metrics.ts'
import { byLeader, type CommittedPosition, type LagPorts } from './ports.ts'
import type { GroupPositions } from './positions.ts'

interface LagMeterOptions {
  readonly ports: LagPorts
  /** This coordinator's groups, in priority order. */
  readonly groups: () => readonly GroupPositions[]
  /** The maximum number of groups for which metrics are reported. */
  readonly groupsMax: number
  readonly clock: Clock
  readonly metrics: Metrics
  readonly logger: Logger
}

interface Lag {
  readonly records: number
  readonly seconds: number
  /** The time lag as a fraction of the retention time. Only share groups have this value. */
  readonly retentionUsed: number | undefined
}

/** Measures each group's offset lag and time lag. A scrape returns the last result and starts a new measurement. */
export class LagMeter {
  private readonly options: LagMeterOptions
  private readonly shown = new Set<string>()
  private isMeasuring = false

  constructor(options: LagMeterOptions) {
    this.options = options
  }

  start(): void {
    const { metrics, groupsMax } = this.options
    if (groupsMax > 0) metrics.onScrape(() => void this.refresh())
  }

  async refresh(): Promise<void> {
    if (this.isMeasuring) return
    this.isMeasuring = true
    try {
      const { groups, groupsMax, metrics } = this.options
      const all = groups()
      const measured = all.slice(0, groupsMax)
      this.publish(await this.measure(measured))
      metrics.gauge(groupCoordinatorMetrics.lagGroupsLeftOut).set(all.length - measured.length)
    } catch (error) {
      this.options.logger.debug({ err: error }, 'Could not measure group lag')
    } finally {
      this.isMeasuring = false
    }
  }

  private async measure(groups: readonly GroupPositions[]): Promise<ReadonlyMap<string, Lag>> {
    const positions = await Promise.all(
      groups.map(async ({ group, read }) => (await read()).map((position) => ({ group, ...position })))
    )
    const lags = new Map<string, Lag>()
    await Promise.all(
      byLeader(this.options.ports, positions.flat()).map(async ([leader, own]) => {
        for (const [group, lag] of await this.measureAt(leader, own)) lags.set(group, sum(lags.get(group), lag))
      })
    )
    return lags
  }

  /** Returns the lag for one leader's partitions, or an empty list if the leader is unreachable. */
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
      logger.debug({ leader, err: error }, 'Could not query a partition leader for group lag')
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

type Position = CommittedPosition & { readonly group: string }

/** A group's offset lag is the sum of its partitions' offset lags. Its time lag is the largest of their time lags. */
const sum = (before: Lag | undefined, { records, seconds, retentionUsed }: Lag): Lag => ({
  records: (before?.records ?? 0) + records,
  seconds: Math.max(before?.seconds ?? 0, seconds),
  retentionUsed: retentionUsed === undefined ? undefined : Math.max(before?.retentionUsed ?? 0, retentionUsed)
})
