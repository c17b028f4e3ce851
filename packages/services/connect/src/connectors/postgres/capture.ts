import { DataLossError, type SourceBatch, type TaskContext } from '../../kit/index.ts'
import { Catalog } from './catalog.ts'
import { ChangeReader } from './changes.ts'
import { openSession, type Session } from './io/session.ts'
import { keyConflicts } from './key-conflicts.ts'
import { Monitor } from './monitor.ts'
import { offsetsOf, type Position } from './position.ts'
import { abridged, planTables, publish, type TablePlan } from './publication.ts'
import { fullName, publicationNameOf, slotNameOf } from './settings.ts'
import { createSlot, dropSlot, freeSlot, lossOf, readSlot, type Slot } from './slot.ts'
import { readSnapshot } from './snapshot.ts'

/** While the captured tables have no changes, the position is committed this often so that the slot can advance. */
const QUIET_COMMIT_INTERVAL_MS = 2000
const TABLE_CHECK_INTERVAL_MS = 10_000
const TRANSACTION_CHECK_INTERVAL_MS = 100
const NAME_LENGTH_MAX = 63
const beginSnapshot = 'BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY'

/** One pass of the task: it prepares the publication and the slot, reads the pending tables, and streams changes. */
export class Capture {
  readonly #context: TaskContext
  readonly #mode: string
  /** The application name by which the next instance of this task recognizes these connections. */
  readonly #name: string
  readonly #sessions: Session[] = []

  constructor(context: TaskContext) {
    this.#context = context
    this.#mode = context.config.string('snapshot.mode')
    this.#name = `gregor ${context.id} ${context.name}`.replaceAll(/[^ -~]/g, '?').slice(0, NAME_LENGTH_MAX)
  }

