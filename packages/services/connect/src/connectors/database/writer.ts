import { createHash } from 'node:crypto'
import { RecordError } from '@gregor/data'
import {
  type AssignedPartition,
  type GroupOffset,
  type KafkaOffset,
  type ReadRange,
  type SinkBatch,
  type SinkContext,
  type SinkWriter,
  TableError
} from '../../kit/index.ts'
import type { Settings } from './config/settings.ts'
import type { Database } from './database.ts'
import { Facts } from './facts.ts'
import { Fills } from './fill/fills.ts'
import { Replacements } from './fill/replacements.ts'
import { FirstOffsets } from './first-offsets.ts'
import { StoredOffsets, wouldBeDoubled } from './offsets.ts'
import { withRemedy } from './remedies.ts'
import { EndedReads, type EndedReadsParts } from './removal/ended-reads.ts'
import { type Change, ChangeReader } from './rows/changes.ts'
import { StepOrder } from './step-order.ts'
import { noCounts, runStep } from './steps.ts'
import { Tables } from './tables.ts'
import { Turns } from './turns.ts'

/** A task checks this often whether the database is down or has been restored, also if it has nothing to write. */
const CHECK_INTERVAL_MS = 5000

/** Writes each batch and its offsets in one transaction. */
export class DatabaseWriter implements SinkWriter {
  readonly #context: SinkContext
  readonly #settings: Settings
  readonly #database: Database
  readonly #offsets: StoredOffsets | undefined
  readonly #facts: Facts | undefined
  readonly #firsts: FirstOffsets
  readonly #fills: Fills | undefined
  readonly #replacements: Replacements | undefined
  readonly #reader: ChangeReader
  readonly #tables: Tables
  readonly #order: StepOrder
  readonly #turns: Turns
  readonly #reads: EndedReads
  readonly #topicIds = new Map<string, string>()
  readonly #checkedTopics = new Set<string>()
  #counts = noCounts()
  #checkedAtMs = -Infinity
  #version: number
  #waiting = ''

