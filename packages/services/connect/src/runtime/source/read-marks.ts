import { type ConnectRecord, type Header, headersOfRead, type ReadMark, type ReadRange } from '../../kit/index.ts'
import type { PlacedRecord } from '../output-topics.ts'
import { readRecord, type StateRecord } from '../stored-offsets.ts'

const OWED = 'owed:'
const OPEN = 'open:'

export function entriesOf<Entry>(stored: ReadonlyMap<string, string>, prefix: string): Map<string, Entry> {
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

export interface OpenRead extends ReadRange {
  readonly topic: string
}

/** Returns the offsets that follow all records that were appended so far, unless the topic does not exist. */
type EndsOf = (topic: string) => Promise<Omit<ReadRange, 'isComplete'> | undefined>

/** Remembers where each unfinished read began, so that its last record can say so. */
export class OpenReads {
  readonly #open: Map<string, OpenRead>
  readonly #endsOf: EndsOf

  constructor(stored: ReadonlyMap<string, string>, endsOf: EndsOf) {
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

  /** Returns the read that a marked record belongs to, as it is with that record. */
  async readOf({ topic, read }: PlacedRecord): Promise<OpenRead | undefined> {
    const { source, mark } = read!
    const ends = mark.isFirst ? await this.#endsOf(topic) : undefined
    const open = mark.isFirst ? ends && { topic, ...ends, isComplete: true } : this.#open.get(source)
    // If a transform spreads the rows over several topics, none of them has the whole read.
    return open !== undefined && (mark.isIncomplete || open.topic !== topic) ? { ...open, isComplete: false } : open
  }

  /** Takes the result of `readOf`. Returns the record to append, and the state that must be committed with it. */
  mark(record: PlacedRecord, open: OpenRead | undefined): [PlacedRecord, StateRecord] {
    const { headers = [] } = record
    const { source, mark } = record.read!
    const range = mark.isLast
      ? open && { topicId: open.topicId, starts: open.starts, isComplete: open.isComplete }
      : undefined
    if (open === undefined || mark.isLast) this.#open.delete(source)
    else this.#open.set(source, open)
    const [, ...more] = headersOfRead({ source, isFirst: mark.isFirst === true, range })
    return [{ ...record, headers: [...headers, ...more] }, readRecord(OPEN + source, this.#open.get(source))]
  }
}
