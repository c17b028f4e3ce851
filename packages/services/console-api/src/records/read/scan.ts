import { KafkaError } from '@gregor/client'
import { httpErrorOf } from '@gregor/http'
import type { Coverage, RecordRow, ScanOrder, ScanProgress, ScanStop } from '../responses.ts'
import { addCoverage, noCoverage } from './coverage.ts'
import { type Finding, Merge, type Wanted } from './merge.ts'
import { offsetsIn, rangeText, type Span } from './range.ts'

export interface ScanPlan {
  readonly range: readonly Span[]
  readonly order: ScanOrder
  /** The limit from the "Show" field. It applies to the rows that pass the filter. */
  readonly rowsMax: number
  /** The limit from the "Look through" field. It applies to the bytes that are read, before filtering. */
  readonly bytesMax: number
}

export interface Sifted<Row = RecordRow> extends Omit<Finding, 'rows'> {
  readonly rows: readonly Row[]
  readonly coverage: Coverage
  /** The uncompressed size of the scanned records. */
  readonly bytes: number
  readonly notes: readonly string[]
}

export type Sift = (wanted: Wanted, order: ScanOrder) => Promise<Sifted>

/** The minimum cost of a slice. Even an empty slice has a cost, so every scan eventually ends. */
const SLICE_COST_MIN = 1024
const NOTES_MAX = 5

/** Scans a range one slice at a time. Each report includes the remaining range, so the scan can stop at any step. */
export class Scan {
  readonly #plan: ScanPlan
  readonly #sift: Sift
  readonly #merge: Merge
  #rows: RecordRow[] = []
  #notes: string[] = []
  #bytes = 0
  #coverage = noCoverage()
  #hasMatch = false

  constructor(plan: ScanPlan, sift: Sift) {
    this.#plan = plan
    this.#sift = sift
    this.#merge = new Merge(plan.range, plan.order, plan.rowsMax)
  }

  get bytes(): number {
    return this.#bytes
  }

  get hasMatch(): boolean {
    return this.#hasMatch
  }

  /** Reads one slice, or returns the reason why the scan has stopped. */
  async step(): Promise<ScanStop | undefined> {
    const wanted = this.#merge.wanted()
    if (wanted === undefined) return this.#merge.isFull ? 'full' : 'unreadable'
    if (this.#bytes >= this.#plan.bytesMax) return 'budget'
    try {
      const sifted = await this.#sift(wanted, this.#plan.order)
      this.#bytes += Math.max(SLICE_COST_MIN, sifted.bytes)
      this.#rows.push(...this.#merge.add(wanted.span.partition, sifted))
      this.#notes.push(...sifted.notes)
      this.#coverage = addCoverage(this.#coverage, sifted.coverage)
      this.#hasMatch ||= sifted.rows.length > 0
    } catch (error) {
      if (!(error instanceof KafkaError) || httpErrorOf(error).status === 403) throw error
      this.#rows.push(...this.#merge.setAside(wanted.span.partition))
      this.#notes.push(error.message)
    }
    return undefined
  }

  /** Returns the progress since the previous report. Pass `stop` for the final report. */
  report(stop?: ScanStop): ScanProgress {
    if (stop !== undefined) this.#rows.push(...this.#merge.flush())
    const { rest, reachedMs = null } = this.#merge
    const left = offsetsIn(rest)
    return {
      rows: this.#rows.splice(0),
      notes: this.#notes.splice(0).slice(0, NOTES_MAX),
      coverage: this.#coverage,
      rest: rangeText(rest),
      passed: String(offsetsIn(this.#plan.range) - left),
      left: String(left),
      reachedMs,
      stop: stop !== undefined && left === 0 ? 'end' : stop
    }
  }
}
