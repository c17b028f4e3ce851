import type { TaskContext } from '../../../kit/index.ts'
import { lossError } from '../continuity.ts'
import { Catalog, type Database, isRefusal } from '../catalog.ts'
import type { Message, Relation, RowChange } from '../pgoutput.ts'
import type { PublishedTable } from '../plan.ts'
import { abridged } from '../publication.ts'
import type { TableReads } from '../reads/table-reads.ts'
import { type Fingerprint, likenessOf } from './fingerprint.ts'
import { GeneratedColumns } from './generated-columns.ts'
import { mayExpose } from './hidden-columns.ts'
import { KeyMoves } from './key-moves.ts'
import { Labels } from './labels.ts'
import { publicationLoss } from './memory.ts'
import { type Sync, Tracker } from './tracker.ts'
import type { Observation, Watcher } from './watcher.ts'

export interface FollowerParts {
  /** A connection with a short `lock_timeout`, and outside a transaction. */
  readonly database: Database
  readonly reads: TableReads
  readonly sync: Sync
  readonly watcher: Watcher
  readonly fingerprints: ReadonlyMap<number, Fingerprint>
}

/** Notices what the stream does not tell, by comparing it and the catalog with what is known about each table. */
export class Follower {
  readonly #context: TaskContext
  readonly #parts: FollowerParts
  readonly #tracker: Tracker
  readonly #generated: GeneratedColumns
  /** Debezium's default omits TRUNCATE, so a read must make up for it. A user who omits it wants to keep the rows. */
  readonly #isTruncateHandled: boolean
  #applied: Observation | undefined
  #tables: ReadonlyMap<number, PublishedTable> = new Map()
  #existing: ReadonlySet<number> = new Set()
  readonly #relations = new Map<number, { readonly relation: Relation; readonly labels: Labels }>()
  /** The tables whose changes have values that are not known as labels of their enums. */
  readonly #unlabeled = new Map<Labels, number>()
  readonly #keyMoves = new Map<number, KeyMoves>()
  /** The tables whose changes are from a time between two keys, or when a hidden column had another name. */
  readonly #withheld = new Set<number>()
  /** The previous message, if it was a description. */
  #described: Relation | undefined
  #txId = 0
  #hasNews = false

  constructor(context: TaskContext, parts: FollowerParts) {
    const { config } = context
    this.#context = context
    this.#parts = parts
    this.#tracker = new Tracker(config, parts.reads, parts.sync, parts.fingerprints)
    this.#generated = new GeneratedColumns(parts.database, parts.reads)
    this.#isTruncateHandled = config.given.has('skipped.operations') || !config.list('skipped.operations').includes('t')
  }

  /** The tables that are published and can be read, by OID. */
  get tables(): ReadonlyMap<number, PublishedTable> {
    return this.#tables
  }

