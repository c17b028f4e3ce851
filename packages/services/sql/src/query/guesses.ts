import { unbounded } from '../syntax/scan-bounds.ts'
import type { TopicRef } from '../syntax/topic-refs.ts'
import { isWanted, type WantedFields } from '../syntax/wanted-fields.ts'
import type { TopicSnapshot } from '../tables/describe.ts'
import { changeOf, lossesOf } from '../tables/inferred/changes.ts'
import { Findings, mayWiden } from '../tables/inferred/findings.ts'
import { reinferred } from '../tables/inferred/inferred-columns.ts'
import { disagreements } from '../tables/inferred/kinds.ts'
import { merged } from '../tables/inferred/profile.ts'
import type { PartitionRange } from '../tables/sample.ts'
import type { TableDefinition } from '../tables/table.ts'
import type { Tables } from './fit-tables.ts'
import { ScanReport } from './scan-report.ts'
import { type ScanOptions, scanTopic } from './topic-scan.ts'
import { type TopicView, viewsOf } from './topic-views.ts'

/** One record in this many is examined, to notice if the sample was not typical. That costs a few percent. */
const SPREAD_STRIDE = 128
/** If the sample was not typical, up to this many evenly spaced records decide. */
const SURVEY_RECORDS_MAX = 200_000
/** Matches the errors of a query that names an unknown field, or expects another type for a field. */
const MISSING_FIELD =
  /does not exist|not found|not have a column|not find key|No function matches|Cannot (?:compare|mix)|\bJSON\b/

/** One scan of a topic whose columns may widen. */
interface Watched {
  readonly view: TopicView
  readonly options: ScanOptions
  readonly ranges: readonly PartitionRange[]
  /** The columns that the query reads. */
  readonly read: Set<string>
  readonly findings: Findings
}

/** Checks the sampled columns of a query's topics against the records that it reads, and corrects them. */
export class Guesses {
  readonly #shared: Pick<ScanOptions, 'context' | 'limits'>
  readonly #snapshots: ReadonlyMap<string, TopicSnapshot>
  readonly #refs: readonly TopicRef[]
  readonly #wanted: WantedFields
  readonly #surveyed = new Set<string>()
  #tables: Map<string, TableDefinition>
  #watched: Watched[] = []
  #hasSearched = false

  constructor(
    shared: Pick<ScanOptions, 'context' | 'limits'>,
    snapshots: ReadonlyMap<string, TopicSnapshot>,
    { refs, wanted }: { readonly refs: readonly TopicRef[]; readonly wanted: WantedFields }
  ) {
    this.#shared = shared
    this.#snapshots = snapshots
    this.#refs = refs
    this.#wanted = wanted
    this.#tables = new Map(Array.from(snapshots, ([topic, { table }]) => [topic, table]))
  }

  /** The best definitions that are known so far. */
  get tables(): Tables {
    return this.#tables
  }

  get isWatching(): boolean {
    return this.#watched.length > 0
  }

  get warnings(): string[] {
    return this.#watched.flatMap(({ view, read }) => lossesOf(view.table, read, this.#wanted))
  }

  /** Starts a run of the query with these definitions. */
  begin(tables: Tables): void {
    this.#tables = new Map(tables)
    this.#watched = []
  }

