import type { SourceOffset, TableState, TaskContext } from '../../../kit/index.ts'
import { isOutbox } from '../../../transforms/effects.ts'
import { fingerprintsOf } from '../follow/memory.ts'
import { plainTopicOf } from '../follow/topics.ts'
import { offsetsOf, type Position } from '../position.ts'
import { fullName, type TableName } from '../settings.ts'
import { entriesOf, entryOffset, type Progress, type ReadRequest, requestsOf, type TableEntry } from './entries.ts'
import { GoneTables } from './gone-tables.ts'
import { restoreEntries, unreadOf } from './restore.ts'
import type { TableReads } from './table-reads.ts'

export interface NamedTable extends TableName {
  readonly oid: number
  readonly topic?: string
}

type Context = Pick<TaskContext, 'name' | 'config' | 'report' | 'reportTable' | 'takeLostTopics'>

const gapReason = (connector: string, table: string): string =>
  `Events may have been lost: the inserts into ${table} could not be followed for a time, and only the rows that it still had were read. New events are written. To end this state, run \`gregor connectors snapshot ${connector} ${table}\`.`

/** Keeps an entry for each captured table, and turns the entries into offsets and into the connector's status. */
export class Schedule implements TableReads {
  /** The tables that are stopped or have a read, in the order in which they are read. */
  readonly unfinished = new Set<TableEntry>()
  readonly gone: GoneTables
  /** The highest OID that had been given to a table when the tables were last listed. */
  newestTable: number | undefined
  /** The position at which the task started, until the first `sync`. */
  start: Position | undefined
  readonly #context: Context
  readonly #entries: Map<number, TableEntry>
  readonly #unsaved = new Set<number>()
  readonly #unreported = new Set<string>()
  readonly #waits = new WeakMap<Progress, string>()
  #listed: readonly NamedTable[] = []
  #savedNewest: number | undefined
  #requests: readonly ReadRequest[]
  #handled: readonly ReadRequest[] = []

