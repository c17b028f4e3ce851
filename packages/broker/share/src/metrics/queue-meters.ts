import type { Counter, MetricDefinition, Metrics, Summary } from '@gregor/base'
import type { Acknowledgement } from '../core/acknowledgements.ts'
import { stallOf } from '../core/deliver.ts'
import { sizeOf } from '../core/record-range.ts'
import type { Unreadable } from '../core/record-traits.ts'
import type { RecordWindow } from '../core/record-window.ts'
import type { Cause, ShareObserver, ShareState, Silence } from '../core/share-state.ts'
import type { SharePorts } from '../ports.ts'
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
const STALLS = ['locks', 'waiting-records', 'memory', 'large-batch', 'coordinator'] as const
const UNINSPECTED: Readonly<Record<Unreadable, string>> = {
  'too-large':
    "a share group waits at a batch that is too large to search for deliver-at and expires-at headers. Raise gregor.memory.max.bytes, or set the group's share.time.headers.enable=false to ignore these headers",
  corrupt: "the leader cannot read a batch, so it ignores the batch's deliver-at and expires-at headers"
}
/** How often the same warning is logged for a group and topic. The counters have the totals. */
const WARNING_INTERVAL_MS = 60_000

export type MeterPorts = Pick<SharePorts, 'clock' | 'logger' | 'metrics'>

export class QueueMeters implements ShareObserver {
  readonly partitions = new Set<MeasuredPartition>()
  readonly loadTimeMs: Summary
  readonly readTimeMs: Summary
  readonly #ports: MeterPorts
  readonly #metrics: Metrics
  readonly #labels: { readonly group: string; readonly topic: string }
  readonly #series = new Map<string, readonly [MetricDefinition, Labels]>()
  readonly #acknowledgements: readonly (Counter | undefined)[]
  readonly #timeouts: Counter
  readonly #unanswered: Readonly<Record<Silence, Counter>>
  readonly #lastAttempts: Counter
  readonly #givenUp: Readonly<Record<Cause, Counter>>
  readonly #deadLetters: Readonly<Record<'written' | 'dropped', Counter>>
  readonly #warnedAtMs = new Map<string, number>()
  /** The dead-letter problem that was last logged. */
  #logged: string | undefined
  #hasLoggedTransactions = false

  constructor(ports: MeterPorts, labels: { readonly group: string; readonly topic: string }) {
    const { metrics } = ports
    this.#ports = ports
    this.#metrics = metrics
    this.#labels = labels
    const counter = (definition: MetricDefinition, more?: Labels): Counter =>
      metrics.counter(definition, this.#labelsOf(definition, more))
    const givenUp = (cause: Cause): Counter => counter(shareMetrics.givenUp, { cause })
    const unanswered = (cause: Silence): Counter => counter(shareMetrics.unanswered, { cause })
    const deadLetters = (outcome: string): Counter => counter(shareMetrics.deadLetters, { outcome })
    this.loadTimeMs = metrics.summary(shareMetrics.loadTime)
    this.readTimeMs = metrics.summary(shareMetrics.readTime)
    this.#acknowledgements = ACK_TYPES.map((acktype) =>
      acktype === undefined ? undefined : metrics.counter(shareMetrics.acknowledgements, { acktype })
    )
    this.#timeouts = counter(shareMetrics.lockTimeouts)
    this.#unanswered = {
      'lock-expired': unanswered('lock-expired'),
      disconnected: unanswered('disconnected'),
      'leader-changed': unanswered('leader-changed')
    }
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

  unanswered(cause: Silence, records: number): void {
    if (cause === 'lock-expired') this.#timeouts.inc(records)
    this.#unanswered[cause].inc(records)
    this.#warn(
      { cause, records },
      'a worker did not report the result of its records. They may be processed twice, or out of key order'
    )
  }

  discarded(cause: Cause, records: number): void {
    this.#warn(
      { cause, records },
      'a share group gave up on records and discarded them. To keep such records, give the group a dead-letter topic with `gregor queue setup`'
    )
  }

  uninspected(cause: Unreadable, offset: number): void {
    this.#warn({ cause, offset }, UNINSPECTED[cause])
  }

  transactional(offset: number): void {
    if (this.#hasLoggedTransactions) return
    this.#hasLoggedTransactions = true
    this.#ports.logger.warn(
      { ...this.#labels, offset },
      'a share group has no share.isolation.level, so it also receives the records of aborted transactions. To skip them, run `gregor configs set group GROUP share.isolation.level=read_committed`. To keep them, set read_uncommitted'
    )
  }

  /** The group keeps copies of its messages, but a dead letter has none. */
  uncopied(fields: { readonly cause: Cause; readonly partition: number; readonly offset: number }): void {
    this.#warn(
      fields,
      'a dead letter has no copy of its message, because the message is too large, damaged or deleted. If the message still exists, redrive it before retention deletes it'
    )
  }

  lastAttempt(records: number): void {
    this.#lastAttempts.inc(records)
  }

  givenUp(cause: Cause, records: number): void {
    this.#givenUp[cause].inc(records)
  }

  /** Counts dead letters that were written or dropped. Logs each problem once rather than once per partition. */
  deadLetters(records: number, problem: string | undefined): void {
    this.#deadLetters[problem === undefined ? 'written' : 'dropped'].inc(records)
    if (problem !== undefined && problem !== this.#logged) this.#ports.logger.warn(this.#labels, problem)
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

  #warn(fields: { readonly cause: string } & Record<string, unknown>, message: string): void {
    const { clock, logger } = this.#ports
    const [name, nowMs] = [fields.cause + message, clock.monotonicMs()]
    if (nowMs - (this.#warnedAtMs.get(name) ?? -Infinity) < WARNING_INTERVAL_MS) return
    this.#warnedAtMs.set(name, nowMs)
    logger.warn({ ...this.#labels, ...fields }, message)
  }

  #labelsOf(definition: MetricDefinition, more: Labels = {}): Labels {
    const labels = { ...this.#labels, ...more }
    this.#series.set([definition.name, ...Object.values(more)].join(), [definition, labels])
    return labels
  }
}
