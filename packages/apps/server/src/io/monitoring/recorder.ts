import { performance } from 'node:perf_hooks'
import { type MetricDefinition, type Timer, untilNextTick } from '@gregor/base'
import { brokerMetrics } from '@gregor/kafka-api'
import type { LevelName, RateName } from '@gregor/admin/health'
import { controllerMetrics } from '@gregor/controller'
import { groupCoordinatorMetrics } from '@gregor/coordinator'
import { logMetrics } from '@gregor/log'
import { isRedriveGroup } from '@gregor/protocol'
import { replicationMetrics } from '@gregor/replication'
import { shareMetrics } from '@gregor/share'
import { LastHour, SAMPLE_EVERY_MS } from '../../metrics/last-hour.ts'
import { Onsets } from '../../metrics/onsets.ts'
import { processMetrics } from '../../metrics/process-metrics.ts'
import type { RunningNode } from '../../node/node.ts'
import { nodeClock, nodeScheduler } from '../node-ports.ts'
import type { PrometheusMetrics } from './prometheus.ts'

/** How long the broker continues to measure group lag after the console was last used. */
const WATCHED_MS = 86_400_000
/** Gauges older than this are omitted from a sample. */
const GAUGES_LAST_MS = 90_000

/**
 * Stores the data that the console cannot reconstruct later: the last hour of metrics and the start time of each
 * problem. This is the only part of the console that runs in the background. To keep the overhead low, it reads only
 * metrics that are collected anyway.
 */
export class Recorder {
  readonly lastHour = new LastHour()
  readonly onsets = new Onsets()
  readonly startedMs = nodeClock.wallMs()
  readonly metrics: PrometheusMetrics
  readonly #node: RunningNode
  readonly #unsubscribe: () => void
  #timer: Timer
  #before: { readonly atMs: number; readonly totals: Record<RateName, number> }
  #watchedUntilMs = 0
  /**
   * Undefined while a disk query is in progress, so that a hung disk is not queried again. Sampling continues while the
   * query is pending.
   */
  #freeBytes: Record<string, number> | undefined = {}

  constructor(node: RunningNode, metrics: PrometheusMetrics) {
    this.#node = node
    this.metrics = metrics
    // Corruption is often detected during startup, and the first sample should include it.
    this.#before = { atMs: nodeClock.monotonicMs(), totals: { ...this.#totals(), damages: 0 } }
    this.#timer = this.#schedule()
    this.#unsubscribe = node.controller.onDelta((delta, image) => {
      // A node that is catching up replays old changes, so do not stamp those changes with the current time.
      if (node.readiness.ready) this.onsets.apply(delta, image, nodeClock.wallMs())
      else for (const id of delta.brokers) this.onsets.fencedMs.delete(id)
    })
  }

  get recordsIn(): number {
    return this.metrics.family(replicationMetrics.messagesIn).value() ?? 0
  }

  /** Called when the console is in use. Refreshes the gauges and keeps them up to date. */
  watch(): void {
    this.#watchedUntilMs = nodeClock.monotonicMs() + WATCHED_MS
    this.#collect(SAMPLE_EVERY_MS)
  }

  stop(): void {
    this.#timer.cancel()
    this.#unsubscribe()
  }

  #schedule(): Timer {
    return nodeScheduler.after(untilNextTick(nodeClock, SAMPLE_EVERY_MS), () => {
      this.#sample()
      this.#timer = this.#schedule()
    })
  }

  #sample(): void {
    const now = { atMs: nodeClock.monotonicMs(), totals: this.#totals() }
    const seconds = (now.atMs - this.#before.atMs) / 1000
    const rates = Object.entries(now.totals).map(
      ([name, total]) => [name, (total - this.#before.totals[name as RateName]) / seconds] as const
    )
    this.#before = now
    this.lastHour.add(nodeClock.wallMs(), {
      ...Object.fromEntries(rates),
      ...this.#levels(now.atMs),
      ...this.#freeBytes
    })
    if (now.atMs < this.#watchedUntilMs) this.#collect(SAMPLE_EVERY_MS / 2)
    if (this.#freeBytes !== undefined) void this.#queryDisks()
  }

  #collect(freshMs: number): void {
    try {
      this.metrics.collect(freshMs)
    } catch {
      // If no file descriptor is available, the gauges that read files keep their previous values. The console reports
      // the shortage.
    }
  }

  #totals(): Record<RateName, number> {
    const { family } = this.metrics
    const total = (definition: MetricDefinition): number => family(definition).value() ?? 0
    return {
      bytesIn: total(replicationMetrics.bytesIn),
      bytesOut: total(replicationMetrics.bytesOut),
      recordsIn: this.recordsIn,
      replicationIn: total(replicationMetrics.replicationBytesIn),
      busy: performance.eventLoopUtilization().active / 1000,
      failedProduces: total(replicationMetrics.failedProduces),
      failedFetches: total(replicationMetrics.failedFetches),
      isrShrinks: total(replicationMetrics.isrShrinks),
      elections: total(controllerMetrics.elections),
      uncleanElections: total(controllerMetrics.uncleanElections),
      damages: total(logMetrics.damages) + total(controllerMetrics.metadataLogLosses),
      droppedLetters: family(shareMetrics.deadLetters)
        .series()
        .reduce((sum, [labels, count]) => sum + (labels.at(-1) === 'dropped' ? count : 0), 0),
      flushes: total(logMetrics.flushSeconds),
      slowFlushes: family(logMetrics.flushSeconds).countAbove(0.5),
      turns: total(processMetrics.loopDelay),
      lateTurns: family(processMetrics.loopDelay).countAbove(0.25)
    }
  }

  #levels(nowMs: number): Record<LevelName, number> {
    const { family, collectedMs } = this.metrics
    // Skip redrive groups. Their lag only reflects the age of a dead letter, and no consumer is expected to read dead
    // letters.
    const lags = family(groupCoordinatorMetrics.lagSeconds)
      .values()
      .filter(([group]) => !isRedriveGroup(group))
    return {
      produceP99: family(brokerMetrics.totalTime).quantile({ request: 'Produce' }, 0.99, nowMs) || Number.NaN,
      lagSeconds:
        nowMs - collectedMs() > GAUGES_LAST_MS ? Number.NaN : lags.reduce((most, [, lag]) => Math.max(most, lag), 0),
      memory: residentBytes()
    }
  }

  async #queryDisks(): Promise<void> {
    this.#freeBytes = undefined
    const dirs = await this.#node.logs.describeDirs().catch(() => [])
    this.#freeBytes = Object.fromEntries(dirs.map(({ path, freeBytes }) => [`free:${path}`, freeBytes ?? Number.NaN]))
  }
}

/** Node reads this value from a file. The read fails if the process has run out of descriptors. */
function residentBytes(): number {
  try {
    return process.memoryUsage.rss()
  } catch {
    return Number.NaN
  }
}
