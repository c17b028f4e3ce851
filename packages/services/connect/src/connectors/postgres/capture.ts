import { DataLossError, type SourceBatch, type SourceOffset, type TaskContext } from '../../kit/index.ts'
import { Catalog } from './catalog.ts'
import { ChangeReader } from './changes.ts'
import { openSession, type Session } from './io/session.ts'
import { keyConflicts } from './key-conflicts.ts'
import { Monitor } from './monitor.ts'
import { type Position, positionOf } from './position.ts'
import { abridged, planTables, publish, type PublishedTable, type TablePlan } from './publication.ts'
import { syncTables } from './reads/arrivals.ts'
import { requestsOf } from './reads/entries.ts'
import { Inbox } from './reads/inbox.ts'
import { batchOf, Output } from './reads/output.ts'
import { TableReader } from './reads/reader.ts'
import { Schedule } from './reads/schedule.ts'
import { SharedSnapshot } from './reads/shared-snapshot.ts'
import { fullName } from './settings.ts'
import { lossOf, readSlot } from './slot.ts'
import { commit, startPosition } from './start.ts'

/** While the captured tables have no changes, the position is committed this often so that the slot can advance. */
const QUIET_COMMIT_INTERVAL_MS = 2000
const TABLE_CHECK_INTERVAL_MS = 10_000
const NAME_LENGTH_MAX = 63

interface Parts {
  readonly database: Session
  readonly monitor: Monitor
  readonly schedule: Schedule
}

/** Runs the task: it prepares the publication and the slot, streams changes, and reads tables beside the stream. */
export class Capture {
  readonly #context: TaskContext
  /** The application name by which the next instance of this task recognizes these connections. */
  readonly #name: string
  readonly #sessions: Session[] = []
  /** The tables that can be read now. */
  #tables = new Map<number, PublishedTable>()

  constructor(context: TaskContext) {
    this.#context = context
    this.#name = `gregor ${context.id} ${context.name}`.replaceAll(/[^ -~]/g, '?').slice(0, NAME_LENGTH_MAX)
  }

  /** Returns only if there is nothing more to read. */
  async *run(offsets: readonly SourceOffset[]): AsyncGenerator<SourceBatch> {
    const context = this.#context
    const saved = positionOf(context.config, offsets)
    const ended = new AbortController()
    try {
      const database = await this.#open()
      const monitor = new Monitor(context, await this.#open())
      if (context.config.string('snapshot.mode') === 'initial_only') {
        const position = saved ?? { lsn: 0, snapshot: { tables: undefined } }
        return yield* this.#readOnce(
          { database, monitor, schedule: new Schedule(context, offsets, position) },
          position
        )
      }
      void monitor.watchSlot(ended.signal)
      const isRequested = requestsOf(context.config, offsets).some(({ oids }) => oids.length === 0)
      const [plan, openReplication] = [await this.#plan(database), () => this.#open(true)]
      const start = { context, database, openReplication, name: this.#name, plan, isRequested }
      const position = yield* startPosition(start, saved)
      yield* this.#stream({ database, monitor, schedule: new Schedule(context, offsets, position) }, position)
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

  /** Brings the schedule and the publication in line with the tables that match the filters. */
  async *#checkTables({ database, schedule }: Parts, position: Position): AsyncGenerator<SourceBatch> {
    const { config, report } = this.#context
    const plan = await this.#plan(database)
    await syncTables(schedule, plan.tables, { config, database, plan })
    // Commit first. Once a table is in the publication, only the offsets record that it has not been read.
    if (schedule.hasUnsaved) yield* commit(this.#context, { records: [], offsets: schedule.takeOffsets(position) })
    const isStart = this.#tables.size === 0
    await publish(database, config, isStart ? plan : { ...plan, removals: [] })
    this.#tables = new Map(plan.tables.map((table) => [table.oid, table]))
    const renamed = (isStart ? [] : plan.removals).map(
      (table) => `${fullName(table)} was renamed and no longer matches the table filter`
    )
    report({ skippedTables: abridged([...renamed, ...plan.skipped]) || null })
  }

  async #openReader({ database, monitor, schedule }: Parts, wake: () => void, sharedSnapshot?: SharedSnapshot) {
    const tableOf = (oid: number) => this.#tables.get(oid)
    const ports = { database: await this.#open(), control: database, monitor, tableOf, wake, sharedSnapshot }
    return new TableReader(this.#context, schedule, ports)
  }

  async *#stream(parts: Parts, start: Position): AsyncGenerator<SourceBatch> {
    const { database, monitor, schedule } = parts
    const { config, clock } = this.#context
    yield* this.#checkTables(parts, start)
    const stream = await (await this.#open(true)).replicate(start.lsn)
    // The slot may have been recreated since it was checked. That cannot happen now that this connection is using it.
    const loss = lossOf(config, await readSlot(database, config), start)
    if (loss) throw new DataLossError(loss)
    const inbox = new Inbox()
    const reader = await this.#openReader(parts, inbox.wake)
    const changes = new ChangeReader(
      this.#context,
      { catalog: new Catalog(database), monitor, schedule, reader },
      start
    )
    yield { records: [], offsets: [], onCommitted: () => stream.confirm(start.lsn) }
    let [yieldedLsn, yieldedMs, checkedMs] = [start.lsn, -Infinity, clock.monotonicMs()]
    for (;;) {
      schedule.report()
      const messages = await inbox.take(stream, !reader.hasWork)
      const output = new Output()
      await changes.read(messages, output)
      const { position } = changes
      await reader.step(position.lsn, output)
      const nowMs = clock.monotonicMs()
      // A server that is shutting down waits until the client has confirmed all of its WAL.
      const isUrgent = messages.some((message) => message.tag === 'keepalive' && message.wantsReply)
      const isDue = position.lsn > yieldedLsn && (isUrgent || nowMs - yieldedMs >= QUIET_COMMIT_INTERVAL_MS)
      if (output.records.length > 0 || schedule.hasUnsaved || isDue) {
        // An LSN is confirmed only after its offset is committed, so a slot ahead of the offset means lost changes.
        yield { ...batchOf(config, output, schedule, position), onCommitted: () => stream.confirm(position.lsn) }
        yieldedLsn = position.lsn
        yieldedMs = nowMs
      }
      if (nowMs - checkedMs < TABLE_CHECK_INTERVAL_MS) continue
      checkedMs = nowMs
      yield* this.#checkTables(parts, position)
    }
  }

  /** Reads the tables without a slot. */
  async *#readOnce(parts: Parts, position: Position): AsyncGenerator<SourceBatch> {
    const { database, schedule } = parts
    const { config, clock, pause, stopping } = this.#context
    const [inbox, snapshot] = [new Inbox(), new SharedSnapshot(await this.#open())]
    const reader = await this.#openReader(parts, inbox.wake, snapshot)
    const ticks = { take: () => pause(QUIET_COMMIT_INTERVAL_MS / 2).then(() => []) }
    let checkedMs = -Infinity
    do {
      if (clock.monotonicMs() - checkedMs >= TABLE_CHECK_INTERVAL_MS) {
        checkedMs = clock.monotonicMs()
        const plan = await this.#plan(database)
        await syncTables(schedule, plan.tables, { config, database, plan })
        this.#tables = new Map(plan.tables.map((table) => [table.oid, table]))
      }
      await inbox.take(ticks, !reader.hasWork)
      const output = new Output()
      await reader.step(position.lsn, output)
      if (output.records.length > 0 || schedule.hasUnsaved) yield batchOf(config, output, schedule, position)
      schedule.report()
    } while (schedule.unfinished.size > 0 && !stopping.aborted)
  }
}
