import type { ConnectRecord, ReadMark } from '../../../kit/index.ts'
import type { RowChange, Tuple } from '../pgoutput.ts'
import type { Progress, TableEntry } from './entries.ts'
import { HashMerge } from './hash-merge.ts'
import { KeyMerge, keyText } from './key-merge.ts'
import type { Layout } from './layout.ts'
import type { Merge } from './merge.ts'
import type { Schedule } from './schedule.ts'
import type { SentRows } from './sent-rows.ts'
import type { Visibility } from './visibility.ts'
import type { Watermark } from './watermarks.ts'
import { Pace } from './window.ts'

const MERGE_SIZE_MAX = 16 << 20
/** A page is written in parts, because the records of a whole one would live long enough to be copied by the collector. */
const TAKEN_ROWS = 250
const TAKEN_SIZE = 64 << 10
const OWED_KEYS_MAX = 1000
const STREAMED_MAX = 10_000
const between: ReadMark = {}

export interface ReadPorts {
  readonly schedule: Schedule
  readonly sent: SentRows
  /** False if the config skips deletes, so that a copy must keep the rows that the table lacks. */
  readonly marksEnd: boolean
}

/** One attempt to read a table: what happens to the table's changes meanwhile, and how its records are marked. */
export class TableRead {
  readonly entry: TableEntry
  readonly progress: Progress
  readonly pace = new Pace()
  /** The read is not tried before this time. */
  dueMs = 0
  /** The transactions that must end before a window is opened. Undefined until they have been looked up. */
  writers: ReadonlySet<string> | undefined
  /** The read begins when the stream has passed this, so that no change from before its cause counts as part of it. */
  start: Watermark | undefined
  isBegun: boolean
  /** The snapshot of the open window. It is unset if the window has become useless. */
  visibility: Visibility | undefined
  readonly #ports: ReadPorts
  /** The transactions that were streamed since `writers` were looked up, and that no snapshot has seen yet. */
  readonly #streamed = new Set<number>()
  #current: { readonly layout: Layout; readonly merge: Merge; readonly scope: string; hasSent: boolean } | undefined

  constructor(entry: TableEntry, ports: ReadPorts) {
    const progress = (this.progress = entry.read!)
    this.entry = entry
    this.#ports = ports
    const isAtSlotStart = progress.isInitial === true && progress.reason === undefined
    this.isBegun = isAtSlotStart || progress.hasFirst === true || progress.cursor !== undefined
  }

  get isCurrent(): boolean {
    return this.entry.read === this.progress && this.#ports.schedule.unfinished.has(this.entry)
  }

  /** Returns what is to be written for a change. */
  filter(change: RowChange, txId: number, layout: Layout): RowChange | undefined {
    const { progress } = this
    if (this.writers && this.#streamed.add(txId).size > STREAMED_MAX) {
      this.writers = undefined
      this.#streamed.clear()
    }
    if (progress.stage !== 'rows') return progress.stage === 'probe' ? undefined : change
    const merge = this.isBegun ? this.mergeFor(layout) : undefined
    // No row has been read yet, so a later window will have this change's result.
    if (!merge || !(progress.cursor ?? this.visibility)) return layout.keyIndexes.length > 0 ? change : undefined
    const isSeen = this.visibility?.sees(txId)
    if (isSeen === undefined) this.closeWindow()
    const { before, after } = change
    const images = { before: before && layout.project(before), after: after && layout.project(after) }
    const verdict = merge.change(images, isSeen === false)
    if (merge.size > 2 * MERGE_SIZE_MAX) this.closeWindow()
    if (progress.cursor) this.save()
    if ((merge.cursor.owed?.length ?? 0) > OWED_KEYS_MAX) this.restart('Many keys changed while it was being read.')
    if (verdict === 'both') return change
    if (verdict === 'neither') return undefined
    if (verdict === 'before') return { ...change, tag: 'DELETE', after: null }
    const whole = after!.map((text, index) => (text === undefined ? before![index] : text))
    return { ...change, tag: 'INSERT', before: null, after: whole }
  }

  /** Marks the records that were made of a change. */
  written(records: ConnectRecord[], { before, after }: RowChange, layout: Layout): ConnectRecord[] {
    if (!this.isBegun || !this.isCurrent) return records
    const current = this.#current
    if (current && this.progress.stage === 'rows' && layout.keyIndexes.length > 0) {
      current.hasSent = true
      this.progress.order = layout.order
      for (const image of [before, after]) {
        const row = image && layout.project(image)
        if (row) this.#ports.sent.set(current.scope + keyText(row, layout.keyIndexes), image === after ? row : null)
      }
    }
    return this.mark(records, this.progress.stage !== 'rows')
  }

  /** Returns undefined, and starts the read again, if what has been read is in another order. */
  mergeFor(layout: Layout): Merge | undefined {
    const known = this.#current
    if (known?.layout.signature === layout.signature && known.layout.order === layout.order) return known.merge
    this.closeWindow()
    const { order = layout.order, cursor = {} } = this.progress
    if (order !== layout.order) {
      this.restart('Its columns changed while it was being read.')
      return undefined
    }
    const merge =
      layout.keyIndexes.length > 0
        ? new KeyMerge(layout.keyIndexes, cursor, TAKEN_ROWS)
        : new HashMerge(cursor, { sizeMax: MERGE_SIZE_MAX, takenSize: TAKEN_SIZE })
    this.#current = { layout, merge, scope: this.#ports.sent.newScope(), hasSent: false }
    return merge
  }

  /** PostgreSQL streams a commit before other sessions see it. A snapshot from that moment would undo its changes. */
  isSeenBy(visibility: Visibility): boolean {
    for (const txId of this.#streamed) if (visibility.sees(txId) !== false) this.#streamed.delete(txId)
    return this.#streamed.size === 0
  }

  closeWindow(): void {
    this.visibility = undefined
    this.#current?.merge.close()
  }

  withoutSent(rows: Tuple[]): Tuple[] {
    const { layout, scope, hasSent } = this.#current!
    return hasSent ? rows.filter((row) => !this.#ports.sent.has(scope + keyText(row, layout.keyIndexes), row)) : rows
  }

  /** Stores the merge's cursor. */
  save(): void {
    this.progress.cursor = this.#current!.merge.cursor
    this.progress.order = this.#current!.layout.order
    this.#ports.schedule.touch(this.entry)
  }

  restart(reason: string): void {
    this.#ports.schedule.request(this.entry.oid, reason)
  }

  /** Marks the records as part of the read. With `isLast`, they complete it. */
  mark(records: ConnectRecord[], isLast: boolean): ConnectRecord[] {
    const { progress, entry } = this
    const { schedule, marksEnd } = this.#ports
    if (isLast) {
      entry.read = entry.stop = undefined
      schedule.touch(entry)
    }
    if (progress.isUnmarked || progress.stage === 'peek') return records
    const [first, last] = [progress.hasFirst ? undefined : records[0], isLast && marksEnd ? records.at(-1) : undefined]
    // The records are new, and copying each would slow the read.
    for (const record of records as { read?: ReadMark }[]) {
      const [isFirst, isEnd] = [record === first, record === last]
      record.read =
        isFirst || isEnd ? { isFirst, isLast: isEnd, isIncomplete: isEnd && progress.isIncomplete === true } : between
    }
    if (first) {
      progress.hasFirst = true
      schedule.touch(entry)
    }
    return records
  }
}
