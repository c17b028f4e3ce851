import type { Counter, Logger, MetricDefinition, Metrics, Summary } from '@gregor/base'
import type { Acknowledgement } from '../core/acknowledgements.ts'
import { stallOf } from '../core/deliver.ts'
import { sizeOf } from '../core/record-range.ts'
import type { RecordWindow } from '../core/record-window.ts'
import type { Cause, ShareObserver, ShareState } from '../core/share-state.ts'
import { shareMetrics } from './share-metrics.ts'

type Labels = Readonly<Record<string, string>>

interface MeasuredPartition {
  readonly state: ShareState | undefined
  readonly persister: { readonly problem: string | undefined }
  readonly isLowOnMemory: boolean
}

/** Indexed by acknowledge type. Gaps are not counted. */
const ACK_TYPES = [undefined, 'Accept', 'Release', 'Reject', 'Renew']
const STATES = ['acquired', 'available', 'scheduled', 'backoff', 'blocked', 'archiving'] as const
const STALLS = ['locks', 'waiting-records', 'memory', 'coordinator'] as const

export class QueueMeters implements ShareObserver {
  readonly partitions = new Set<MeasuredPartition>()
  readonly loadTimeMs: Summary
  readonly readTimeMs: Summary
  readonly #metrics: Metrics
  readonly #labels: { readonly group: string; readonly topic: string }
  readonly #series = new Map<string, readonly [MetricDefinition, Labels]>()
  readonly #acknowledgements: readonly (Counter | undefined)[]
  readonly #timeouts: Counter
  readonly #lastAttempts: Counter
  readonly #givenUp: Readonly<Record<Cause, Counter>>
  readonly #deadLetters: Readonly<Record<'written' | 'dropped', Counter>>
  /** The dead-letter problem that was last logged. */
  #logged: string | undefined

  constructor(metrics: Metrics, labels: { readonly group: string; readonly topic: string }) {
    this.#metrics = metrics
    this.#labels = labels
    const counter = (definition: MetricDefinition, more?: Labels): Counter =>
      metrics.counter(definition, this.#labelsOf(definition, more))
    const givenUp = (cause: Cause): Counter => counter(shareMetrics.givenUp, { cause })
    const deadLetters = (outcome: string): Counter => counter(shareMetrics.deadLetters, { outcome })
    this.loadTimeMs = metrics.summary(shareMetrics.loadTime)
    this.readTimeMs = metrics.summary(shareMetrics.readTime)
    this.#acknowledgements = ACK_TYPES.map((acktype) =>
      acktype === undefined ? undefined : metrics.counter(shareMetrics.acknowledgements, { acktype })
    )
    this.#timeouts = counter(shareMetrics.lockTimeouts)
    this.#lastAttempts = counter(shareMetrics.lastTries)
    this.#givenUp = {
      rejected: givenUp('rejected'),
      'delivery-limit': givenUp('delivery-limit'),
      expired: givenUp('expired'),
      'unreadable-time': givenUp('unreadable-time'),
      'beyond-retention': givenUp('beyond-retention'),
      deleted: givenUp('deleted')
    }
    this.#deadLetters = { written: deadLetters('written'), dropped: deadLetters('dropped') }
  }

  acknowledged(acknowledgements: readonly Acknowledgement[]): void {
    for (const one of acknowledgements) this.#acknowledgements[one.type]?.inc(sizeOf(one))
  }

  timedOut(records: number): void {
    this.#timeouts.inc(records)
  }

  lastAttempt(records: number): void {
    this.#lastAttempts.inc(records)
  }

  givenUp(cause: Cause, records: number): void {
    this.#givenUp[cause].inc(records)
  }

  /** Counts dead letters that were written or dropped. Logs each problem once rather than once per partition. */
  deadLetters(records: number, problem: string | undefined, logger: Logger): void {
    this.#deadLetters[problem === undefined ? 'written' : 'dropped'].inc(records)
    if (problem !== undefined && problem !== this.#logged) logger.warn(this.#labels, problem)
    this.#logged = problem
  }

  measure(): void {
    const partitions = [...this.partitions]
    const windows = partitions.flatMap(({ state }) => state?.window ?? [])
    const set = (definition: MetricDefinition, value: number, more?: Labels): void =>
      this.#metrics.gauge(definition, this.#labelsOf(definition, more)).set(value)
    const setSum = (definition: MetricDefinition, valueOf: (window: RecordWindow) => number, more?: Labels): void => {
      const sum = windows.reduce((total, window) => total + valueOf(window), 0)
      set(definition, sum, more)
    }
    setSum(shareMetrics.inFlightRecords, ({ openRecords }) => openRecords)
    setSum(shareMetrics.inFlightBatches, ({ open }) => open.size)
    setSum(shareMetrics.backoffRecords, ({ counts }) => counts.backoff)
    for (const state of STATES) setSum(shareMetrics.records, ({ counts }) => counts[state], { state })
    const stalls = partitions.map(({ state, persister, isLowOnMemory }) =>
      persister.problem === undefined ? state && stallOf(state, isLowOnMemory) : 'coordinator'
    )
    for (const reason of STALLS)
      set(shareMetrics.stalled, stalls.filter((stall) => stall === reason).length, { reason })
  }

  removeSeries(): void {
    for (const [definition, labels] of this.#series.values()) this.#metrics.remove(definition, labels)
  }

  #labelsOf(definition: MetricDefinition, more: Labels = {}): Labels {
    const labels = { ...this.#labels, ...more }
    this.#series.set([definition.name, ...Object.values(more)].join(), [definition, labels])
    return labels
  }
}
