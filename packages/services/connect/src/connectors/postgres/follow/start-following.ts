import type { SourceBatch, TaskContext } from '../../../kit/index.ts'
import type { Session } from '../io/session.ts'
import type { TablePlan } from '../plan.ts'
import { type Position, takesSnapshots } from '../position.ts'
import { publishStoredColumns } from '../publication.ts'
import { syncTables } from '../reads/arrivals.ts'
import type { Schedule } from '../reads/schedule.ts'
import { commit } from '../start.ts'
import { Follower } from './follower.ts'
import { fingerprintsOf, incompleteBefore } from './memory.ts'
import type { Topics } from './topics.ts'
import type { Sync } from './tracker.ts'
import { Watcher } from './watcher.ts'

/** The stream stands still while a query about a change waits for a lock on its table. */
const LOCK_TIMEOUT = '100ms'

export interface FollowingParts {
  readonly database: Session
  /** A connection that only the watcher uses, until `until` aborts. */
  readonly watching: Session
  readonly until: AbortSignal
  readonly schedule: Schedule
  readonly topics: Topics
  readonly plan: TablePlan
}

/** Catches up with what has happened to the tables since the last run, and keeps watching them. */
export async function* startFollowing(
  context: TaskContext,
  { database, watching, until, schedule, topics, plan }: FollowingParts,
  position: Position
): AsyncGenerator<SourceBatch, Follower> {
  const { config } = context
  await publishStoredColumns(database, plan)
  await database.set({ lock_timeout: LOCK_TIMEOUT })
  const watcher = new Watcher(context, topics, plan)
  const fingerprints = fingerprintsOf(schedule.entries.values())
  const sync: Sync = (tables, current) => syncTables(schedule, tables, { config, database, plan: current })
  const follower = new Follower(context, { database, reads: schedule, sync, watcher, fingerprints })
  await watcher.refresh(database)
  await follower.follow([], position.lsn)
  const isFirstSnapshot = position.snapshot !== undefined && !position.snapshot.tables
  if (fingerprints.size === 0 && !isFirstSnapshot && takesSnapshots(config))
    for (const { oid } of incompleteBefore(config, [...follower.tables.values()]))
      schedule.request(oid, 'Its topic lacks generated columns, or was shared with another table.')
  // Commit first. Once a table is in the publication, only the offsets record that it has not been read.
  if (schedule.hasUnsaved) yield* commit(context, { records: [], offsets: schedule.takeOffsets(position) })
  await watcher.publish(database)
  await follower.follow([], position.lsn)
  void watcher.watch(watching, until)
  return follower
}
