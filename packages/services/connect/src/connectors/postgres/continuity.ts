import { type Config, DataLossError, type TaskContext } from '../../kit/index.ts'
import type { Database } from './catalog.ts'
import { isForeign, parseForks, type Server, withSaved, type Witness } from './history.ts'
import type { Session } from './io/session.ts'
import { lsnText } from './pgoutput.ts'
import type { Position } from './position.ts'
import { slotNameOf } from './settings.ts'
import type { Slot } from './slot.ts'

const BEHIND = 'is on a server that lacks changes that the connector has read, such as one restored from a backup'
/** Stands for the unknown last transaction of an offset without a history. Every slot is past it. */
const TRUSTED: Witness = { commitLsn: 0, timeUs: 0 }

export async function identifyServer(replication: Database): Promise<Server> {
  const [systemId, text] = (await replication.rows('IDENTIFY_SYSTEM'))[0]!
  const isStandby = (await replication.rows('SELECT pg_is_in_recovery()'))[0]![0] === 't'
  const timeline = isStandby ? 0 : Number(text)
  const file = timeline > 1 ? (await replication.rows(`TIMELINE_HISTORY ${timeline}`))[0]![1]! : ''
  return { systemId: systemId!, timeline, forks: parseForks(file) }
}

export const lossText = (config: Config, { lsn }: Position, cause: string): string =>
  `The replication slot ${slotNameOf(config)} ${cause}, so the changes after LSN ${lsnText(lsn)} cannot be followed.`

export const lossError = ({ name }: Pick<TaskContext, 'name'>, loss: string): DataLossError =>
  new DataLossError(`${loss} To read all tables again and continue, run \`gregor connectors snapshot ${name}\`.`)

const movedText = ({ confirmedLsn }: Slot): string =>
  `was recreated or was read by another client, and is now at ${lsnText(confirmedLsn!)}`

/** Returns why the slot cannot deliver every change after the position, as far as the slot itself tells. */
export function slotLossOf(slot: Slot | undefined, { lsn, partial, history }: Position): string | undefined {
  if (!slot) return 'no longer exists'
  if (slot.isLost) return 'was invalidated by PostgreSQL (see max_slot_wal_keep_size)'
  if (slot.currentLsn < (history?.quietLsn ?? lsn)) return BEHIND
  if (slot.confirmedLsn! > Math.max(lsn, partial?.lsn ?? 0)) return movedText(slot)
  return undefined
}

/**
 * Returns why the server's WAL is not the one that the connector has read.
 *
 * PostgreSQL saves a slot only now and then, so a slot that is behind the position is normal after a crash. It looks the
 * same after a restore whose WAL has grown past the position. But such a slot can send the last transaction again, and
 * only the same history has the same commit, to the microsecond, at the same LSN.
 */
export async function historyLossOf(
  { history }: Position,
  slot: Slot,
  openReplication: () => Promise<Session>
): Promise<string | undefined> {
  if (!history) return undefined
  const { quietLsn, witness } = history
  if (isForeign(history, slot.confirmedLsn!)) return movedText(slot)
  if (!witness) return slot.confirmedLsn! < quietLsn ? BEHIND : undefined
  if (slot.confirmedLsn! > witness.commitLsn) return undefined
  if (slot.currentLsn <= witness.commitLsn) return BEHIND
  const replication = await openReplication()
  return (await sendsAgain(replication, witness).finally(() => replication.close())) ? undefined : BEHIND
}

async function sendsAgain(replication: Session, { commitLsn, timeUs }: Witness): Promise<boolean> {
  const stream = await replication.replicate(commitLsn)
  for (;;) {
    for (const message of await stream.take()) {
      if (message.tag === 'begin') return message.commitLsn === commitLsn && message.timeUs === timeUs
      if (message.tag === 'keepalive' && message.lsn > commitLsn) return false
    }
  }
}

/**
 * Returns where to resume once no loss was found. The WAL after the last transaction had nothing for the connector, but
 * a restored or promoted server may have written other changes there, so it is read again.
 */
export function resumed(position: Position, slot: Slot, { systemId, timeline }: Server, nowMs: number): Position {
  const { lsn, history = { quietLsn: lsn, witness: TRUSTED, readUntilMs: Math.floor(nowMs) } } = position
  return {
    ...position,
    lsn: Math.min(lsn, Math.max(history.quietLsn, slot.confirmedLsn!)),
    history: withSaved({ ...history, systemId, timeline }, slot.confirmedLsn!)
  }
}
