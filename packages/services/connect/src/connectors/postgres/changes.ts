import { asError } from '@gregor/base'
import { RecordError } from '@gregor/data'
import type { TaskContext } from '../../kit/index.ts'
import { isOutbox } from '../../transforms/effects.ts'
import type { Catalog } from './catalog.ts'
import { type Instant, instantOf, type Provenance } from './envelope.ts'
import type { Follower } from './follow/follower.ts'
import type { Topics } from './follow/topics.ts'
import type { Slot } from './slot.ts'
import { type History, historyAfter, withConfirmed, withSaved } from './history.ts'
import type { CompletedChange } from './large-values/gaps.ts'
import type { Monitor } from './monitor.ts'
import { type Change, lsnText, type Message, type Relation, type RowChange, type Tuple } from './pgoutput.ts'
import type { PartialTransaction, Position } from './position.ts'
import { layoutOf } from './reads/layout.ts'
import { type FormattedTable, type Output, outboxError, suspectOf } from './reads/output.ts'
import type { TableReader } from './reads/reader.ts'
import type { Schedule } from './reads/schedule.ts'
import { tableFilterOf } from './settings.ts'

const operationLetters = { INSERT: 'c', UPDATE: 'u', DELETE: 'd' } as const

export interface ChangePorts {
  readonly catalog: Catalog
  readonly monitor: Monitor
  readonly schedule: Schedule
  readonly reader: TableReader
  readonly topics: Topics
  readonly follower: Pick<Follower, 'noteKey'>
}

/** Converts replication messages to records, and tracks the position that has been reached. */
export class ChangeReader {
  readonly #context: TaskContext
  readonly #ports: ChangePorts
  readonly #skippedOperations: readonly string[]
  /** The formats of the captured tables, by OID, or why a table has none. */
  readonly #tables = new Map<number, FormattedTable | { readonly problem: string; readonly isOutbox: boolean }>()
  #lsn: number
  #commitLsn: number
  #history: History
  /**
   * The last written change of an unfinished transaction. After a restart, PostgreSQL resends the whole transaction.
   */
  #written: PartialTransaction | undefined
  #previous: PartialTransaction | undefined
  #transaction: Provenance | undefined

  constructor(context: TaskContext, ports: ChangePorts, position: Position) {
    this.#context = context
    this.#ports = ports
    this.#skippedOperations = context.config.list('skipped.operations')
    this.#lsn = this.#commitLsn = position.lsn
    this.#written = position.partial
    this.#history = position.history!
  }

  get lsn(): number {
    return this.#lsn
  }