  /** Returns a function that starts a pass over the ranges. */
  scanner(view: TopicView, options: ScanOptions, ranges: readonly PartitionRange[]) {
    const watched = mayWiden(view.table)
      ? { view, options, ranges, read: new Set<string>(), findings: this.#new(view) }
      : undefined
    if (watched) this.#watched.push(watched)
    return (columns: readonly string[]) => {
      for (const column of columns) watched?.read.add(column)
      return scanTopic({ ...options, findings: watched?.findings }, ranges, columns)
    }
  }

  /** Widens the columns for the records that were read. If that affects the query, returns what has changed. */
  widen(): string | undefined {
    for (const { view, findings } of this.#watched)
      this.#tables.set(view.topic, findings.widen(this.#tables.get(view.topic)!))
    const views = viewsOf(this.#refs, this.#tables)
    for (const { view, read } of this.#watched) {
      const change = changeOf(view.table, views.find(({ name }) => name === view.name)!.table, read, this.#wanted)
      if (change !== undefined) return `Topic ${view.topic} ${change}`
    }
    return undefined
  }

  /** Like `widen`, but also corrects a type that most of the records contradict. Returns whether to run again. */
  async revise(): Promise<boolean> {
    for (const watched of this.#watched) {
      const { view, findings } = watched
      const table = this.#tables.get(view.topic)!
      if (table.inferred === undefined) continue
      const { profile } = table.inferred
      const estimate = merged(merged(profile, findings.spread), findings.misfits)
      if (this.#surveyed.has(view.topic) || disagreements(profile, estimate).length === 0) continue
      this.#surveyed.add(view.topic)
      const survey = this.#new(view, Math.ceil(findings.records / SURVEY_RECORDS_MAX) || 1)
      await this.#look(watched, survey, () => survey.records >= findings.records)
      const corrected = reinferred(table, (inference) => {
        for (const [field, kind] of disagreements(inference.profile, survey.spread)) field.kind = kind
        return { ...inference, profile: merged(inference.profile, survey.spread) }
      })
      this.#tables.set(view.topic, corrected)
    }
    return this.widen() !== undefined
  }

  /** Examines the records before the query reads them, up to `share` times as many as it has read, and `bytesMax`. */
  async lookAhead(share: number, bytesMax: number): Promise<void> {
    for (const watched of this.#watched.slice()) {
      const recordsMax = watched.findings.records * share
      const ahead = { ...watched, findings: this.#new(watched.view) }
      const { findings } = ahead
      await this.#look(ahead, findings, ({ bytesRead }) => findings.records >= recordsMax || bytesRead >= bytesMax)
      this.#watched.unshift(ahead)
    }
  }

  /** Searches the topics for the fields that a query needs and the sample lacked. Returns whether to try again. */
  async search(failure: string): Promise<boolean> {
    if (this.#hasSearched || !MISSING_FIELD.test(failure)) return false
    this.#hasSearched = true
    this.#watched = viewsOf(this.#refs, this.#tables).flatMap((view) => {
      const snapshot = { ...this.#snapshots.get(view.topic)!, table: view.table }
      const options = { ...this.#shared, report: new ScanReport(), snapshot, bounds: unbounded, isByKey: false }
      const read = new Set(view.table.columns.map(({ name }) => name).filter((name) => isWanted(this.#wanted, name)))
      const { inferred, schemasFrom, knownSchemas } = view.table
      // A field that the subject has dropped is read only by its name, and only by a one-time query.
      const isSampled = inferred !== undefined || schemasFrom === 'sample'
      if (!isSampled && (schemasFrom === undefined || knownSchemas !== undefined)) return []
      const findings = isSampled ? this.#new(view) : new Findings(view.table, { ...this.#wanted, isAll: false })
      return { view, options, ranges: snapshot.ranges, read, findings }
    })
    for (const watched of this.#watched) await this.#look(watched, watched.findings, () => false)
    return this.revise()
  }

  #new(view: TopicView, stride = SPREAD_STRIDE): Findings {
    return new Findings(view.table, this.#wanted, stride)
  }

  /** Reads at most as much as a query may read. */
  async #look({ options, ranges, read }: Watched, findings: Findings, isDone: (report: ScanReport) => boolean) {
    const report = new ScanReport()
    const limits = { ...options.limits, readBytes: Infinity }
    const chunks = scanTopic({ ...options, limits, report, findings }, ranges, [...read])
    while (!(await chunks.next()).done && !isDone(report) && report.bytesRead < options.limits.readBytes);
    await chunks.return()
  }
}
