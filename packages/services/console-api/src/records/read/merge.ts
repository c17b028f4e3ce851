import type { RecordRow, ScanOrder } from '../answers.ts'
import { isEmpty, type Span } from './range.ts'

/** What was found at one end of a span. */
export interface Finding {
  /** In the order of the scan. */
  readonly rows: readonly RecordRow[]
  /** The offset that parts what was read from what was not. */
  readonly edge: number
  /** The time of the last record that was looked at. */
  readonly reachedMs: number | undefined
}

export interface Wanted {
  readonly span: Span
  readonly rowsMax: number
}

interface Lane {
  unread: Span
  /** Found, but a record of another partition may come first. */
  waiting: RecordRow[]
  reachedMs: number | undefined
  shown: number
  isSetAside: boolean
}

/**
 * Merges the partitions of a range by time, each in the order of its offsets. It asks for the partition that is furthest
 * behind, so a row can be shown as soon as all others have passed its time.
 */
export class Merge {
  readonly #lanes: ReadonlyMap<number, Lane>
  readonly #order: ScanOrder
  /** Twice a partition's even share of the rows, so that few rows wait however many partitions there are. */
  readonly #share: number
  #room: number
  #reachedMs: number | undefined

  constructor(range: readonly Span[], order: ScanOrder, rowsMax: number) {
    const laneOf = (unread: Span): Lane => ({ unread, waiting: [], reachedMs: undefined, shown: 0, isSetAside: false })
    this.#lanes = new Map(range.map((span) => [span.partition, laneOf(span)]))
    this.#order = order
    this.#share = Math.ceil((2 * rowsMax) / range.length)
    this.#room = rowsMax
  }

  get isFull(): boolean {
    return this.#room === 0
  }

  get reachedMs(): number | undefined {
    return this.#reachedMs
  }

  /** All that was not given out yet, with the rows that wait. */
  get rest(): Span[] {
    return Array.from(this.#lanes.values(), ({ unread, waiting: [next] }) => {
      if (next === undefined) return unread
      const offset = Number(next.offset)
      return this.#order === 'oldest' ? { ...unread, from: offset } : { ...unread, to: offset + 1 }
    })
  }

  /** What to read next. Undefined at the end. */
  wanted(): Wanted | undefined {
    const lane = this.isFull ? undefined : this.#first(hasMore)
    return lane && { span: lane.unread, rowsMax: Math.min(this.#room, this.#share + lane.shown) }
  }

  /** Takes what was wanted, and returns the rows whose turn has come. */
  add(partition: number, { rows, edge, reachedMs }: Finding): RecordRow[] {
    const lane = this.#lanes.get(partition)!
    lane.unread = this.#order === 'oldest' ? { ...lane.unread, from: edge } : { ...lane.unread, to: edge }
    lane.waiting = [...rows]
    lane.reachedMs = reachedMs ?? lane.reachedMs
    this.#reachedMs = reachedMs ?? this.#reachedMs
    return this.#take(hasMore)
  }

  /** Goes on without a partition that cannot be read. It stays in `rest`. */
  setAside(partition: number): RecordRow[] {
    this.#lanes.get(partition)!.isSetAside = true
    return this.#take(hasMore)
  }

  /** The rows that wait, for a scan that ends early. */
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
      this.#room--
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