  /** Returns the position that has been reached, to be stored. Only with `isConfirmed` may the slot be moved there. */
  takePosition(isConfirmed: boolean): Position {
    if (isConfirmed) this.#history = withConfirmed(this.#history, this.#lsn)
    return { lsn: this.#lsn, partial: this.#written, history: this.#history }
  }

  /** Takes two successive states of the slot. */
  noteSlot(before: Slot, now: Slot): void {
    if (now.horizon !== before.horizon)
      this.#history = withSaved(this.#history, now.confirmedLsn!, before.confirmedLsn!)
  }

  async read(messages: readonly Message[], output: Output): Promise<void> {
    const now = instantOf(1000 * this.#context.clock.wallMs())
    for (const message of messages) {
      this.#history = historyAfter(this.#history, message, now.ms)
      switch (message.tag) {
        case 'relation':
          await this.#describe(message)
          break
        case 'begin':
          this.#transaction = { time: instantOf(message.timeUs), txId: message.txId, previousLsn: this.#commitLsn }
          this.#previous = undefined
          break
        case 'origin':
          this.#transaction = { ...this.#transaction!, origin: message }
          break
        case 'commit':
          if (this.#written?.txId === this.#transaction!.txId) this.#written = undefined
          this.#lsn = this.#commitLsn = message.lsn
          this.#transaction = undefined
          break
        case 'keepalive':
          // Between transactions, a keepalive means that every transaction that committed before its LSN has arrived.
          if (!this.#transaction) this.#lsn = Math.max(this.#lsn, message.lsn)
          break
        case 'TRUNCATE':
          if (this.#advance(message)) this.#truncate(message, now, output)
          break
        default:
          if (!this.#advance(message) || !this.#isWanted(message)) break
          try {
            this.#change(message, now, output)
          } catch (error) {
            await this.#reject(message, error)
          }
      }
    }
  }

  async #describe(relation: Relation): Promise<void> {
    const { catalog, monitor, schedule, topics, follower } = this.#ports
    const { oid } = relation
    this.#tables.delete(oid)
    if (!tableFilterOf(this.#context.config)(relation)) return schedule.skip(oid)
    const txId = this.#transaction?.txId ?? null
    if (txId !== null) await catalog.awaitVisibility(new Set([txId]), this.#context.pause)
    const shape = await catalog.describeRelation(relation, topics.of(relation))
    await follower.noteKey(oid, shape.key)
    const table = { oid, isOutbox: isOutbox(this.#context.config, shape.topic) }
    try {
      this.#tables.set(oid, { ...table, format: monitor.formatOf(shape) })
    } catch (error) {
      this.#tables.set(oid, { ...table, problem: asError(error).message })
    }
  }

  /** Returns false if the change was written before the task started. */
  #advance({ tag, lsn }: Change): boolean {
    const txId = this.#transaction!.txId!
    const count = this.#previous?.lsn === lsn ? this.#previous.count + 1 : 1
    this.#previous = { txId, lsn, count, operation: tag }
    const written = this.#written
    if (written?.txId === txId && (lsn < written.lsn || (lsn === written.lsn && count <= written.count))) return false
    this.#written = this.#previous
    return true
  }

  #truncate({ oids, lsn }: Change & { tag: 'TRUNCATE' }, now: Instant, output: Output): void {
    const { schedule, reader } = this.#ports
    for (const oid of oids) {
      const [table, entry] = [this.#tables.get(oid), schedule.entries.get(oid)]
      const read = entry && reader.readOf(entry)
      if (read?.isBegun && read.progress.stage !== 'peek') read.restart('It was truncated while it was being read.')
      if (!table || 'problem' in table || entry?.stop || this.#skippedOperations.includes('t')) continue
      const record = table.format.truncate({ provenance: this.#transaction!, lsn, mark: 'false', now })
      output.add({ ...record, read: { isFirst: true, isLast: true } }, table, null)
    }
  }

  /** The changes of a stopped table are left to its next read, except those of an outbox. */
  #isWanted({ oid, tag }: RowChange): boolean {
    const { schedule } = this.#ports
    const [known, entry] = [this.#tables.get(oid), schedule.entries.get(oid)]
    if (!known || this.#skippedOperations.includes(operationLetters[tag])) return false
    if (entry?.stop?.isHeld && known.isOutbox) throw outboxError(entry.stop.reason)
    if (entry?.stop && !entry.read && !known.isOutbox) return false
    if (!('problem' in known)) return true
    if (known.isOutbox) throw outboxError(known.problem)
    schedule.stop(oid, known.problem)
    return false
  }

  #change(sent: CompletedChange, now: Instant, output: Output): void {
    const { schedule, reader } = this.#ports
    const known = this.#tables.get(sent.oid) as FormattedTable
    const entry = schedule.entries.get(sent.oid)
    if (sent.readReason) schedule.request(sent.oid, sent.readReason)
    const read = entry && reader.readOf(entry)
    const layout = read && layoutOf(this.#context.config, known.format.shape)
    const merged = read ? read.filter(sent, this.#transaction!.txId!, layout!) : sent
    const change = merged ?? (known.isOutbox && sent.tag === 'INSERT' ? sent : undefined)
    if (!change) return
    const table = change.after && known.format.hasForbiddenNull(change.after) ? this.#relax(known, change.after) : known
    const records = table.format.change(change, { provenance: this.#transaction!, lsn: change.lsn, mark: 'false', now })
    // An update of an outbox is no event, so it cannot stand in for the read's row.
    const isPartOfRead = read && merged && !(known.isOutbox && change.tag === 'UPDATE')
    for (const record of isPartOfRead ? read.written(records, change, layout!) : records)
      output.add(record, table, change.after ?? change.before)
  }

  /** A column became NOT NULL after this row was written. */
  #relax(known: FormattedTable, row: Tuple): FormattedTable {
    const { shape } = known.format
    const columns = shape.columns.map((column, index) =>
      row[index] === null ? { ...column, isOptional: true } : column
    )
    const table = { ...known, format: this.#ports.monitor.formatOf({ ...shape, columns }) }
    this.#tables.set(known.oid, table)
    return table
  }

  /** Unless the change can be skipped as a bad record, it stops its table. */
  async #reject(change: RowChange, error: unknown): Promise<void> {
    const { monitor, schedule } = this.#ports
    const table = this.#tables.get(change.oid) as FormattedTable
    try {
      await monitor.reject(`the change at LSN ${lsnText(change.lsn)}`, table.format.withoutExcluded(change), error)
    } catch (refusal) {
      if (!(refusal instanceof RecordError)) throw refusal
      if (table.isOutbox) throw outboxError(refusal.message)
      schedule.stop(change.oid, refusal.message, suspectOf(this.#context.config, table, change.after ?? change.before))
    }
  }
}
