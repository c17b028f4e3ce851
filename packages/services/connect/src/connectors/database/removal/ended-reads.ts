import { asError } from '@gregor/base'
import {
  type AssignedPartition,
  DataLossError,
  type KafkaOffset,
  type ReadRange,
  type SinkContext,
  type TopicHistory
} from '../../../kit/index.ts'
import type { Settings } from '../config/settings.ts'
import type { Database } from '../database.ts'
import { type EndedRead, type FactOf, Facts, factsTable, idOf } from '../facts.ts'
import type { StoredOffsets } from '../offsets.ts'
import type { Turns } from '../turns.ts'
import { applyToTables, noteOf, type Outcome } from './read-tables.ts'

const CHECK_INTERVAL_MS = 200
const RETRY_MS = { first: 1000, max: 30_000 }
const NOTES_SHOWN = 5
const REFERRED =
  " The removal waits until the referring rows are gone. They stay if the source does not delete them, or if the tables' foreign keys form a cycle. Then delete the outdated rows of these tables yourself in one transaction, or drop the foreign key."

interface Entry {
  readonly read: EndedRead
  /** The ends of the partitions when the read was first looked at. The whole read is before them. */
  ends?: readonly number[]
  dueAtMs: number
  failures: number
  outcome?: Outcome
}

export interface EndedReadsParts {
  readonly context: SinkContext
  readonly settings: Settings
  readonly turns: Turns
  /** Both are missing if the user cannot use the sink's own tables. */
  readonly stores: { readonly facts: Facts; readonly offsets: StoredOffsets } | undefined
  readonly connect: () => Promise<Database>
  /** Called between batches, when all partitions have caught up with a read. */
  readonly onWritten?: (read: EndedRead) => Promise<void> | undefined
}

/** Applies the reads that end in a task's partitions, in the background, once all partitions have caught up with them. */
export class EndedReads {
  readonly #parts: EndedReadsParts
  readonly #topicIds = new Map<string, string>()
  readonly #entries = new Map<string, Entry>()
  readonly #failures = new Map<string, FactOf<'failure'>>()
  readonly #unrecorded = new Set<string>()
  #work: Promise<void> | undefined
  #database: Database | undefined
  #isClosed = false
  /** Shows whoever waits for a removal that it advances. */
  #steps = 0

  constructor(parts: EndedReadsParts) {
    this.#parts = parts
  }

  async assign(partitions: readonly AssignedPartition[]): Promise<void> {
    const { stores, context } = this.#parts
    for (const { topic, topicId } of partitions) this.#topicIds.set(topic, topicId)
    const facts = (await stores?.facts.about(context.name, ['read', 'failure'])) ?? []
    for (const read of facts.filter((fact) => fact.kind === 'read')) {
      if (!partitions.some(({ topicId, partition }) => topicId === read.topicId && partition === read.partition))
        continue
      this.#enter(read)
      const failure = facts.find((fact) => fact.kind === 'failure' && idOf(fact) === idOf(read))
      if (failure?.kind === 'failure') this.#showFailure(failure)
    }
  }

