import type { SourceBatch, SourceOffset, TaskContext } from '../../kit/index.ts'
import { Catalog } from './catalog.ts'
import { ChangeReader } from './changes.ts'
import { lossError, lossText, slotLossOf } from './continuity.ts'
import type { Follower } from './follow/follower.ts'
import { fingerprintsOf } from './follow/memory.ts'
import { startFollowing } from './follow/start-following.ts'
import { Topics } from './follow/topics.ts'
import { Heartbeats } from './heartbeats.ts'
import { openSession, type Session } from './io/session.ts'
import { LargeValues } from './large-values/large-values.ts'
import { Monitor } from './monitor.ts'
import { planTables, type PublishedTable, type TablePlan } from './plan.ts'
import { type Position, positionOf } from './position.ts'
import { hasStaleCaches, type Server } from './publication.ts'
import { syncTables } from './reads/arrivals.ts'
import { entriesOf, requestsOf } from './reads/entries.ts'
import { goneTablesOf } from './reads/gone-tables.ts'
import { Inbox } from './reads/inbox.ts'
import { batchOf, Output } from './reads/output.ts'
import { type ReaderPorts, TableReader } from './reads/reader.ts'
import { restoreEntries } from './reads/restore.ts'
import { Schedule } from './reads/schedule.ts'
import { SharedSnapshot } from './reads/shared-snapshot.ts'
import { RenewableStream } from './renewable-stream.ts'
import { readSlot } from './slot.ts'
import { startPosition } from './start.ts'

/** While the captured tables have no changes, the position is committed this often so that the slot can advance. */
const QUIET_COMMIT_INTERVAL_MS = 2000
const TABLE_CHECK_INTERVAL_MS = 10_000
const NAME_LENGTH_MAX = 63

interface Parts {
  readonly database: Session
  readonly monitor: Monitor
  readonly schedule: Schedule
  readonly topics: Topics
}

/** Runs the task: it prepares the publication and the slot, streams changes, and reads tables beside the stream. */
export class Capture {
  readonly #context: TaskContext
  /** The application name by which the next instance of this task recognizes these connections. */
  readonly #name: string
  readonly #sessions: Session[] = []

  constructor(context: TaskContext) {
    this.#context = context
    this.#name = `gregor ${context.id} ${context.name}`.replaceAll(/[^ -~]/g, '?').slice(0, NAME_LENGTH_MAX)
  }

