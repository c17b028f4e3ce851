import type { ConnectRecord, TaskContext } from '../../kit/index.ts'
import type { Catalog } from './catalog.ts'
import { type Instant, instantOf, type Provenance } from './envelope.ts'
import type { Monitor } from './monitor.ts'
import { type Change, lsnText, type Message, type Relation } from './pgoutput.ts'
import type { PartialTransaction, Position } from './position.ts'
import { tableFilterOf } from './settings.ts'
import type { TableFormat } from './table-format.ts'

const VISIBILITY_ATTEMPTS = 250
const VISIBILITY_PAUSE_MS = 20
const operationLetters = { INSERT: 'c', UPDATE: 'u', DELETE: 'd', TRUNCATE: 't' } as const

/** Converts replication messages to records, and tracks the position that has been reached. */
export class ChangeReader {
  readonly #context: TaskContext
  readonly #catalog: Catalog
  readonly #monitor: Monitor
  readonly #skippedOperations: readonly string[]
  /** The formats of the captured tables, by OID. */
  readonly #formats = new Map<number, TableFormat>()
  #lsn: number
  #commitLsn: number
  /**
   * The last written change of an unfinished transaction. After a restart, PostgreSQL resends the whole transaction.
   */
  #written: PartialTransaction | undefined
  #previous: PartialTransaction | undefined
  #transaction: Provenance | undefined

  constructor(context: TaskContext, catalog: Catalog, monitor: Monitor, position: Position) {
    this.#context = context
    this.#catalog = catalog
    this.#monitor = monitor
    this.#skippedOperations = context.config.list('skipped.operations')
    this.#lsn = this.#commitLsn = position.lsn
    this.#written = position.partial
  }

  get position(): Position {
    return { lsn: this.#lsn, partial: this.#written }
  }

  async read(messages: readonly Message[]): Promise<ConnectRecord[]> {
    const now = instantOf(1000 * this.#context.clock.wallMs())
    const records: ConnectRecord[] = []
    for (const message of messages) {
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
        default:
          try {
            if (this.#advance(message)) records.push(...this.#recordsOf(message, now))
          } catch (error) {
            const shown =
              message.tag === 'TRUNCATE' ? message : this.#formats.get(message.oid)?.withoutExcluded(message)
            await this.#monitor.reject(`the change at LSN ${lsnText(message.lsn)}`, shown, error)
          }
      }
    }
    return records
  }

  async #describe(relation: Relation): Promise<void> {
    if (!tableFilterOf(this.#context.config)(relation)) return void this.#formats.delete(relation.oid)
    await this.#awaitVisibility()
    this.#formats.set(relation.oid, this.#monitor.formatOf(await this.#catalog.describeRelation(relation)))
  }

  /**
   * PostgreSQL streams a transaction as soon as its commit is flushed, which can be before other sessions see its
   * changes to the catalog. The wait is limited, because the commit may be waiting for this connector to confirm it as
   * a synchronous standby.
   */
  async #awaitVisibility(): Promise<void> {
    const txId = this.#transaction?.txId ?? null
    if (txId === null) return
    const isOpen = async (): Promise<boolean> => (await this.#catalog.openTransactions()).includes(txId)
    for (let attempt = 0; attempt < VISIBILITY_ATTEMPTS && (await isOpen()); attempt++)
      await this.#context.pause(VISIBILITY_PAUSE_MS)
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

  #recordsOf(change: Change, now: Instant): ConnectRecord[] {
    if (this.#skippedOperations.includes(operationLetters[change.tag])) return []
    const event = { provenance: this.#transaction!, lsn: change.lsn, mark: 'false', now } as const
    if (change.tag === 'TRUNCATE') return change.oids.flatMap((oid) => this.#formats.get(oid)?.truncate(event) ?? [])
    const { oid, after } = change
    const format = this.#formats.get(oid)
    if (!format) return []
    if (!after || !format.hasForbiddenNull(after)) return format.change(change, event)
    // The column became NOT NULL after this change was made.
    const columns = format.shape.columns.map((column, index) =>
      after[index] === null ? { ...column, isOptional: true } : column
    )
    const relaxed = this.#monitor.formatOf({ ...format.shape, columns })
    this.#formats.set(oid, relaxed)
    return relaxed.change(change, event)
  }
}
