import { type Clock, groupBy, type Logger, type Metrics } from '@gregor/base'
import { groupCoordinatorMetrics } from '../metrics.ts'
import { lagsAt, type PartitionLag } from './partition-lags.ts'
import { byLeader, type GroupPosition, type LagPorts } from './ports.ts'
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

type Measured = GroupPosition & PartitionLag & { readonly group: string }

interface Series {
  readonly metric: (typeof groupCoordinatorMetrics)[
    | 'lagRecords'
    | 'lagSeconds'
    | 'topicLagRecords'
    | 'topicLagSeconds'
    | 'lagUnknown'
    | 'retentionUsed']
  readonly labels: Readonly<Record<string, string>>
  /** If undefined, the series is not exported. */
  readonly value: number | undefined
}

/** Limits the number of series for a group that subscribes to many topics, for example by a pattern. */
const TOPICS_MAX = 20

/** Measures each group's offset lag and time lag. A scrape returns the last result and starts a new measurement. */
export class LagMeter {
  private readonly options: LagMeterOptions
  private shown = new Map<string, Series>()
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
      const byGroup = groupBy(await this.measure(measured), ({ group }) => group)
      this.publish([...byGroup].flatMap(([group, partitions]) => this.seriesOf(group, partitions)))
      metrics.gauge(groupCoordinatorMetrics.lagGroupsLeftOut).set(all.length - measured.length)
    } catch (error) {
      this.options.logger.debug({ err: error }, 'Could not measure group lag')
    } finally {
      this.isMeasuring = false
    }
  }

  private async measure(groups: readonly GroupPositions[]): Promise<Measured[]> {
    const { ports, clock, logger } = this.options
    const byGroup = await Promise.all(
      groups.map(async ({ group, read }) => (await read()).map((position) => ({ group, ...position })))
    )
    const positions = byGroup.flat()
    const lags = new Map<GroupPosition, PartitionLag | undefined>()
    await Promise.all(
      byLeader(ports, positions).map(async ([leader, own]) => {
        try {
          const found = await lagsAt(ports, leader, own, () => clock.wallMs())
          for (const [index, position] of own.entries()) lags.set(position, found[index])
        } catch (error) {
          logger.debug({ leader, err: error }, 'Could not query a partition leader for group lag')
        }
      })
    )
    return positions.map((position) => ({ ...position, ...lags.get(position) }))
  }

  private seriesOf(group: string, partitions: readonly Measured[]): Series[] {
    const { lagRecords, lagSeconds, topicLagRecords, topicLagSeconds, lagUnknown, retentionUsed } =
      groupCoordinatorMetrics
    const topics = Array.from(
      groupBy(partitions, ({ topic }) => topic),
      ([topic, own]) => ({ topic, ...totalOf(own) })
    )
    const { records, seconds } = totalOf(partitions)
    const isShareGroup = partitions.some((at) => at.doneCount !== undefined && at.seconds !== undefined)
    const used = topics.map((at) => ((at.seconds ?? 0) * 1000) / Math.max(1, this.options.ports.retentionMs(at.topic)))
    const worst = topics.toSorted((a, b) => (b.records ?? 0) - (a.records ?? 0)).slice(0, TOPICS_MAX)
    return [
      { metric: lagRecords, labels: { group }, value: records },
      { metric: lagSeconds, labels: { group }, value: seconds },
      { metric: lagUnknown, labels: { group }, value: partitions.filter((at) => at.seconds === undefined).length },
      { metric: retentionUsed, labels: { group }, value: isShareGroup ? Math.max(...used) : undefined },
      ...worst.flatMap(({ topic, ...lag }) => [
        { metric: topicLagRecords, labels: { group, topic }, value: lag.records },
        { metric: topicLagSeconds, labels: { group, topic }, value: lag.seconds }
      ])
    ]
  }

  private publish(series: readonly Series[]): void {
    const { metrics } = this.options
    const before = this.shown
    this.shown = new Map()
    for (const one of series) {
      if (one.value === undefined) continue
      metrics.gauge(one.metric, one.labels).set(one.value)
      this.shown.set(JSON.stringify([one.metric.name, one.labels]), one)
    }
    for (const [key, { metric, labels }] of before) if (!this.shown.has(key)) metrics.remove(metric, labels)
  }
}

/**
 * The offset lag is the sum over the partitions, and the time lag is the maximum. A total of 0 is reported only if
 * every partition was measured.
 */
function totalOf(lags: readonly PartitionLag[]): Record<keyof PartitionLag, number | undefined> {
  const total = (name: keyof PartitionLag, combine: (a: number, b: number) => number): number | undefined => {
    const value = lags.reduce((before, lag) => combine(before, lag[name] ?? 0), 0)
    return value === 0 && lags.some((lag) => lag[name] === undefined) ? undefined : value
  }
  return { records: total('records', (a, b) => a + b), seconds: total('seconds', Math.max) }
}
