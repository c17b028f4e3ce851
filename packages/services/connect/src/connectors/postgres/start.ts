import type { SourceBatch, TaskContext } from '../../kit/index.ts'
import { isOutbox } from '../../transforms/effects.ts'
import { historyLossOf, identifyServer, lossError, lossText, resumed, slotLossOf } from './continuity.ts'
import type { Fingerprint } from './follow/fingerprint.ts'
import { publicationLoss } from './follow/memory.ts'
import { divergenceOf, type Server } from './history.ts'
import type { Session } from './io/session.ts'
import { offsetsOf, type Position, takesSnapshots } from './position.ts'
import type { TablePlan } from './plan.ts'
import { publish } from './publication.ts'
import { createSlot, dropSlot, enableFailover, failoverProblems, freeSlot, type Slot } from './slot.ts'

const COMMIT_WAIT_MS = 2000

export interface Start {
  readonly context: TaskContext
  readonly database: Session
  readonly openReplication: () => Promise<Session>
  /** The application name by which the next instance of this task recognizes its connections. */
  readonly name: string
  readonly plan: TablePlan
  readonly fingerprints: ReadonlyMap<number, Fingerprint>
  /** The user has asked for a snapshot of all tables, which makes up for any loss. */
  readonly isRequested: boolean
}

interface Found {
  readonly slot: Slot | undefined
  readonly server: Server
  readonly replication: Session
}

/** Checks or creates the slot, and returns the position at which the stream begins. */
export async function* startPosition(start: Start, saved: Position | undefined): AsyncGenerator<SourceBatch, Position> {
  const { context, database } = start
  const { config, clock } = context
  const refusal = (await failoverProblems(database, config)).find(({ isWarning }) => !isWarning)
  if (refusal) throw new Error(refusal.message)
  const slot = await freeSlot(database, context, start.name)
  const replication = await start.openReplication()
  try {
    const found = { slot, replication, server: await identifyServer(replication) }
    // A snapshot cannot make up for the events that an existing slot still has.
    if (!saved)
      return yield* begin(
        start,
        found,
        start.plan.tables.some(({ topic }) => isOutbox(config, topic))
      )
    const loss = saved.loss ?? (await lossOf(start, saved, found))
    if (loss === undefined) {
      await keepSlot(start, found)
      return resumed(saved, slot!, found.server, clock.wallMs())
    }
    const isRepaired = config.string('snapshot.mode') === 'when_needed' || start.isRequested
    // The evidence can vanish, as when the WAL grows or the slot is replaced. But a standby may only be catching up.
    if (saved.loss === undefined && (isRepaired || found.server.timeline !== 0)) {
      // A reader that does not know the mark also finds a loss, because every slot is past LSN 0.
      const offsets = offsetsOf(config, { lsn: 0, newestTable: saved.newestTable, loss })
      yield* commit(context, { records: [], offsets })
    }
    if (!isRepaired) throw lossError(context, loss)
    return yield* begin(start, found, false)
  } finally {
    replication.close()
  }
}

async function lossOf(start: Start, saved: Position, { slot, server }: Found): Promise<string | undefined> {
  const { config } = start.context
  const ofPublication = publicationLoss(config, start.plan.publication, start.fingerprints)
  // Without its publication, the slot cannot be asked for a transaction.
  const cause =
    (saved.history && slot && divergenceOf(saved.history, saved.lsn, server, slot.confirmedLsn!)) ??
    slotLossOf(slot, saved) ??
    (ofPublication ? undefined : await historyLossOf(saved, slot!, start.openReplication))
  return cause === undefined ? ofPublication : lossText(config, saved, cause)
}

async function keepSlot({ context, database, name }: Start, { replication }: Found): Promise<void> {
  // The check of the history may have used the slot.
  const slot = await freeSlot(database, context, name)
  if (context.config.boolean('slot.failover') && !slot?.isFailover) await enableFailover(replication, context.config)
}

async function* begin(start: Start, found: Found, needsSlot: boolean): AsyncGenerator<SourceBatch, Position> {
  const { context, database, plan, name } = start
  const { config, clock } = context
  const { slot, server, replication } = found
  const hasSnapshot = takesSnapshots(config) || start.isRequested
  await publish(database, config, plan)
  const snapshot = hasSnapshot ? { tables: undefined } : undefined
  let position: Position
  // A slot cannot decode changes that were made before the publication was created.
  if (slot?.isLost === false && plan.publication && (!hasSnapshot || needsSlot)) {
    await keepSlot(start, found)
    position = resumed({ lsn: slot.confirmedLsn!, snapshot }, slot, server, clock.wallMs())
  } else {
    if (await freeSlot(database, context, name)) await dropSlot(database, config)
    // Creating a slot waits for the open transactions, so each later one begins after the publication exists.
    const lsn = await createSlot(replication, config, config.boolean('slot.failover') || slot?.isFailover === true)
    const { systemId, timeline } = server
    const history = { systemId, timeline, quietLsn: lsn, readUntilMs: Math.floor(clock.wallMs()) }
    position = { lsn, history, snapshot }
  }
  yield* commit(context, { records: [], offsets: offsetsOf(config, position) })
  return position
}

/** Yields the batch, and waits until it is committed. */
export async function* commit({ pause, stopping }: TaskContext, batch: SourceBatch): AsyncGenerator<SourceBatch> {
  const committed = new AbortController()
  yield { ...batch, onCommitted: () => committed.abort() }
  while (!committed.signal.aborted) {
    stopping.throwIfAborted()
    await pause(COMMIT_WAIT_MS, committed.signal)
  }
}
