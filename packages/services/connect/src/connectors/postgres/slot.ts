import type { Config, Problem, TaskContext } from '../../kit/index.ts'
import { type Database, quoted, select } from './catalog.ts'
import { parseLsn } from './pgoutput.ts'
import { slotNameOf } from './settings.ts'

export interface Slot {
  /** Null while the slot is being created. */
  readonly confirmedLsn: number | null
  readonly currentLsn: number
  readonly retainedBytes: number | null
  /** What the slot retains. The server saves the slot to disk whenever this changes. */
  readonly horizon: string
  readonly isLost: boolean
  readonly isFailover: boolean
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
       concat(restart_lsn, ' ', catalog_xmin) AS horizon,
       plugin = 'pgoutput' AND database = current_database() AS "isCompatible",
       to_jsonb(slot) @> '{"failover": true}' AS "isFailover"
     FROM pg_replication_slots slot LEFT JOIN pg_stat_activity ON pid = active_pid,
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

/** Returns the LSN from which the slot has every change. It waits for the transactions that are open. */
export async function createSlot(replication: Database, config: Config, isFailover: boolean): Promise<number> {
  const options = isFailover ? "(SNAPSHOT 'nothing', FAILOVER true)" : 'NOEXPORT_SNAPSHOT'
  const [row] = await replication.rows(
    `CREATE_REPLICATION_SLOT ${quoted(slotNameOf(config))} LOGICAL pgoutput ${options}`
  )
  return parseLsn(row![1]!)
}

export const enableFailover = (replication: Database, config: Config): Promise<unknown> =>
  replication.rows(`ALTER_REPLICATION_SLOT ${quoted(slotNameOf(config))} (FAILOVER true)`)

export async function failoverProblems(database: Database, config: Config): Promise<Problem[]> {
  const key = 'slot.failover'
  if (!config.boolean(key)) return []
  const [standbySlots, isStandby, version] = (
    await database.rows(
      "SELECT current_setting('synchronized_standby_slots', true), pg_is_in_recovery(), current_setting('server_version')"
    )
  )[0]!
  if (standbySlots === null)
    return [
      { key, message: `slot.failover needs PostgreSQL 17 or later, but the server has ${version}. Remove the key.` }
    ]
  if (isStandby === 't')
    return [
      { key, message: 'slot.failover needs the primary, but the server is a standby. List both in database.hostname.' }
    ]
  const message =
    "The server's synchronized_standby_slots is empty, so the connector can get ahead of the standby, and would then need a new snapshot after a failover."
  return standbySlots === '' ? [{ key, message, isWarning: true }] : []
}
