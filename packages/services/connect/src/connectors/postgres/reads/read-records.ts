import { RecordError } from '@gregor/data'
import type { ConnectRecord, TaskContext } from '../../../kit/index.ts'
import { instantOf, type RowEvent, type SnapshotMark } from '../envelope.ts'
import type { Monitor } from '../monitor.ts'
import type { Tuple } from '../pgoutput.ts'
import { type FormattedTable, type Output, suspectOf } from './output.ts'
import type { Schedule } from './schedule.ts'
import type { TableRead } from './table-read.ts'

export interface ReadRows {
  readonly read: TableRead
  readonly table: FormattedTable
  readonly rows: readonly Tuple[]
  /** The stream's position. */
  readonly lsn: number
  /** Set if these are the table's last rows. */
  readonly lastMark?: SnapshotMark | undefined
}

const asFiller = (record: ConnectRecord): ConnectRecord => ({ ...record, read: { ...record.read, isFiller: true } })

/** Turns the rows of reads into records, and moves each read to its next stage. */
export class ReadRecords {
  /** Whether the next row is the first of a snapshot of one or more tables. */
  isFirstOfAll: boolean
  readonly #context: TaskContext
  readonly #schedule: Schedule
  readonly #monitor: Monitor

  constructor(context: TaskContext, schedule: Schedule, monitor: Monitor) {
    this.#context = context
    this.#schedule = schedule
    this.#monitor = monitor
    const reads = [...schedule.entries.values()].map(({ read }) => read)
    const isResumed = reads.some((read) => read?.isInitial) && reads.includes(undefined)
    this.isFirstOfAll = !isResumed && !reads.some((read) => read?.cursor)
  }

  async addRows(input: ReadRows, output: Output): Promise<void> {
    const { read, table, rows, lsn, lastMark } = input
    const { progress, entry } = read
    const event = this.#eventAt(lsn)
    const firstMark = this.isFirstOfAll ? 'first' : progress.rows === 0 ? 'first_in_data_collection' : 'true'
    const converted = await this.#convert(input, (row, index) => {
      const mark = (index === rows.length - 1 && lastMark) || (index === 0 && firstMark)
      return [table.format.read(row, mark ? { ...event, mark } : event)]
    })
    if (!converted) return
    if (rows.length > 0) this.isFirstOfAll = lastMark === 'last'
    progress.rows += rows.length
    if (entry.stop && progress.rows > entry.stop.rows) entry.stop = undefined
    const { records, sources } = converted
    if (lastMark && records.length === 0) {
      if (progress.hasFirst ?? progress.isIncomplete) progress.stage = 'last'
      else this.#addEmpty(input, output)
    }
    if (records.length === 0) return
    for (const [index, record] of read.mark(records, lastMark !== undefined).entries())
      output.add(record, table, sources[index]!)
  }

  /** Writes the only row, if there is one, of a stage other than `rows`. */
  async addSingle(input: ReadRows, isKeyed: boolean, output: Output): Promise<void> {
    const { read, table, rows, lsn } = input
    const { format, oid } = table
    const event = this.#eventAt(lsn)
    // Without a key, a row that is sent again would count as another row.
    const converted = await this.#convert(input, (row) =>
      isKeyed
        ? [format.read(row, event)]
        : format.change({ tag: 'UPDATE', lsn, oid, before: row, after: row }, { ...event, mark: 'false' })
    )
    if (!converted) return
    const { stage } = read.progress
    if (stage === 'last' && rows.length === 0) return this.#addEmpty(input, output)
    if (stage === 'probe') read.restart('The table was stopped.')
    for (const record of stage === 'probe' ? converted.records : read.mark(converted.records, true))
      output.add(stage === 'last' && record.read ? asFiller(record) : record, table, rows[0]!)
  }

  #addEmpty({ read, table, lsn }: ReadRows, output: Output): void {
    const { config } = this.#context
    const isRefused = config.given.has('skipped.operations') && config.list('skipped.operations').includes('t')
    read.progress.hasFirst = read.progress.isIncomplete = false
    const [record] = read.mark([table.format.truncate({ ...this.#eventAt(lsn), mark: 'false' })], true)
    if (record?.read?.isLast && !isRefused) output.add(asFiller(record), table, null)
  }

  /** Returns undefined if a row has stopped the table. */
  async #convert({ read, table, rows }: ReadRows, recordsOf: (row: Tuple, index: number) => ConnectRecord[]) {
    const records: ConnectRecord[] = []
    const sources: Tuple[] = []
    for (const [index, row] of rows.entries()) {
      try {
        records.push(...recordsOf(row, index))
        sources.push(row)
      } catch (error) {
        // The row that is sent again to end a read is already a dead letter.
        if (read.progress.stage === 'last' && read.progress.isIncomplete && error instanceof RecordError) continue
        try {
          await this.#monitor.reject(`the snapshot of ${read.entry.name}`, table.format.concealed(row), error)
          read.progress.isIncomplete = true
        } catch (refusal) {
          if (!(refusal instanceof RecordError)) throw refusal
          this.#schedule.stop(table.oid, refusal.message, suspectOf(this.#context.config, table, row))
          return undefined
        }
      }
    }
    return { records, sources }
  }

  #eventAt(lsn: number): RowEvent {
    const now = instantOf(1000 * this.#context.clock.wallMs())
    return { provenance: { time: now, txId: null, previousLsn: null }, lsn, mark: 'true', now }
  }
}
