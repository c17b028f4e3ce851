import { createHash } from 'node:crypto'
import { RecordError } from '@gregor/data'
import type {
  AssignedPartition,
  GroupOffset,
  KafkaOffset,
  SinkBatch,
  SinkContext,
  SinkWriter
} from '../../kit/index.ts'
import type { Settings } from './config/settings.ts'
import type { Database } from './database.ts'
import { StoredOffsets } from './offsets.ts'
import { type Change, ChangeReader } from './rows/changes.ts'
import type { Step } from './rows/merge.ts'
import { Tables } from './tables.ts'

/** An idle task checks its connection this often, so that its status shows when the database is down. */
const PING_INTERVAL_MS = 5000

/** Counts the records that were skipped or only partly applied since the task started. */
interface Counts {
  skippedDeletes: number
  unmatchedUpdates: number
  incompleteRows: number
}

/** Writes each batch and its offsets in one transaction. */
export class DatabaseWriter implements SinkWriter {
  readonly #context: SinkContext
  readonly #database: Database
  readonly #offsets: StoredOffsets | undefined
  readonly #reader: ChangeReader
  readonly #tables: Tables
  readonly #isUpsert: boolean
  #counts: Counts = { skippedDeletes: 0, unmatchedUpdates: 0, incompleteRows: 0 }
  #usedAt = 0

  private constructor(
    context: SinkContext,
    settings: Settings,
    database: Database,
    offsets: StoredOffsets | undefined
  ) {
    this.#context = context
    this.#database = database
    this.#offsets = offsets
    this.#reader = new ChangeReader(settings)
    this.#tables = new Tables(database, settings)
    this.#isUpsert = settings.insertMode === 'upsert'
  }

  static async open(context: SinkContext, settings: Settings, database: Database): Promise<DatabaseWriter> {
    const { id, name, task } = context
    // A previous instance of this task may be hung in the middle of a transaction, whose locks would block this task.
    const digest = createHash('sha256').update(`${id} ${task}`).digest('hex').slice(0, 32)
    await database.replaceSession(`gregor-sink-${digest}`)
    if (await database.isReadOnly()) throw new Error('The database is read-only.')
    const offsets = await StoredOffsets.open(database, id, name)
    context.report({ delivery: offsets === undefined ? 'at-least-once' : 'exactly-once' })
    return new DatabaseWriter(context, settings, database, offsets)
  }

  async assign(
    partitions: readonly AssignedPartition[],
    committed: readonly GroupOffset[]
  ): Promise<readonly KafkaOffset[]> {
    return (await this.#offsets?.claim(partitions, committed)) ?? []
  }

  async write({ records, ends }: SinkBatch): Promise<readonly KafkaOffset[]> {
    const database = this.#database
    const now = this.#context.clock.monotonicMs()
    if (records.length === 0 && ends.length === 0) {
      if (now - this.#usedAt < PING_INTERVAL_MS) return ends
      this.#usedAt = now
      await database.query('SELECT 1')
      return ends
    }
    const counts = { ...this.#counts }
    const changes: Change[] = []
    for (const record of records) {
      const change = this.#reader.read(record)
      if (change === 'skipped') counts.skippedDeletes++
      else if (change !== 'redundant') changes.push(change)
    }
    const steps = await this.#tables.plan(changes)
    await database.query('BEGIN')
    try {
      await this.#offsets?.advance(ends)
      for (const step of steps) await this.#run(step, counts)
      await database.commit()
    } catch (error) {
      this.#tables.forget()
      // After any other error, the task closes the connection, which ends the transaction.
      if (error instanceof RecordError) await database.query('ROLLBACK')
      throw error
    }
    this.#usedAt = now
    this.#counts = counts
    this.#context.report(Object.fromEntries(Object.entries(counts).filter(([, count]) => count > 0)))
    return ends
  }

  close(): Promise<void> {
    return this.#database.close()
  }

  async #run(step: Step, counts: Counts): Promise<void> {
    const database = this.#database
    if (step.action === 'truncate') await database.deleteAll(step.table)
    else if (step.action === 'update') counts.unmatchedUpdates += (await database.update(step.set)).length
    else if (step.action === 'patch') {
      // An upsert that omits a NOT NULL column would fail, even if the row exists.
      const rows = this.#isUpsert ? await database.update(step.set) : step.set.rows
      if (rows.length > 0) await database[this.#isUpsert ? 'upsert' : 'insert']({ ...step.set, rows })
      counts.incompleteRows += rows.length
    } else await database[step.action](step.set)
  }
}
