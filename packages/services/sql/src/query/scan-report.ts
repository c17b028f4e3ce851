import { plural } from '@gregor/base/format'
import type { QueryProgress } from '../response-lines.ts'

const WARNINGS_MAX = 20

/** The offsets that one pass has read from one partition. `end` is exclusive, and increases as the pass reads. */
export interface ReadSpan {
  readonly start: number
  end: number
}

/** Collects the read statistics, bad records and warnings from the scans of one query. */
export class ScanReport implements QueryProgress {
  recordsRead = 0
  bytesRead = 0
  recordsTotal = 0
  readonly #spans = new Map<string, ReadSpan[]>()
  readonly #bad = new Map<string, { count: number; readonly first: string }>()
  readonly #warnings = new Set<string>()

  get progress(): QueryProgress {
    const { recordsRead, bytesRead } = this
    return { recordsRead, bytesRead, recordsTotal: Math.max(this.recordsTotal, recordsRead) }
  }

  get badRecords(): number {
    return [...this.#bad.values()].reduce((sum, { count }) => sum + count, 0)
  }

  get warnings(): string[] {
    const bad = Array.from(
      this.#bad,
      ([topic, { count, first }]) =>
        `Topic ${topic} has ${plural(count, 'bad record')} among those that were read. The affected columns are NULL, and the column _error has the reason. ${first}`
    )
    return [...bad, ...this.#warnings]
  }

  /** Forgets a run of the query that has to be repeated. */
  reset(): void {
    this.recordsRead = this.bytesRead = this.recordsTotal = 0
    for (const collection of [this.#spans, this.#bad, this.#warnings]) collection.clear()
  }

  warn(text: string): void {
    if (this.#warnings.size < WARNINGS_MAX) this.#warnings.add(text)
  }

  /** Returns a function that counts a bad record, unless another pass of a self-join has counted it. */
  badRecordCounter(topic: string, partition: number, start: number): (offset: number, problem: string) => void {
    const key = `${topic}-${partition}`
    const spans = this.#spans.get(key) ?? []
    const own: ReadSpan = { start, end: start }
    this.#spans.set(key, spans)
    spans.push(own)
    return (offset, problem) => {
      const isCounted = spans.some((span) => offset >= span.start && offset < span.end)
      own.end = offset + 1
      if (isCounted) return
      const bad = this.#bad.get(topic) ?? {
        count: 0,
        first: `At offset ${offset} of partition ${partition}, ${problem}.`
      }
      this.#bad.set(topic, bad)
      bad.count++
    }
  }
}