  /**
   * Returns the current position when it finds new tables to publish, so that the caller can start another pass.
   * Returns undefined if there is nothing more to read.
   */
  async *run(saved: Position | undefined): AsyncGenerator<SourceBatch, Position | undefined> {
    const ended = new AbortController()
    try {
      const database = await this.#open()
      const monitor = new Monitor(this.#context, await this.#open())
      const isStreaming = this.#mode !== 'initial_only'
      if (isStreaming) void monitor.watchSlot(ended.signal)
      const plan = await this.#plan(database)
      const position = isStreaming
        ? yield* this.#prepare(database, plan, saved)
        : (saved ?? { lsn: 0, snapshot: { tables: undefined } })
      if (position.snapshot) {
        // If an exported snapshot was imported, the transaction has already begun, and PostgreSQL only warns.
        await database.rows(beginSnapshot)
        const { tables } = await planTables(database, this.#context.config)
        yield* readSnapshot(this.#context, { database, monitor, tables, position })
        await database.rows('COMMIT')
      }
      return isStreaming ? yield* this.#stream(database, monitor, position, plan) : undefined
    } finally {
      ended.abort()
      for (const session of this.#sessions) session.close()
    }
  }

  async #open(isReplication = false): Promise<Session> {
    const session = await openSession(this.#context, { isReplication, name: this.#name })
    this.#sessions.push(session)
    return session
  }

  async #plan(database: Session): Promise<TablePlan> {
    const plan = await planTables(database, this.#context.config)
    if (plan.problems[0]) throw new Error(plan.problems[0].message)
    this.#context.report({ keyConflicts: keyConflicts(this.#context.config, plan.tables).join(' ') || null })
    return plan
  }

  async *#prepare(
    database: Session,
    plan: TablePlan,
    saved: Position | undefined
  ): AsyncGenerator<SourceBatch, Position> {
    const { config } = this.#context
    const slot = await freeSlot(database, this.#context, this.#name)
    if (!saved) return yield* this.#begin(database, plan, slot)
    const lostPublication = `The publication ${publicationNameOf(config)} no longer exists, so the slot cannot be read. To continue with a new snapshot, stop the connector, reset its offsets and resume it.`
    const loss = lossOf(config, slot, saved) ?? (plan.publication ? undefined : lostPublication)
    if (loss && this.#mode !== 'when_needed') throw new DataLossError(loss)
    if (loss) return yield* this.#begin(database, plan, slot)
    if (plan.additions.length === 0 || !this.#hasSnapshots || (saved.snapshot && !saved.snapshot.tables)) {
      await publish(database, config, plan)
      // The previous task may have ended before its temporary slot was ready. A resumed snapshot must work without a
      // spare slot, so this code waits for the open transactions directly.
      if (saved.snapshot?.tables) await this.#awaitOpenTransactions(new Catalog(database))
      return saved
    }
    const tables = new Set([...(saved.snapshot?.tables ?? []), ...plan.additions.map(({ oid }) => oid)])
    const position = { ...saved, snapshot: { ...saved.snapshot, tables: [...tables] } }
    // Commit first. Once the tables are in the publication, only this offset records that they still need a snapshot.
    yield* this.#commit(position)
    await publish(database, config, plan)
    // Transactions that are still open may have written to these tables before they were published. Creating a
    // temporary slot waits for those transactions, so that the snapshot includes their writes.
    await this.#importSnapshot(database, true)
    return position
  }

  async #awaitOpenTransactions(catalog: Catalog): Promise<void> {
    const { pause, stopping } = this.#context
    const earlier = new Set(await catalog.openTransactions())
    while ((await catalog.openTransactions()).some((id) => earlier.has(id))) {
      await pause(TRANSACTION_CHECK_INTERVAL_MS, stopping)
      stopping.throwIfAborted()
    }
  }

  get #hasSnapshots(): boolean {
    return this.#mode !== 'no_data' && this.#mode !== 'never'
  }

  async *#begin(database: Session, plan: TablePlan, slot: Slot | undefined): AsyncGenerator<SourceBatch, Position> {
    if (slot?.isLost) await dropSlot(database, this.#context.config)
    await publish(database, this.#context.config, plan)
    const hasSlot = slot?.isLost === false
    // A slot cannot decode changes that were made before the publication was created.
    const isContinued = hasSlot && plan.publication && !this.#hasSnapshots
    const lsn = isContinued ? slot.confirmedLsn! : await this.#importSnapshot(database, hasSlot)
    if (!this.#hasSnapshots) await database.rows('COMMIT')
    const position = { lsn, snapshot: this.#hasSnapshots ? { tables: undefined } : undefined }
    yield* this.#commit(position)
    return position
  }

  /** Creates a slot, and begins a transaction that sees exactly the commits before the returned LSN. */
  async #importSnapshot(database: Session, isTemporary: boolean): Promise<number> {
    const replication = await this.#open(true)
    const [[pid]] = (await replication.rows('SELECT pg_backend_pid()')) as [[string]]
    const name = isTemporary ? `gregor_snapshot_${pid}` : slotNameOf(this.#context.config)
    const { lsn, snapshotName } = await createSlot(replication, name, isTemporary)
    await database.rows(`${beginSnapshot}; SET TRANSACTION SNAPSHOT '${snapshotName}'`)
    replication.close()
    return lsn
  }

  async *#commit(position: Position): AsyncGenerator<SourceBatch> {
    const { config, pause, stopping } = this.#context
    const committed = new AbortController()
    yield { records: [], offsets: offsetsOf(config, position), onCommitted: () => committed.abort() }
    while (!committed.signal.aborted) {
      stopping.throwIfAborted()
      await pause(QUIET_COMMIT_INTERVAL_MS, committed.signal)
    }
  }

  async *#stream(
    database: Session,
    monitor: Monitor,
    start: Position,
    plan: TablePlan
  ): AsyncGenerator<SourceBatch, Position> {
    const { config, clock, report } = this.#context
    const stream = await (await this.#open(true)).replicate(start.lsn)
    // The slot may have been recreated during the snapshot. That cannot happen now that this connection is using it.
    const loss = lossOf(config, await readSlot(database, config), start)
    if (loss) throw new DataLossError(loss)
    report({ phase: 'streaming', snapshotTablesLeft: null, skippedTables: abridged(plan.skipped) || null })
    const reader = new ChangeReader(this.#context, new Catalog(database), monitor, start)
    yield { records: [], offsets: [], onCommitted: () => stream.confirm(start.lsn) }
    let [yieldedLsn, yieldedMs, checkedMs] = [start.lsn, -Infinity, clock.monotonicMs()]
    for (;;) {
      const messages = await stream.take()
      const records = await reader.read(messages)
      const { position } = reader
      const nowMs = clock.monotonicMs()
      // A server that is shutting down waits until the client has confirmed all of its WAL.
      const isUrgent = messages.some((message) => message.tag === 'keepalive' && message.wantsReply)
      const isDue = position.lsn > yieldedLsn && (isUrgent || nowMs - yieldedMs >= QUIET_COMMIT_INTERVAL_MS)
      if (records.length > 0 || isDue) {
        // An LSN is confirmed only after its offset is committed, so a slot ahead of the offset means lost changes.
        yield { records, offsets: offsetsOf(config, position), onCommitted: () => stream.confirm(position.lsn) }
        yieldedLsn = position.lsn
        yieldedMs = nowMs
      }
      if (nowMs - checkedMs < TABLE_CHECK_INTERVAL_MS) continue
      checkedMs = nowMs
      const { additions, removals, skipped } = await this.#plan(database)
      if (additions.length > 0) return position
      const renamed = removals.map((table) => `${fullName(table)} was renamed and no longer matches the table filter`)
      report({ skippedTables: abridged([...renamed, ...skipped]) || null })
    }
  }
}