  async add(
    { topic, partition, offset }: KafkaOffset,
    source: string,
    range: ReadRange,
    isReminder: boolean
  ): Promise<void> {
    const { stores, context, settings } = this.#parts
    const place = { topic, topicId: this.#topicIds.get(topic)!, partition, offset }
    const read: EndedRead = { kind: 'read', ...place, source, range, ...(isReminder && { isReminder }) }
    if (isReminder && (covers(this.#takenOn(read), read) || covers(this.#entries.get(idOf(read))?.read, read))) return
    if (stores === undefined) {
      this.#takeOn(read)
      const isTruncated = !isReminder && settings.onTruncate === 'apply' && String(range.starts) === String(offset)
      if (!isTruncated && range.starts.some((start) => start > 0)) this.#unrecorded.add(topic)
      return this.#report()
    }
    await stores.facts.put(context.name, [read])
    this.#enter(read)
  }

  /** Starts the work that is due. Call this between batches. */
  async check(): Promise<void> {
    const { stores, context } = this.#parts
    if (stores === undefined || this.#work !== undefined || this.#entries.size === 0) return
    const nowMs = context.clock.monotonicMs()
    const due = [...this.#entries.values()].filter(({ dueAtMs }) => dueAtMs <= nowMs)
    const ready: Entry[] = []
    for (const entry of due) {
      entry.dueAtMs = nowMs + CHECK_INTERVAL_MS
      entry.ends ??= (await context.history.bounds(entry.read.topic)).ends
      const positions = await stores.offsets.positionsOf(entry.read)
      if (entry.ends.some((end, partition) => end > (positions[partition] ?? 0))) continue
      // Some task has now seen the read's last record, if the topic still has it.
      this.#takeOn(entry.read)
      ready.push(entry)
    }
    for (const { read } of ready) await this.#parts.onWritten?.(read)
    if (ready.length > 0) this.#work = this.#applyAll(ready).finally(() => (this.#work = undefined))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#disconnect()
  }

  #enter(read: EndedRead): void {
    this.#entries.set(idOf(read), { read, dueAtMs: 0, failures: 0 })
    if (!read.isReminder) this.#takeOn(read)
  }

  #takenOn(read: EndedRead): EndedRead | undefined {
    return this.#parts.turns.reads.get(tableOf(read))
  }

  #takeOn(read: EndedRead): void {
    if (!covers(this.#takenOn(read), read)) this.#parts.turns.reads.set(tableOf(read), read)
  }

  async #applyAll(entries: readonly Entry[]): Promise<void> {
    const { context } = this.#parts
    for (const entry of entries) {
      let table = `the table of ${entry.read.topic}`
      try {
        await this.#apply(entry, (name) => (table = name))
        entry.failures = 0
        entry.dueAtMs = context.clock.monotonicMs() + RETRY_MS.max / 3
        await this.#clearFailure(entry.read)
      } catch (error) {
        // This also ends the transaction.
        await this.#disconnect()
        if (this.#isClosed || context.stopping.aborted) return
        entry.dueAtMs = context.clock.monotonicMs() + Math.min(RETRY_MS.first * 2 ** entry.failures, RETRY_MS.max)
        // A single failure may be a lock or a lost connection.
        if (entry.failures++ > 0) await this.#keepFailure(entry.read, reasonOf(table, error))
      }
      this.#report()
    }
    await this.#disconnect()
  }

  #showFailure(failure: FactOf<'failure'>): void {
    this.#failures.set(idOf(failure), failure)
    this.#parts.context.reportTable(labelOf(failure), { state: 'stopped', reason: failure.reason })
  }

  async #keepFailure({ topic, partition, source, isReminder }: EndedRead, reason: string): Promise<void> {
    const failure = { kind: 'failure', topic, partition, source, isReminder, reason } as const
    if (this.#failures.get(idOf(failure))?.reason === reason) return
    // The database may be the reason.
    await this.#connect()
      .then((database) => new Facts(database).put(this.#parts.context.name, [failure]))
      .catch(() => {})
    this.#showFailure(failure)
  }

  async #clearFailure(read: EndedRead): Promise<void> {
    const failure = this.#failures.get(idOf(read))
    if (failure === undefined) return
    await new Facts(await this.#connect()).remove(this.#parts.context.name, [failure])
    this.#failures.delete(idOf(read))
    this.#parts.context.reportTable(labelOf(read), null)
  }

  async #connect(): Promise<Database> {
    if (this.#database === undefined) {
      this.#database = await this.#parts.connect()
      // Behind a pooler, an open cursor keeps the session that has the temporary table.
      if (this.#database.engine === 'postgres')
        await this.#database.query('DECLARE gregor_session CURSOR WITH HOLD FOR SELECT')
    }
    if (this.#isClosed) throw new Error('The task has stopped.')
    return this.#database
  }

  async #apply(entry: Entry, onTable: (name: string) => void): Promise<void> {
    const { context, settings, turns, stores } = this.#parts
    const { name: connector } = context
    const step = (): void => context.report({ removalSteps: ++this.#steps })
    const history: TopicHistory = {
      bounds: (topic) => context.history.bounds(topic),
      async *read(topic, span) {
        for await (const batch of context.history.read(topic, span)) {
          step()
          yield batch
        }
      }
    }
    const { read } = entry
    const database = await this.#connect()
    const facts = new Facts(database)
    const pending = await facts.about(connector, ['read'])
    if (!pending.some((other) => JSON.stringify(other) === JSON.stringify(read))) return this.#drop(entry)
    if (read.isReminder && this.#takenOn(read) !== read)
      return facts.remove(connector, [read]).then(() => this.#drop(entry))
    const offsets = stores!.offsets.on(database)
    const fence = () => offsets.fence(read).finally(step)
    const ports = { positions: () => offsets.positionsOf(read), fence, onTable }
    entry.outcome = await applyToTables(
      { database, settings, read, turns, history, facts, connector, ...ports },
      entry.outcome
    )
    // Earlier reads that ended in other partitions no longer matter. They may belong to other tasks.
    await facts.remove(
      connector,
      pending.filter((other) => precedes(other, read))
    )
    if (entry.outcome.notes.length > 0) return
    await facts.remove(connector, [read])
    this.#drop(entry)
  }

  #drop(entry: Entry): void {
    if (this.#entries.get(idOf(entry.read)) === entry) this.#entries.delete(idOf(entry.read))
  }

  #report(): void {
    const unrecorded = Array.from(this.#unrecorded, (topic) =>
      noteOf(`the table of ${topic}`, `the user cannot create or use gregor_connect_offsets and ${factsTable.table}.`)
    )
    const notes = [
      ...new Set([...this.#entries.values()].flatMap(({ outcome }) => outcome?.notes ?? [])),
      ...unrecorded
    ]
    const more = notes.length > NOTES_SHOWN ? [`${notes.length - NOTES_SHOWN} more tables are affected.`] : []
    this.#parts.context.report({
      staleRows: [...notes.slice(0, NOTES_SHOWN), ...more].join(' ') || null,
      removalSteps: null
    })
  }

  async #disconnect(): Promise<void> {
    const database = this.#database
    this.#database = undefined
    await database?.close()
  }
}

/** The runtime reports the topic itself, whose records are still written. */
const labelOf = ({ source }: Pick<EndedRead, 'source'>): string => `${source} (removal of rows)`

const tableOf = ({ topicId, source }: EndedRead): string => `${topicId} ${source}`

/** A complete read also removes the rows that an earlier one lacks. */
const covers = (other: EndedRead | undefined, { range }: EndedRead): boolean =>
  other?.range.isComplete === true &&
  other.range.topicId === range.topicId &&
  range.starts.every((start, partition) => start <= (other.range.starts[partition] ?? 0))

const precedes = (other: EndedRead, { topic, topicId, source, range }: EndedRead): boolean =>
  other.topic === topic &&
  other.source === source &&
  (other.topicId !== topicId || other.offset < (range.starts[other.partition] ?? 0))

function reasonOf(table: string, error: unknown): string {
  const { message } = asError(error)
  const advice =
    error instanceof DataLossError
      ? ' Read the table again with `gregor connectors snapshot`.'
      : message.includes('foreign key')
        ? REFERRED
        : ''
  return `The source's last snapshot or truncate cannot be applied to ${table}: ${advice === '' ? message : message.replace(/\.?$/, '.')}${advice}`
}
