// Checks the health engine's two guarantees against a real cluster: it reports an injected fault as its first finding
// within ten seconds, and it stays silent under a healthy workload. Both `gregor doctor` and the console's overview are
// checked.
import { availableParallelism, loadavg } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { inspect } from 'node:util'
import { type ConditionId, type HealthFinding, needsAttention } from '@gregor/admin/health'
import type { OverviewResponse } from '@gregor/console-api/responses'
import type { LocalCluster } from '@gregor/server'
import { run } from '../run.ts'
import { repository } from '../sources.ts'

/** The expected content of the first health finding. */
export interface Cause {
  /** The first finding must have one of these conditions. */
  readonly conditions: readonly ConditionId[]
  /** The first incident must name these brokers as causes, and no others. */
  readonly brokers?: readonly number[]
  /**
   * If true, the incident only needs to name some of `brokers`. Either end of a broken link can be the one that is
   * fenced.
   */
  readonly isAnyEnough?: boolean
  readonly text?: RegExp
}

export const down = (...brokers: readonly number[]): Cause => ({ conditions: ['broker-down'], brokers })

/** The console reaches brokers over the broken network, so it may report a broker as down that doctor can still reach. */
export const cutOff = (...brokers: readonly number[]): Cause => ({
  conditions: ['link-down', 'broker-fenced', 'broker-down', 'broker-unreachable'],
  brokers,
  isAnyEnough: true
})

const NAMED_WITHIN_MS = 10_000
/** The `NAMED_WITHIN_MS` limit grows with the number of runnable processes per core, but only up to this factor. */
const SLOWDOWN_MAX = 3
const RECOVERY_MS = 90_000
const POLL_MS = 250
/** For checks without a time limit. Each run of `gregor doctor` costs about half a second of CPU time. */
const SLOW_POLL_MS = 1000
/**
 * A broker caches the data behind a report for up to 4 s, so a check that ran any sooner could see the same stall
 * again.
 */
const FRESH_FACTS_MS = 4500

/**
 * These findings describe the test machine, which runs several suites at once. They are accurate, but no injected fault
 * causes them.
 */
const ofMachine: readonly ConditionId[] = [
  'event-loop-busy',
  'event-loop-delayed',
  'flush-slow',
  'metadata-slow',
  'disk-fills',
  'disk-nearly-full'
]
/** These findings count past events, so they outlast an injected fault by up to an hour. */
const ofPast: readonly ConditionId[] = [
  'controller-unstable',
  'isr-flapping',
  'unclean-election',
  'log-damaged',
  'dead-letters-dropped',
  'produce-fails',
  'fetch-fails'
]

/** The findings that need attention, or the reason why there is no report. */
type Report = readonly HealthFinding[] | string
type Source = readonly [name: string, read: () => Promise<Report>]

interface WatchOptions {
  /** Findings that are expected with the test's setup, such as the lag of groups that never consume. */
  readonly expected?: readonly ConditionId[]
  /** Set this to false if the console requires a login or belongs to an older release. */
  readonly hasConsole?: boolean
}

export class HealthWatch {
  readonly #cluster: Pick<LocalCluster, 'layout' | 'bootstrap'>
  readonly #options: WatchOptions
  #hasSeenFault = false

  constructor(cluster: Pick<LocalCluster, 'layout' | 'bootstrap'>, options: WatchOptions = {}) {
    this.#cluster = cluster
    this.#options = options
  }