  /** Returns only if there is nothing more to read. */
  async *run(offsets: readonly SourceOffset[]): AsyncGenerator<SourceBatch> {
    const context = this.#context
    const saved = positionOf(context.config, offsets)
    const stored = entriesOf(context.config, offsets)
    const known = [...fingerprintsOf(stored).values()]
    const isUnrecorded = saved !== undefined && saved.newestTable === undefined && known.length === 0
    const topics = new Topics(
      context.config.string('topic.prefix'),
      [...goneTablesOf(context.config, offsets), ...known],
      isUnrecorded
    )
    const ended = new AbortController()
    try {
      const database = await this.#open()
      const monitor = new Monitor(context, await this.#open())
      if (context.config.string('snapshot.mode') === 'initial_only') {
        const position = saved ?? { lsn: 0, snapshot: { tables: undefined } }
        return yield* this.#readOnce(
          { database, monitor, topics, schedule: new Schedule(context, offsets, position) },
          position
        )
      }
      void monitor.watchSlot(ended.signal)
      const isRequested = requestsOf(context.config, offsets).some(({ oids }) => oids.length === 0)
      const [plan, openReplication] = [await this.#plan(database, topics), () => this.#open(true)]
      const fingerprints = fingerprintsOf(saved ? restoreEntries(stored, saved) : [])
      const start = { context, database, openReplication, name: this.#name, plan, fingerprints, isRequested }
      const position = yield* startPosition(start, saved)
      const parts = { database, monitor, topics, schedule: new Schedule(context, offsets, position) }
      const following = { ...parts, plan, watching: await this.#open(), until: ended.signal }
      yield* this.#stream(parts, yield* startFollowing(context, following, position), position, plan.server)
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

  async #plan(database: Session, topics: Topics): Promise<TablePlan> {
    const plan = await planTables(database, this.#context.config, topics)
    if (plan.problems[0]) throw new Error(plan.problems[0].message)
    return plan
  }

  async #openReader(
    { database, monitor, schedule }: Parts,
    tableOf: (oid: number) => PublishedTable | undefined,
    wake: () => void,
    more: Pick<ReaderPorts, 'sharedSnapshot' | 'renewStream'>
  ) {
    const ports = { database: await this.#open(), control: database, monitor, tableOf, wake, ...more }
    return new TableReader(this.#context, schedule, ports)
  }

  async *#stream(parts: Parts, follower: Follower, start: Position, server: Server): AsyncGenerator<SourceBatch> {
    const { database, monitor, schedule, topics } = parts
    const { config, clock, pause } = this.#context
    const stream = await RenewableStream.open(() => this.#open(true), pause, start.lsn)
    // The slot may have been recreated since it was checked. That cannot happen now that this connection is using it.
    let slot = await readSlot(database, config)
    const cause = slotLossOf(slot, start)
    if (cause) throw lossError(this.#context, lossText(config, start, cause))
    const heartbeats = new Heartbeats(this.#context, () => this.#open())
    const inbox = new Inbox()
    const completed = new LargeValues(this.#context, stream, () => this.#open())
    const renewStream = hasStaleCaches(server) ? () => stream.renew() : undefined
    const reader = await this.#openReader(parts, (oid) => follower.tables.get(oid), inbox.wake, { renewStream })
    const changes = new ChangeReader(
      this.#context,
      { catalog: new Catalog(database), monitor, schedule, reader, topics, follower },
      start
    )
    let confirmedLsn = start.lsn
    const confirm = ({ history }: Position, lsn: number) => {
      confirmedLsn = Math.max(confirmedLsn, lsn)
      stream.confirm(confirmedLsn)
      monitor.noteReadUntil(history!.readUntilMs)
    }
    yield { records: [], offsets: [], onCommitted: () => confirm(start, start.lsn) }
    let [yieldedLsn, dueMs] = [start.lsn, -Infinity]
    for (;;) {
      schedule.refillTopics()
      schedule.report()
      const messages = await inbox.take(completed, !reader.hasWork)
      const output = new Output()
      await changes.read(await follower.follow(messages, changes.lsn), output)
      await reader.step(changes.lsn, output)
      const nowMs = clock.monotonicMs()
      // A server that is shutting down waits until the client has confirmed all of its WAL.
      const isUrgent = messages.some((message) => message.tag === 'keepalive' && message.wantsReply)
      const isDue = changes.lsn > yieldedLsn && (isUrgent || nowMs >= dueMs)
      if (isDue && !isUrgent) {
        const before = slot!
        slot = (await readSlot(database, config)) ?? before
        changes.noteSlot(before, slot)
      }
      if (output.records.length > 0 || schedule.hasUnsaved || isDue) {
        const position = changes.takePosition(isDue)
        // The history remembers few quiet positions, so the many batches of a table's read must not each use one.
        const lsn = isDue ? position.lsn : position.history!.quietLsn
        // An LSN is confirmed only after its offset is committed, so a slot ahead of the offset means lost changes.
        yield { ...batchOf(config, output, schedule, position), onCommitted: () => confirm(position, lsn) }
        yieldedLsn = Math.max(yieldedLsn, lsn)
        if (isDue) dueMs = nowMs + QUIET_COMMIT_INTERVAL_MS
      }
      const heartbeat = heartbeats.take()
      if (heartbeat) yield { records: [heartbeat], offsets: [] }
    }
  }

  /** Reads the tables without a slot. */
  async *#readOnce(parts: Parts, position: Position): AsyncGenerator<SourceBatch> {
    const { database, schedule, topics } = parts
    const { config, clock, pause, stopping } = this.#context
    const [inbox, snapshot] = [new Inbox(), new SharedSnapshot(await this.#open())]
    let tables = new Map<number, PublishedTable>()
    const reader = await this.#openReader(parts, (oid) => tables.get(oid), inbox.wake, { sharedSnapshot: snapshot })
    const ticks = { take: () => pause(QUIET_COMMIT_INTERVAL_MS / 2).then(() => []) }
    let checkedMs = -Infinity
    do {
      if (clock.monotonicMs() - checkedMs >= TABLE_CHECK_INTERVAL_MS) {
        checkedMs = clock.monotonicMs()
        const plan = await this.#plan(database, topics)
        await syncTables(schedule, plan.tables, { config, database, plan })
        tables = new Map(plan.tables.map((table) => [table.oid, table]))
      }
      schedule.refillTopics()
      await inbox.take(ticks, !reader.hasWork)
      const output = new Output()
      await reader.step(position.lsn, output)
      if (output.records.length > 0 || schedule.hasUnsaved) yield batchOf(config, output, schedule, position)
      schedule.report()
    } while (schedule.unfinished.size > 0 && !stopping.aborted)
  }
}
