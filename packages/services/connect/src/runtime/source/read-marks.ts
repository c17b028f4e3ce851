import { type ConnectRecord, type Header, headersOfRead, type ReadMark, type ReadRange } from '../../kit/index.ts'
import type { PlacedRecord } from '../output-topics.ts'
import { readRecord, type StateRecord } from '../stored-offsets.ts'

const OWED = 'owed:'
const OPEN = 'open:'

function entriesOf<Entry>(stored: ReadonlyMap<string, string>, prefix: string): Map<string, Entry> {
  const own = [...stored].filter(([key]) => key.startsWith(prefix))
  return new Map(own.map(([key, value]) => [key.slice(prefix.length), JSON.parse(value) as Entry]))
}

/**
 * Passes the mark of a record that is not written on to the table's next record. A transform may drop a truncate, and
 * any row may become a dead letter. Tables are identified by the topic that the source gave their records.
 */
export class OwedMarks {
  readonly #owed: Map<string, ReadMark>
  readonly #changed = new Set<string>()
  #latest: { readonly source: string; readonly headers: readonly Header[] } | undefined

  constructor(stored: ReadonlyMap<string, string>) {
    this.#owed = entriesOf(stored, OWED)
  }

  /** The tables that were emptied, although no record says so yet. */
  get emptied(): string[] {
    return [...this.#owed].flatMap(([source, mark]) =>
      mark.isFirst && mark.isLast && !mark.isIncomplete ? source : []
    )
  }

  addTo(record: ConnectRecord): ConnectRecord {
    const owed = this.#owed.size === 0 ? undefined : this.#owed.get(record.topic)
    if (owed === undefined) return record
    this.#owed.delete(record.topic)
    this.#changed.add(record.topic)
    return record.read?.isFirst ? record : { ...record, read: merged(owed, record.read ?? {}) }
  }

  /** `isLost` means that the record had a row which copies now lack. */
  keep({ topic, read }: ConnectRecord, isLost: boolean): void {
    if (read === undefined || !(isLost || read.isFirst || read.isLast || read.isIncomplete)) return
    this.#owed.set(topic, merged(read, { isIncomplete: isLost }))
    this.#changed.add(topic)
  }

  /** Returns `own` with the header that every record of a read has. */
  headersOf(source: string, own: readonly Header[]): readonly Header[] {
    if (this.#latest?.source !== source)
      this.#latest = { source, headers: headersOfRead({ source, isFirst: false, range: undefined }) }
    return own.length === 0 ? this.#latest.headers : [...own, ...this.#latest.headers]
  }

  /** Returns what must be committed with the records that were handled since the last call. */
  takeState(): StateRecord[] {
    const records = Array.from(this.#changed, (source) => readRecord(OWED + source, this.#owed.get(source)))
    this.#changed.clear()
    return records
  }
}

const merged = (a: ReadMark, b: ReadMark): ReadMark => ({
  isFirst: a.isFirst === true || b.isFirst === true,
  isLast: a.isLast === true || b.isLast === true,
  isIncomplete: a.isIncomplete === true || b.isIncomplete === true
})

interface OpenRead extends ReadRange {
  readonly topic: string
}

/** Remembers where each unfinished read began, so that its last record can say so. */
export class OpenReads {
  readonly #open: Map<string, OpenRead>
  readonly #endsOf: (topic: string) => Promise<Omit<ReadRange, 'isComplete'>>

  /** `endsOf` returns the offsets that follow all records that were appended so far. */
  constructor(stored: ReadonlyMap<string, string>, endsOf: (topic: string) => Promise<Omit<ReadRange, 'isComplete'>>) {
    this.#open = entriesOf(stored, OPEN)
    this.#endsOf = endsOf
  }

  /** Returns false for a record that can be appended as it is. */
  concerns({ topic, read }: PlacedRecord): boolean {
    if (read === undefined) return false
    const { isFirst, isLast, isIncomplete } = read.mark
    if (isFirst || isLast || isIncomplete) return true
    const open = this.#open.get(read.source)
    return open !== undefined && open.isComplete && open.topic !== topic
  }

  /** Returns the record to append, and the state that must be committed with it. */
  async mark(record: PlacedRecord): Promise<[PlacedRecord, StateRecord]> {
    const { topic, headers = [] } = record
    const { source, mark } = record.read!
    let open = mark.isFirst ? { topic, ...(await this.#endsOf(topic)), isComplete: true } : this.#open.get(source)
    // If a transform spreads the rows over several topics, none of them has the whole read.
    if (open !== undefined && (mark.isIncomplete || open.topic !== topic)) open = { ...open, isComplete: false }
    const range = mark.isLast
      ? open && { topicId: open.topicId, starts: open.starts, isComplete: open.isComplete }
      : undefined
    if (open === undefined || mark.isLast) this.#open.delete(source)
    else this.#open.set(source, open)
    const [, ...more] = headersOfRead({ source, isFirst: mark.isFirst === true, range })
    return [{ ...record, headers: [...headers, ...more] }, readRecord(OPEN + source, this.#open.get(source))]
  }
}