  private constructor(parts: EndedReadsParts, database: Database, offsets: StoredOffsets | undefined) {
    const { context, settings, turns, stores } = parts
    this.#context = context
    this.#settings = settings
    this.#database = database
    this.#offsets = offsets
    this.#facts = stores?.facts
    this.#firsts = new FirstOffsets(context.state, settings.url)
    this.#fills = stores && new Fills({ context, settings, database, ...stores })
    this.#replacements = stores && new Replacements({ context, settings, database, ...stores })
    this.#reader = new ChangeReader(settings)
    this.#tables = new Tables({
      database,
      settings,
      facts: stores?.facts,
      fills: this.#fills,
      connector: context.name,
      topicIds: this.#topicIds
    })
    this.#order = new StepOrder(database)
    this.#turns = turns
    this.#version = turns.version
    this.#reads = new EndedReads({
      ...parts,
      onWritten: async (read) => {
        await this.#fills?.complete(read)
        await this.#replacements?.complete(read)
      }
    })
  }

  /** `connect` opens another connection, on which rows are removed. */
  static async open(
    context: SinkContext,
    settings: Settings,
    database: Database,
    connect: () => Promise<Database>
  ): Promise<DatabaseWriter> {
    const { id, name, task } = context
    // A previous instance of this task may be hung in the middle of a transaction, whose locks would block this task.
    const digest = createHash('sha256').update(`${id} ${task}`).digest('hex').slice(0, 32)
    await database.replaceSession(`gregor-sink-${digest}`)
    if (await database.isReadOnly()) throw new Error('The database is read-only.')
    const offsets = await StoredOffsets.open(database, id, name)
    if (offsets === undefined && settings.insertMode === 'insert') throw new Error(wouldBeDoubled('Rows'))
    const facts = offsets && (await Facts.open(database))
    context.report({ delivery: offsets === undefined ? 'at-least-once' : 'exactly-once' })
    const stores = offsets && facts && { offsets, facts }
    return new DatabaseWriter({ context, settings, turns: Turns.of(id), stores, connect }, database, offsets)
  }

  async assign(
    partitions: readonly AssignedPartition[],
    committed: readonly GroupOffset[]
  ): Promise<readonly KafkaOffset[]> {
    for (const { topic, topicId } of partitions) this.#topicIds.set(topic, topicId)
    this.#checkedTopics.clear()
    const stored = await this.#turns.together(async () => {
      await this.#replacements?.assign(partitions, committed)
      await this.#fills?.assign(partitions, committed)
      return (await this.#offsets?.claim(partitions, committed)) ?? []
    })
    await this.#reads.assign(partitions)
    return this.#offsets === undefined ? [] : this.#firsts.complete(partitions, committed, stored)
  }

  endRead(last: KafkaOffset, source: string, range: ReadRange): Promise<void> {
    return this.#reads.add(last, source, range, false)
  }

  recallRead(stale: KafkaOffset, source: string, range: ReadRange): Promise<void> {
    return this.#reads.add(stale, source, range, true)
  }

  async write(batch: SinkBatch): Promise<readonly KafkaOffset[]> {
    await this.#checkTarget()
    await this.#reads.check()
    if (batch.records.length > 0 || batch.ends.length > 0) {
      await this.#turns.together(() => this.#write(batch))
      await this.#firsts.note(batch.ends)
    }
    await this.#reportWaiting()
    return batch.ends
  }

  async close(): Promise<void> {
    await Promise.all([this.#database.close(), this.#reads.close()])
  }

  async #checkTarget(): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - this.#checkedAtMs < CHECK_INTERVAL_MS) return
    this.#checkedAtMs = nowMs
    try {
      await (this.#offsets?.check() ?? this.#database.query('SELECT 1'))
      await this.#fills?.check()
      await this.#replacements?.check()
    } catch (error) {
      if (!(error instanceof TableError)) throw error
      // The sink's own table concerns all topics. If it is missing, the next task creates it.
      if (!error.isBrief) throw new Error(error.message, { cause: error })
    }
  }

  async #write({ records, ends }: SinkBatch): Promise<void> {
    const database = this.#database
    const counts = { ...this.#counts }
    const changes: Change[] = []
    for (const record of records) {
      const change = this.#reader.read(record)
      if (change === 'skipped') counts.skippedDeletes++
      else if (Array.isArray(change)) changes.push(...change)
      else if (change !== 'redundant') changes.push(change)
    }
    if (this.#offsets === undefined && changes.some(({ shape }) => shape.isKeyless))
      throw new TableError(`${wouldBeDoubled('The rows of a table without a key')} Then restart the connector.`)
    if (this.#settings.keyMode === 'kafka' && this.#settings.insertMode !== 'insert') await this.#checkTopics(records)
    if (records.length > 0) await this.#fills?.prepare(ends)
    await this.#refresh()
    const steps = await this.#tables.plan(changes)
    await database.query('BEGIN')
    try {
      if ((await this.#replacements?.areKnown(steps)) === false) {
        await database.query('ROLLBACK')
        await this.#replacements!.review(steps)
        await database.query('BEGIN')
      }
      await this.#offsets?.advance(ends)
      await this.#order.run(steps, (step) => runStep(database, step, this.#settings, counts))
      await this.#replacements?.beforeCommit(steps)
      await database.commit()
    } catch (error) {
      this.#tables.forget()
      this.#replacements?.forget()
      // After any other error, the task closes the connection, which ends the transaction.
      if (error instanceof RecordError || error instanceof TableError) await database.query('ROLLBACK')
      if (!(error instanceof RecordError)) throw error
      throw await withRemedy(error, { database, facts: this.#facts, connector: this.#context.name, changes, steps })
    }
    this.#offsets?.confirm(ends)
    this.#counts = counts
    this.#context.report(Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)))
  }

  /** Offsets serve as keys only as long as they do not repeat. */
  async #checkTopics(records: SinkBatch['records']): Promise<void> {
    for (const { origin } of records) {
      if (this.#checkedTopics.has(origin.topic)) continue
      await this.#offsets?.refuseRecreated(origin.topic, this.#topicIds.get(origin.topic)!)
      this.#checkedTopics.add(origin.topic)
    }
  }

  async #refresh(): Promise<void> {
    if (this.#version === this.#turns.version) return
    this.#version = this.#turns.version
    this.#tables.forget()
    await this.#tables.checkWaiting()
  }

  async #reportWaiting(): Promise<void> {
    if (this.#waiting !== '' && this.#version !== this.#turns.version) await this.#turns.together(() => this.#refresh())
    const waiting = this.#tables.waiting.join()
    if (waiting !== this.#waiting) this.#context.report({ tablesAwaitingSnapshot: waiting || null })
    this.#waiting = waiting
  }
}
