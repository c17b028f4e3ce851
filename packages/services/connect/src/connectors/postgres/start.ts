import { DataLossError, type SourceBatch, type TaskContext } from '../../kit/index.ts'
import type { Fingerprint } from './follow/fingerprint.ts'
import { publicationLoss } from './follow/memory.ts'
import type { Session } from './io/session.ts'
import { offsetsOf, type Position, takesSnapshots } from './position.ts'
import type { TablePlan } from './plan.ts'
import { publish } from './publication.ts'
import { slotNameOf } from './settings.ts'
import { createSlot, dropSlot, freeSlot, lossOf, type Slot } from './slot.ts'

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

/** Checks or creates the slot, and returns the position at which the stream begins. */
export async function* startPosition(start: Start, saved: Position | undefined): AsyncGenerator<SourceBatch, Position> {
  const { context, database, plan } = start
  const { config } = context
  const slot = await freeSlot(database, context, start.name)
  if (!saved) return yield* begin(start, slot)
  const loss = lossOf(config, slot, saved) ?? publicationLoss(config, plan.publication, start.fingerprints)
  if (!loss) return saved
  if (config.string('snapshot.mode') !== 'when_needed' && !start.isRequested) throw new DataLossError(loss)
  return yield* begin(start, slot)
}

async function* begin(start: Start, slot: Slot | undefined): AsyncGenerator<SourceBatch, Position> {
  const { context, database, plan } = start
  const { config } = context
  const hasSnapshot = takesSnapshots(config) || start.isRequested
  if (slot?.isLost) await dropSlot(database, config)
  await publish(database, config, plan)
  const hasSlot = slot?.isLost === false
  // A slot cannot decode changes that were made before the publication was created.
  const lsn = hasSlot && plan.publication && !hasSnapshot ? slot.confirmedLsn! : await newSlotLsn(start, hasSlot)
  const position = { lsn, snapshot: hasSnapshot ? { tables: undefined } : undefined }
  yield* commit(context, { records: [], offsets: offsetsOf(config, position) })
  return position
}

/** Creating a slot waits for the open transactions, so each later one begins after the publication exists. */
async function newSlotLsn({ context, openReplication }: Start, isTemporary: boolean): Promise<number> {
  const replication = await openReplication()
  const [[pid]] = (await replication.rows('SELECT pg_backend_pid()')) as [[string]]
  const name = isTemporary ? `gregor_snapshot_${pid}` : slotNameOf(context.config)
  const { lsn } = await createSlot(replication, name, isTemporary)
  replication.close()
  return lsn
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