  /**
   * Returns the messages with their generated values. `lsn` is the position before them. It must be called
   * regularly, even without messages.
   */
  async follow(messages: readonly Message[], lsn: number): Promise<Message[]> {
    const { database, watcher } = this.#parts
    const firstTxId = this.#txId
    const isVisible = () => {
      const txIds = messages.flatMap((message) => (message.tag === 'begin' ? message.txId : []))
      return new Catalog(database).awaitVisibility(new Set([firstTxId, ...txIds]), this.#context.pause)
    }
    const refresh = () => isVisible().then(() => watcher.refresh(database))
    const isSurprising = (message: Message, at: number) =>
      this.#isSurprising(message, at === 0 ? this.#described : messages[at - 1])
    if (messages.some(isSurprising)) await refresh()
    await this.#settle(lsn)
    const inspected: Message[] = []
    for (const message of messages) {
      const kept = this.#inspect(message)
      if (kept) inspected.push(kept)
    }
    if (this.#unlabeled.size > 0) await refresh()
    await this.#settle(lsn)
    for (const [labels, oid] of this.#unlabeled) {
      const table = this.#tables.get(oid)
      if (table && !labels.areKnownTo(table)) this.#parts.reads.request(oid, 'A label of an enum was renamed.')
    }
    this.#unlabeled.clear()
    return this.#generated.complete(inspected, this.#tables, isVisible)
  }

  /**
   * Takes the key that a table's next records get. If that is not the known one, it may be gone again before the next
   * check, and only this call tells of it.
   */
  async noteKey(oid: number, key: readonly string[]): Promise<void> {
    const { database, watcher, reads } = this.#parts
    if (JSON.stringify(this.#tables.get(oid)?.layout.key ?? key) === JSON.stringify(key)) return
    await watcher.refresh(database)
    reads.request(oid, 'Its key has changed.')
  }

  #isSurprising(message: Message, previous: Message | undefined): boolean {
    if ('after' in message) return this.#strayPartition(message, previous) !== undefined
    if (message.tag !== 'relation')
      return message.tag === 'TRUNCATE' && message.oids.some((oid) => this.#tables.has(oid))
    const table = this.#tables.get(message.oid)
    return table ? likenessOf(message, table) === 'different' : !this.#existing.has(message.oid)
  }

  /**
   * The first change that a partition publishes under its parent's name comes right after the partition's description.
   * Returns that description if the partition is not known to belong to that parent.
   */
  #strayPartition({ oid }: RowChange, previous: Message | undefined): Relation | undefined {
    if (previous?.tag !== 'relation' || previous.oid === oid) return undefined
    const isKnown = this.#tables.get(oid)?.tree.some((part) => part.oid === previous.oid)
    return (isKnown ?? !this.#tables.has(previous.oid)) ? undefined : previous
  }

  async #settle(lsn: number): Promise<void> {
    const { config, clock, report } = this.#context
    const observation = this.#parts.watcher.latest
    const now = { lsn, nowMs: clock.monotonicMs() }
    if (observation === this.#applied && !this.#hasNews && !this.#tracker.isDue(now)) return
    const { plan } = observation
    const loss = publicationLoss(config, plan.publication, this.#tracker.fingerprints)
    if (loss) throw lossError(this.#context, loss)
    const empty = await this.#emptyAmong(this.#tracker.attached(plan).map(({ oid }) => oid))
    this.#applied = observation
    this.#hasNews = false
    this.#tables = new Map(plan.tables.filter(({ membership }) => membership).map((table) => [table.oid, table]))
    this.#existing = new Set(plan.all.map(({ oid }) => oid))
    await this.#tracker.apply(observation, now, empty)
    report({
      skippedTables: abridged(plan.skipped.map(({ message }) => message)) || null,
      unwritableTables: abridged(plan.unwritable) || null
    })
  }

  async #emptyAmong(oids: readonly number[]): Promise<Set<number>> {
    if (oids.length === 0) return new Set()
    const sql = 'SELECT oid FROM unnest($1::oid[]) oid WHERE pg_relation_size(oid) = 0'
    try {
      return new Set((await this.#parts.database.rows(sql, [oids])).map(([oid]) => Number(oid)))
    } catch (error) {
      if (isRefusal(error)) return new Set()
      throw error
    }
  }

  #inspect(message: Message): Message | undefined {
    const previous = this.#described
    if (message.tag !== 'keepalive') this.#described = message.tag === 'relation' ? message : undefined
    if ('after' in message) return this.#inspectChange(message, this.#strayPartition(message, previous))
    if (message.tag === 'relation') this.#inspectRelation(message)
    if (message.tag === 'begin') {
      this.#txId = message.txId
      if (this.#keyMoves.size > 0) this.#keyMoves.clear()
    }
    if (message.tag === 'TRUNCATE' && this.#isTruncateHandled)
      for (const table of message.oids.flatMap((oid) => this.#tables.get(oid) ?? [])) {
        this.#tracker.noteTruncated(table, this.#txId)
        this.#hasNews = true
      }
    return message
  }

  #inspectRelation(relation: Relation): void {
    const { reads } = this.#parts
    const { oid, schema, name, columns } = relation
    const table = this.#tables.get(oid)
    this.#relations.set(oid, { relation, labels: new Labels(relation) })
    const likeness = table && likenessOf(relation, table)
    if (table && likeness === 'same') this.#tracker.noteDescribed(table)
    if (likeness === 'different') reads.request(oid, 'It had another name or other columns for a while.')
    const hasKey = table?.layout.key.every((key) => columns.some((column) => column.name === key)) ?? true
    const isExposing = table && likeness === 'different' && mayExpose(this.#context.config, relation, table)
    if (!isExposing && (hasKey || columns.some(({ isIdentity }) => isIdentity))) this.#withheld.delete(oid)
    else this.#withheld.add(oid)
    if (table?.schema !== schema || table.name !== name) {
      const heir = [...this.#tables.values()].find((other) => other.schema === schema && other.name === name)
      if (heir) reads.request(heir.oid, 'Another table had its name for a while.')
    }
  }

  /** The read that the new key or name causes brings the row of a change that is withheld. */
  #inspectChange(change: RowChange, stray: Relation | undefined): RowChange | undefined {
    const { oid } = change
    if (stray) {
      this.#parts.reads.request(oid, `The partition ${stray.name} was detached or dropped.`)
      this.#parts.reads.request(stray.oid, 'It was a partition for a while.')
      this.#parts.reads.noteGap(stray.oid)
    }
    const table = this.#tables.get(oid)
    if (!table) return change
    const { layout } = table
    const { relation, labels } = this.#relations.get(oid)!
    if (change.after && !labels.check(change.after, table)) this.#unlabeled.set(labels, oid)
    if (layout.isKeyDeferrable) {
      if (!this.#keyMoves.has(oid)) this.#keyMoves.set(oid, new KeyMoves())
      if (this.#keyMoves.get(oid)!.reusesKey(change, relation, layout.key))
        this.#parts.reads.request(oid, 'Two rows had the same DEFERRABLE key during a transaction.')
    }
    if (!this.#withheld.has(oid)) return change
    this.#parts.reads.noteGap(oid)
    return undefined
  }
}
