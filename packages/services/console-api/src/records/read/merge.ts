import type { RecordRow, ScanOrder } from '../responses.ts'
import { isEmpty, type Span } from './range.ts'

export interface Finding {
  /** The matching rows, in scan order. */
  readonly rows: readonly RecordRow[]
  /** The offset at the boundary between the scanned part and the unscanned part. */
  readonly edge: number
  /** The timestamp of the last record examined. */
  readonly reachedMs: number | undefined
}

export interface Wanted {
  readonly span: Span
  readonly rowsMax: number
}

interface Lane {
  unread: Span
  /** Matching rows that are held back because another partition may have an earlier row. */
  waiting: RecordRow[]
  reachedMs: number | undefined
  shown: number
  isSetAside: boolean
}

/**
 * Merges the records of several partitions by timestamp, preserving offset order within each partition. The partition
 * that is furthest behind is always read next. A row is returned as soon as all other partitions have been read past
 * its timestamp.
 */
export class Merge {
  readonly #lanes: ReadonlyMap<number, Lane>
  readonly #order: ScanOrder
  /** The row limit for one read. It is twice the average per partition, so that few rows need to be buffered. */
  readonly #share: number
  #rowsLeft: number
  #reachedMs: number | undefined

  constructor(range: readonly Span[], order: ScanOrder, rowsMax: number) {
    const laneOf = (unread: Span): Lane => ({ unread, waiting: [], reachedMs: undefined, shown: 0, isSetAside: false })
    this.#lanes = new Map(range.map((span) => [span.partition, laneOf(span)]))
    this.#order = order
    this.#share = Math.ceil((2 * rowsMax) / range.length)
    this.#rowsLeft = rowsMax
  }

  get isFull(): boolean {
    return this.#rowsLeft === 0
  }

  get reachedMs(): number | undefined {
    return this.#reachedMs
  }

  /** The offset ranges that have not been returned yet, including those of the rows that are being held back. */
  get rest(): Span[] {
    return Array.from(this.#lanes.values(), ({ unread, waiting: [next] }) => {
      if (next === undefined) return unread
      const offset = Number(next.offset)
      return this.#order === 'oldest' ? { ...unread, from: offset } : { ...unread, to: offset + 1 }
    })
  }

  wanted(): Wanted | undefined {
    const lane = this.isFull ? undefined : this.#first(hasMore)
    return lane && { span: lane.unread, rowsMax: Math.min(this.#rowsLeft, this.#share + lane.shown) }
  }

  /** Adds the result of the read that `wanted()` asked for, and returns the rows that are now ready. */
  add(partition: number, { rows, edge, reachedMs }: Finding): RecordRow[] {
    const lane = this.#lanes.get(partition)!
    lane.unread = this.#order === 'oldest' ? { ...lane.unread, from: edge } : { ...lane.unread, to: edge }
    lane.waiting = [...rows]
    lane.reachedMs = reachedMs ?? lane.reachedMs
    this.#reachedMs = reachedMs ?? this.#reachedMs
    return this.#take(hasMore)
  }

  /** Skips an unreadable partition. The partition remains in `rest`. */
  setAside(partition: number): RecordRow[] {
    this.#lanes.get(partition)!.isSetAside = true
    return this.#take(hasMore)
  }

  /** Returns the rows that are still buffered. Call this when a scan stops early. */
  flush(): RecordRow[] {
    return this.#take(({ waiting }) => waiting.length > 0)
  }

  #take(counts: (lane: Lane) => boolean): RecordRow[] {
    const rows: RecordRow[] = []
    while (!this.isFull) {
      const lane = this.#first(counts)
      const row = lane?.waiting.shift()
      if (lane === undefined || row === undefined) break
      rows.push(row)
      lane.shown++
      this.#rowsLeft--
      if (this.isFull) this.#reachedMs = row.timestamp
    }
    return rows
  }

  #first(counts: (lane: Lane) => boolean): Lane | undefined {
    let first: Lane | undefined
    for (const lane of this.#lanes.values()) {
      if (counts(lane) && (first === undefined || this.#rank(lane) < this.#rank(first))) first = lane
    }
    return first
  }

  #rank({ waiting, reachedMs }: Lane): number {
    const timeMs = waiting[0]?.timestamp ?? reachedMs
    if (timeMs === undefined) return -Infinity
    return this.#order === 'oldest' ? timeMs : -timeMs
  }
}

const hasMore = ({ waiting, unread, isSetAside }: Lane): boolean =>
  waiting.length > 0 || !(isSetAside || isEmpty(unread))
