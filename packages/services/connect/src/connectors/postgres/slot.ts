import type { Config, TaskContext } from '../../kit/index.ts'
import { type Database, select } from './catalog.ts'
import { lsnText, parseLsn } from './pgoutput.ts'
import type { Position } from './position.ts'
import { slotNameOf } from './settings.ts'

export interface Slot {
  /** Null while the slot is being created. */
  readonly confirmedLsn: number | null
  readonly currentLsn: number
  readonly retainedBytes: number | null
  readonly isLost: boolean
  readonly isCompatible: boolean
  readonly pid: number | null
  /** The application name of the connection that uses the slot. */
  readonly holder: string | null
}

const RELEASE_ATTEMPTS = 50
const RELEASE_PAUSE_MS = 100

export async function readSlot(database: Database, config: Config): Promise<Slot | undefined> {
  const [slot] = await select<Slot>(
    database,
    `SELECT confirmed_flush_lsn - '0/0' AS "confirmedLsn", wal.lsn - '0/0' AS "currentLsn", active_pid AS pid,
       wal.lsn - restart_lsn AS "retainedBytes", wal_status IS NOT DISTINCT FROM 'lost' AS "isLost", application_name AS holder,
       plugin = 'pgoutput' AND database = current_database() AS "isCompatible"
     FROM pg_replication_slots LEFT JOIN pg_stat_activity ON pid = active_pid,
       (SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END AS lsn) wal
     WHERE slot_name = $1`,
    slotNameOf(config)
  )
  return slot
}

export const holderText = ({ pid, holder }: Slot): string =>
  `process ${pid} (${holder?.replace(/^gregor \S+ /, 'connector ')})`

export const incompatibleSlot = (config: Config): string =>
  `The slot ${slotNameOf(config)} belongs to another database or does not use pgoutput. Choose another slot.name.`

/**
 * Waits until no connection uses the slot, and returns the slot. If a previous instance of this task is still
 * connected, its connection is terminated, because that instance may be frozen.
 */
export async function freeSlot(
  database: Database,
  { config, pause }: Pick<TaskContext, 'config' | 'pause'>,
  ownName?: string
): Promise<Slot | undefined> {
  for (let attempt = 0; ; attempt++) {
    const slot = await readSlot(database, config)
    if (slot && !slot.isCompatible) throw new Error(incompatibleSlot(config))
    if (!slot?.pid) return slot
    if (attempt === RELEASE_ATTEMPTS)
      throw new Error(
        `The slot ${slotNameOf(config)} is in use by ${holderText(slot)}. Each connector needs its own slot.name.`
      )
    if (slot.holder === ownName) await database.rows('SELECT pg_terminate_backend($1)', [slot.pid])
    await pause(RELEASE_PAUSE_MS)
  }
}

export const dropSlot = (database: Database, config: Config): Promise<unknown> =>
  database.rows('SELECT pg_drop_replication_slot($1)', [slotNameOf(config)])

/** The exported snapshot is valid until the next command on this replication connection. */
export async function createSlot(replication: Database, name: string, isTemporary: boolean) {
  const [row] = await replication.rows(
    `CREATE_REPLICATION_SLOT "${name}" ${isTemporary ? 'TEMPORARY ' : ''}LOGICAL pgoutput EXPORT_SNAPSHOT`
  )
  return { lsn: parseLsn(row![1]!), snapshotName: row![2]! }
}

/** Returns an error message if the slot cannot deliver every change after the position. */
export function lossOf(config: Config, slot: Slot | undefined, { lsn, partial }: Position): string | undefined {
  const describe = (cause: string) =>
    `The replication slot ${slotNameOf(config)} ${cause}, so changes after LSN ${lsnText(lsn)} are lost. ` +
    'To continue with a new snapshot, stop the connector, reset its offsets and resume it.'
  if (!slot) return describe('no longer exists')
  if (slot.isLost) return describe('was invalidated by PostgreSQL (see max_slot_wal_keep_size)')
  if (slot.currentLsn < lsn)
    return describe('is on a server whose write-ahead log is behind, such as one restored from a backup')
  if (slot.confirmedLsn! > Math.max(lsn, partial?.lsn ?? 0))
    return describe(`was recreated or was read by another client, and is now at ${lsnText(slot.confirmedLsn!)}`)
  return undefined
}
