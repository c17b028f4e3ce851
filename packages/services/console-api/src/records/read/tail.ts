import type { Coverage, ScanStop, TailProgress } from '../responses.ts'
import { addCoverage, noCoverage } from './coverage.ts'
import { offsetsIn, positionsText } from './range.ts'
import { Scan, type Sift } from './scan.ts'

export type TailRows = Pick<TailProgress, 'rows' | 'notes' | 'skipped'>

const ROWS_MAX = 50
const BYTES_MAX = 4 << 20

/** Tails a set of partitions. During a burst of writes, it returns the newest records and reports what it skipped. */
export class Tail {
  readonly #positions: Map<number, number>
  readonly #sift: Sift
  #coverage = noCoverage()

  /** A partition without a position starts at whichever end offset is first observed for that partition. */
  constructor(positions: ReadonlyMap<number, number>, sift: Sift) {
    this.#positions = new Map(positions)
    this.#sift = sift
  }

  /** The event id from which a new tail can resume. */
  get id(): string {
    return positionsText(this.#positions)
  }

  get coverage(): Coverage {
    return this.#coverage
  }

  add(partition: number): void {
    if (!this.#positions.has(partition)) this.#positions.set(partition, 0)
  }

  /** Reads up to the given end offsets. Returns undefined if there are no new records. */
  async advance(ends: ReadonlyMap<number, number>): Promise<TailRows | undefined> {
    const range = Array.from(ends, ([partition, to]) => ({ partition, from: this.#positions.get(partition) ?? to, to }))
    for (const [partition, end] of ends) this.#positions.set(partition, end)
    if (offsetsIn(range) === 0) return undefined
    const scan = new Scan({ range, order: 'newest', rowsMax: ROWS_MAX, bytesMax: BYTES_MAX }, this.#sift)
    let stop: ScanStop | undefined
    while (stop === undefined) stop = await scan.step()
    const { rows, notes, rest, left, coverage } = scan.report(stop)
    this.#coverage = addCoverage(this.#coverage, coverage)
    return { rows, notes, skipped: rest === '' ? null : { count: left, range: rest } }
  }
}
