import type { Timer } from '@gregor/base'
import { isTiered, type PartitionLog } from '@gregor/log'
import type { ColdRecordsOf, SaveTierStart } from '@gregor/replication'
import type { TierPorts, TierSettings } from './ports.ts'
import { Remains } from './remains.ts'
import type { TierProblem, TierReport } from './reports.ts'
import { TierServices } from './services.ts'
import { TailReporter } from './transactions/tail-reporter.ts'
import { type Leadership, TieredPartition } from './tiered-partition.ts'

/** A bucket failure affects thousands of partitions, so at most one warning is logged per interval. */
const WARNING_PAUSE_MS = 60_000

/** Tiered storage on one broker (KIP-405). Manages the tiered partitions that the broker leads. */
export class RemoteLogManager {
  readonly remains: Remains
  readonly #services: TierServices
  /** Contains all logs that this broker leads, because tiering can be enabled for a topic at any time. */
  readonly #led = new Map<PartitionLog, Leadership & { partition?: TieredPartition | undefined }>()
  readonly #tails: TailReporter
  #timer: Timer | undefined
  #warnedMs: number | undefined

  constructor(ports: TierPorts, settings: TierSettings) {
    this.#services = new TierServices(ports, settings)
    this.remains = new Remains(this.#services, (log, problem) => this.#logProblem(log, problem))
    this.#tails = new TailReporter(this.#services, () =>
      Array.from(this.#led.values(), (leadership) => ({ leadership, tiered: this.#partitionOf(leadership.log) }))
    )
    ports.metrics.onScrape(() => this.#measure())
    this.#tickLater()
  }

  readonly coldRecordsOf: ColdRecordsOf = (log) => this.#partitionOf(log)?.reader

  readonly saveStart: SaveTierStart = (log, offset) =>
    this.#partitionOf(log)?.saveStart(offset) ?? Promise.reject(new Error('this broker is no longer the leader'))

  /**
   * The bucket cannot delay a failover, because the new leader does not access the bucket until the next round or the
   * next cold read.
   */
  becomeLeader(log: PartitionLog, leaderEpoch: number): void {
    this.resign(log)
    this.#led.set(log, { log, leaderEpoch })
  }

  resign(log: PartitionLog): void {
    this.#led.get(log)?.partition?.close()
    this.#led.delete(log)
  }

  /** Call this when broker or topic configs change. */
  configure(settings: TierSettings): void {
    this.#services.configure(settings)
    for (const led of this.#led.values()) {
      if (isTiered(led.log.config)) continue
      led.partition?.close()
      led.partition = undefined
    }
  }

  reports(): TierReport[] {
    const led = [...this.#led.keys()].flatMap((log) => this.#partitionOf(log)?.report() ?? [])
    return [...led, ...this.remains.reports()]
  }

  close(): void {
    this.#timer?.cancel()
    this.#tails.close()
    for (const log of this.#led.keys()) this.resign(log)
    this.#services.close()
  }

  #partitionOf(log: PartitionLog): TieredPartition | undefined {
    const led = this.#led.get(log)
    if (led === undefined || !isTiered(log.config)) return undefined
    led.partition ??= new TieredPartition(this.#services, led, {
      onProblem: (problem) => this.#logProblem(log, problem),
      onUploaded: () => this.#tails.uploaded(led)
    })
    return led.partition
  }

  #measure(): void {
    const { meters, chunks, ports, settings } = this.#services
    const partitionsMax = settings['metrics.partitions.max']
    meters.measure(this.reports(), { cacheBytes: chunks.bytes, nowMs: ports.clock.wallMs(), partitionsMax })
  }

  /** A scrape also removes the metrics of former topics, but a broker might never be scraped. */
  #pruneMetrics(): void {
    const partitions = [...Array.from(this.#led.keys(), (log) => log.identity), ...this.remains.reports()]
    this.#services.meters.keepOnly(new Set(partitions.map(({ topic }) => topic)))
  }

  #tickLater(): void {
    const { ports, settings } = this.#services
    this.#timer = ports.scheduler.after(settings['remote.log.manager.task.interval.ms'], () => {
      this.#tickLater()
      for (const log of this.#led.keys()) this.#partitionOf(log)?.tick()
      void this.#tails.report()
      this.#pruneMetrics()
    })
  }

  #logProblem({ identity: { topic, partition } }: PartitionLog, problem: TierProblem | undefined): void {
    const { clock, logger } = this.#services.ports
    const nowMs = clock.monotonicMs()
    if (problem === undefined) {
      if (
        this.#warnedMs === undefined ||
        [...this.#led.values()].some(({ partition: led }) => led?.hasProblems === true)
      )
        return
      this.#warnedMs = undefined
      return logger.info({}, 'the bucket is working again')
    }
    if (nowMs - (this.#warnedMs ?? -Infinity) < WARNING_PAUSE_MS) return
    this.#warnedMs = nowMs
    logger.warn({ partition: `${topic}-${partition}` }, `tiered storage cannot ${problem.activity}: ${problem.message}`)
  }
}
