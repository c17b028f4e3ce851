import type { Timer } from '@gregor/base'
import { isTiered, type PartitionLog } from '@gregor/log'
import type { ColdRecordsOf } from '@gregor/replication'
import type { TierPorts, TierSettings } from './ports.ts'
import { Remains } from './remains.ts'
import type { TierProblem, TierReport } from './reports.ts'
import { TierServices } from './services.ts'
import { TieredPartition } from './tiered-partition.ts'

/** A bucket failure affects thousands of partitions, so at most one warning is logged per interval. */
const WARNING_PAUSE_MS = 60_000

/** Tiered storage on one broker (KIP-405). Manages the tiered partitions that the broker leads. */
export class RemoteLogManager {
  readonly remains: Remains
  readonly #services: TierServices
  /** Contains all logs that this broker leads, because tiering can be enabled for a topic at any time. */
  readonly #led = new Map<PartitionLog, TieredPartition | undefined>()
  #timer: Timer | undefined
  #warnedMs: number | undefined

  constructor(ports: TierPorts, settings: TierSettings) {
    this.#services = new TierServices(ports, settings)
    this.remains = new Remains(this.#services, (log, problem) => this.#logProblem(log, problem))
    ports.metrics.onScrape(() => this.#measure())
    this.#tickLater()
  }

  readonly coldRecordsOf: ColdRecordsOf = (log) => this.#partitionOf(log)?.reader

  /**
   * The bucket cannot delay a failover, because the new leader does not access the bucket until the next round or the
   * next cold read.
   */
  becomeLeader(log: PartitionLog): void {
    this.resign(log)
    this.#led.set(log, undefined)
  }

  resign(log: PartitionLog): void {
    this.#led.get(log)?.close()
    this.#led.delete(log)
  }

  /** Call this when broker or topic configs change. */
  configure(settings: TierSettings): void {
    this.#services.configure(settings)
    for (const [log, partition] of this.#led) {
      if (isTiered(log.config)) continue
      partition?.close()
      this.#led.set(log, undefined)
    }
  }

  reports(): TierReport[] {
    const led = [...this.#led.keys()].flatMap((log) => this.#partitionOf(log)?.report() ?? [])
    return [...led, ...this.remains.reports()]
  }

  close(): void {
    this.#timer?.cancel()
    for (const log of this.#led.keys()) this.resign(log)
    this.#services.close()
  }

  #partitionOf(log: PartitionLog): TieredPartition | undefined {
    if (!this.#led.has(log) || !isTiered(log.config)) return undefined
    const partition =
      this.#led.get(log) ?? new TieredPartition(this.#services, log, (problem) => this.#logProblem(log, problem))
    this.#led.set(log, partition)
    return partition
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
      this.#pruneMetrics()
    })
  }

  #logProblem({ identity: { topic, partition } }: PartitionLog, problem: TierProblem | undefined): void {
    const { clock, logger } = this.#services.ports
    const nowMs = clock.monotonicMs()
    if (problem === undefined) {
      if (this.#warnedMs === undefined || [...this.#led.values()].some((led) => led?.hasProblems === true)) return
      this.#warnedMs = undefined
      return logger.info({}, 'the bucket is working again')
    }
    if (nowMs - (this.#warnedMs ?? -Infinity) < WARNING_PAUSE_MS) return
    this.#warnedMs = nowMs
    logger.warn({ partition: `${topic}-${partition}` }, `tiered storage cannot ${problem.activity}: ${problem.message}`)
  }
}