  /** Call this right after injecting a fault, and do not undo the fault until this call has completed. */
  async expectNamed(cause: Cause): Promise<void> {
    this.#hasSeenFault = true
    const isOutage = !cause.isAnyEnough && cause.brokers?.length === this.#cluster.layout.brokers.length
    const isNamed = (report: Report): boolean =>
      typeof report === 'string' ? isOutage && report.includes('is the cluster running?') : namesFirst(report, cause)
    const startMs = performance.now()
    const check = async ([name, read]: Source): Promise<void> => {
      for (let slowdown = 1; ; await pause(POLL_MS)) {
        const report = await read()
        slowdown = Math.min(SLOWDOWN_MAX, Math.max(slowdown, loadavg()[0]! / availableParallelism()))
        const tookMs = Math.round(performance.now() - startMs)
        if (tookMs > NAMED_WITHIN_MS * slowdown)
          throw new Error(
            `${name} did not name ${inspect(cause, { breakLength: Infinity })} first in time. After ${tookMs} ms: ${textOf(report)}`
          )
        if (isNamed(report)) return
      }
    }
    await Promise.all(this.#sources(cause.brokers).map(check))
  }

  /**
   * Waits for the cluster to recover. After recovery, the only findings that may still need attention are those about
   * past events.
   */
  async untilSilent(): Promise<void> {
    this.#hasSeenFault = true
    const deadlineMs = performance.now() + RECOVERY_MS
    for (const [name, read] of this.#sources()) {
      for (let report; (report = this.#alarms(await read())).length > 0; await pause(SLOW_POLL_MS))
        if (performance.now() > deadlineMs) throw new Error(`${name} is not silent: ${textOf(report)}`)
    }
  }

  /**
   * Checks the cluster from the start of `work` until after its end. An overloaded machine can really stall a broker for
   * a moment, so a finding counts as a false alarm only if the next check repeats it with fresh data.
   */
  async expectSilentDuring<Result>(work: () => Promise<Result>): Promise<Result> {
    const state = { isWorking: true }
    const watch = async ([name, read]: Source): Promise<void> => {
      for (let before: readonly string[] = []; ; await pause(before.length > 0 ? FRESH_FACTS_MS : SLOW_POLL_MS)) {
        const isLast = !state.isWorking
        const report = this.#alarms(await read())
        const ids = typeof report === 'string' ? ['no report'] : report.map(({ id }) => id)
        if (ids.some((id) => before.includes(id))) throw new Error(`${name} raised a false alarm: ${textOf(report)}`)
        if (isLast && ids.length === 0) return
        before = ids
      }
    }
    const working = work().finally(() => (state.isWorking = false))
    const watching = this.#sources().map(watch)
    await Promise.allSettled([working, ...watching])
    return (await Promise.all([working, ...watching]))[0]
  }

  #alarms(report: Report): Report {
    return typeof report === 'string' || !this.#hasSeenFault ? report : without(ofPast, report)
  }

  #sources(faulty: readonly number[] = []): Source[] {
    const { expected = [], hasConsole = true } = this.#options
    const relevant = (report: Report): Report =>
      typeof report === 'string' ? report : without([...ofMachine, ...expected], report)
    const witnesses = this.#cluster.layout.brokers.filter(({ id }) => !faulty.includes(id))
    const doctor: Source = ['doctor', () => this.#doctor().then(relevant)]
    const overview: Source = ['the console', () => this.#overview(witnesses).then(relevant)]
    return hasConsole && witnesses.length > 0 ? [doctor, overview] : [doctor]
  }

  async #doctor(): Promise<Report> {
    const args = [join(repository, 'bin/gregor.cjs'), 'doctor', '--json', '--bootstrap', this.#cluster.bootstrap]
    const { stdout, stderr } = await run(process.execPath, args)
    if (stdout === '') return stderr || 'doctor printed nothing'
    const { findings } = JSON.parse(stdout) as { findings: HealthFinding[] }
    return findings.filter((finding) => finding.level === 'problem' || needsAttention(finding))
  }

  /** Reads the overview from the first broker that responds successfully. */
  async #overview(brokers: LocalCluster['layout']['brokers']): Promise<Report> {
    for (const { adminPort } of brokers) {
      const url = `http://${this.#cluster.layout.host}:${adminPort}/console/api/overview`
      const response = await fetch(url, { signal: AbortSignal.timeout(30_000) }).catch(() => undefined)
      if (response?.ok === true) return ((await response.json()) as OverviewResponse).problems
    }
    return 'no broker serves the overview'
  }
}

const without = (conditions: readonly string[], findings: readonly HealthFinding[]): HealthFinding[] =>
  findings.filter(({ condition }) => !conditions.includes(condition))

function namesFirst(findings: readonly HealthFinding[], { conditions, brokers, isAnyEnough, text }: Cause): boolean {
  const [first] = findings
  if (first === undefined || !conditions.includes(first.condition as ConditionId) || text?.test(first.what) === false)
    return false
  const named = findings
    .filter(({ incident, causedBy }) => incident === first.incident && causedBy.length === 0)
    .flatMap(({ subjects }) => subjects.flatMap((subject) => (subject.type === 'broker' ? subject.broker : [])))
  const isNamed = (id: number): boolean => named.includes(id)
  return (
    brokers === undefined ||
    (isAnyEnough ? brokers.some(isNamed) : brokers.every(isNamed) && named.every((id) => brokers.includes(id)))
  )
}

const textOf = (report: Report): string =>
  typeof report === 'string'
    ? report
    : report
        .map(({ id, what, causedBy }) => `\n  [${id}] ${what}${causedBy.length > 0 ? ` <- ${causedBy.join()}` : ''}`)
        .join('') || 'no findings'