  constructor(context: Context, offsets: readonly SourceOffset[], start: Position) {
    const stored = entriesOf(context.config, offsets)
    this.#context = context
    this.#entries = new Map(restoreEntries(stored, start).map((entry) => [entry.oid, entry]))
    this.#requests = requestsOf(context.config, offsets)
    this.newestTable = start.newestTable
    this.start = start
    for (const { oid } of stored) this.#unsaved.add(oid)
    this.gone = new GoneTables(context.config, offsets, (name) => this.#unreported.add(name))
    // A new slot starts without entries. The names that still exist are taken back when the tables are listed.
    for (const [oid, known] of fingerprintsOf(stored))
      if (!this.#entries.has(oid)) this.gone.add(known, 'no longer exists')
    const order = [...(start.snapshot?.tables ?? []), ...this.#entries.keys()]
    for (const entry of order.flatMap((oid) => this.#entries.get(oid) ?? [])) this.touch(entry)
    this.#unreported.add('')
  }

  get entries(): ReadonlyMap<number, TableEntry> {
    return this.#entries
  }

  get hasUnsaved(): boolean {
    return (
      this.#unsaved.size > 0 ||
      this.#handled.length > 0 ||
      this.#savedNewest !== this.newestTable ||
      this.gone.hasUnsaved
    )
  }

  /** Sets the captured tables. `readOf` decides whether a table that has no entry yet is read. */
  sync(tables: readonly NamedTable[], readOf: (table: NamedTable) => Partial<TableEntry>): void {
    this.#listed = tables
    const oids = new Set(tables.map(({ oid }) => oid))
    for (const entry of this.#entries.values()) {
      if (oids.has(entry.oid)) continue
      this.touch(entry)
      this.unfinished.delete(entry)
      this.#entries.delete(entry.oid)
    }
    for (const table of tables) {
      const known = this.#entries.get(table.oid)
      if (known?.name === fullName(table)) continue
      if (known) this.#unreported.add(known.name)
      else this.#entries.set(table.oid, { oid: table.oid, name: '', ...readOf(table) })
      this.#update(table.oid, (entry) => (entry.name = fullName(table)))
    }
    for (const request of this.#requests)
      for (const oid of request.oids.length > 0 ? request.oids : oids) {
        this.#update(oid, (entry) => (entry.hasGap = false))
        this.request(oid, 'A snapshot was requested.')
      }
    this.#handled = [...this.#handled, ...this.#requests]
    this.#requests = []
    this.start = undefined
  }

  request(oid: number, reason: string, wasUnpublished = false): void {
    if (this.#entries.get(oid)?.stop?.isHeld) return
    if (wasUnpublished) this.#update(oid, (entry) => (entry.isNew = true))
    this.#update(oid, (entry) => (entry.read = { stage: 'rows', reason, isInitial: entry.read?.isInitial, rows: 0 }))
  }

  /** Reads the tables whose topics were deleted. The rows of an outbox would repeat events in its other topics. */
  refillTopics(): void {
    const { config, takeLostTopics } = this.#context
    for (const topic of takeLostTopics?.() ?? [])
      for (const table of this.#listed)
        if (table.topic === topic && !isOutbox(config, topic)) this.request(table.oid, 'Its topic was deleted.')
  }

  noteGap(oid: number): void {
    const { config } = this.#context
    const table = this.#entries.get(oid)?.hasGap ? undefined : this.#listed.find((one) => one.oid === oid)
    if (table && isOutbox(config, table.topic ?? plainTopicOf(config.string('topic.prefix'), table)))
      this.#update(oid, (entry) => (entry.hasGap = true))
  }

  peek(oid: number): void {
    this.#update(oid, (entry) => {
      if (!entry.stop && (entry.read?.stage ?? 'peek') === 'peek') entry.read = { stage: 'peek', rows: 0 }
    })
  }

  /** Notes that the stream has left out changes of a table, which must be read if it is or becomes captured. */
  skip(oid: number): void {
    this.noteGap(oid)
    if (this.#entries.has(oid)) this.request(oid, 'It was changed under another name.')
    else this.newestTable = Math.max(this.newestTable ?? 0, oid)
  }

  stop(oid: number, reason: string, suspect?: readonly string[]): void {
    if (!this.#entries.has(oid)) return this.skip(oid)
    if (this.#entries.get(oid)?.stop?.isHeld) return
    this.#update(oid, (entry) => {
      const failures = (entry.stop?.failures ?? entry.read?.failures ?? 0) + 1
      entry.stop = { reason, suspect, rows: entry.read?.rows ?? 0, failures }
      entry.read = undefined
    })
  }

  hold(oid: number, reason: string): void {
    const stop = this.#entries.get(oid)?.stop
    if (stop?.isHeld && stop.reason === reason) return
    this.#update(oid, (entry) => {
      entry.stop = { reason, isHeld: true, rows: 0, failures: 0 }
      entry.read = undefined
    })
  }

  release(oid: number): void {
    if (!this.#entries.get(oid)?.stop?.isHeld) return
    this.#update(oid, (entry) => Object.assign(entry, { stop: undefined, isNew: true }))
    this.request(oid, 'The table was stopped.')
  }

  setFingerprint(oid: number, fingerprint: string): void {
    if (this.#entries.get(oid)?.fingerprint !== fingerprint)
      this.#update(oid, (entry) => (entry.fingerprint = fingerprint))
  }

  /** Shows why a table's read cannot go on for now. */
  setWait({ name, read }: TableEntry, reason: string | undefined): void {
    if (!read) return
    if (reason === undefined) this.#waits.delete(read)
    else this.#waits.set(read, reason)
    this.#unreported.add(name)
  }

  #update(oid: number, change: (entry: TableEntry) => unknown): void {
    const entry = this.#entries.get(oid)
    if (!entry) return
    change(entry)
    this.touch(entry)
  }

  /** Must be called when an entry has changed. */
  touch(entry: TableEntry): void {
    this.#unsaved.add(entry.oid)
    this.#unreported.add(entry.name)
    if (entry.read ?? entry.stop) this.unfinished.add(entry)
    else this.unfinished.delete(entry)
  }

  /** Returns the stream's offset, and those that have changed since the last call. */
  takeOffsets(position: Position): SourceOffset[] {
    const { config } = this.#context
    const offsets = [
      ...offsetsOf(config, { ...position, newestTable: this.newestTable, snapshot: unreadOf(this.unfinished) }),
      ...[...this.#unsaved].map((oid) => entryOffset(config, oid, this.#entries.get(oid))),
      ...this.gone.takeOffsets(),
      ...this.#handled.map(({ partition }) => ({ partition, offset: null }))
    ]
    this.#unsaved.clear()
    this.#savedNewest = this.newestTable
    this.#handled = []
    return offsets
  }

  /** Reports the tables whose states have changed. */
  report(): void {
    if (this.#unreported.size === 0) return
    const isStreaming = this.#context.config.string('snapshot.mode') !== 'initial_only'
    const states = new Map<string, TableState>()
    // A table can have the name of a dropped one that is still shown.
    for (const entry of isStreaming ? this.#entries.values() : this.unfinished)
      if (this.#unreported.has(entry.name) && states.get(entry.name)?.state !== 'stopped')
        states.set(entry.name, this.#stateOf(entry))
    const { name: connector, reportTable } = this.#context
    for (const name of this.#unreported)
      if (name !== '') reportTable(name, states.get(name) ?? this.gone.stateOf(name, connector) ?? null)
    this.#unreported.clear()
    const reading = [...this.unfinished].filter(({ read, stop }) => read && read.stage !== 'peek' && !stop)
    const isInitial = reading.some(({ read }) => read!.isInitial)
    const phase = isStreaming ? 'streaming' : this.unfinished.size > 0 ? 'snapshot' : 'finished'
    this.#context.report({ phase: isInitial ? 'snapshot' : phase, snapshotTablesLeft: reading.length || null })
  }

  #stateOf({ name, read, stop, hasGap }: TableEntry): TableState {
    if (stop) return { state: 'stopped', reason: stop.reason }
    if (hasGap) return { state: 'stopped', reason: gapReason(this.#context.name, name) }
    if (!read || read.stage === 'peek') return { state: 'streaming' }
    const reason = [read.reason, this.#waits.get(read)].filter(Boolean).join(' ')
    return { state: 'snapshot', rows: read.rows, ...(reason && { reason }) }
  }
}
