import type { Config, TaskContext } from '../../../kit/index.ts'
import type { Database } from '../catalog.ts'
import { planTables, type TablePlan } from '../plan.ts'
import { changeTables, commentOf } from '../publication.ts'
import { tableFilterOf } from '../settings.ts'
import type { Topics } from './topics.ts'

const INTERVAL_MS_MIN = 1000
const INTERVAL_MS_MAX = 5000
/** In a large catalog, the pause grows so that the checks keep the server busy for only this share of the time. */
const BUSY_SHARE = 1 / 20
/** Changes of roles do not show in the version of the catalog. */
const FULL_CHECK_INTERVAL_MS = 60_000
/** Just over the default `deadlock_timeout`, after which autovacuum gives way. */
const LOCK_PATIENCE_MS = 1200

export interface Observation {
  readonly plan: TablePlan
  /** What the plan shows had been flushed before this LSN, except for asynchronous commits. */
  readonly lsn: number
  /** The server's reason for each table that could not be added to the publication. */
  readonly refused: ReadonlyMap<number, string>
}

/** Sums up the row versions of the catalogs that a plan is made from. Temporary tables come and go without effect. */
function versionQuery(serverVersion: number): string {
  const ofTables = (catalog: string, column: string) =>
    `${catalog} x JOIN pg_class c ON c.oid = x.${column} AND relpersistence <> 't' AND c.oid >= 16384`
  const catalogs = [
    "pg_class x WHERE relpersistence <> 't'",
    `${ofTables('pg_attribute', 'attrelid')} AND attnum > 0 AND relkind IN ('r', 'p', 'c')`,
    ofTables('pg_index', 'indrelid'),
    ofTables('pg_attrdef', 'adrelid'),
    ...['inherits', 'enum', 'namespace', 'publication', 'publication_rel'].map((name) => `pg_${name} x`),
    ...(serverVersion >= 150_000 ? ['pg_publication_namespace x'] : [])
  ]
  const sums = catalogs.map((from) => `(SELECT sum(hashtext(x.xmin::text)) FROM ${from})`)
  return `SELECT ARRAY[${sums.join(', ')}]`
}

const flushedLsnQuery = `SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0'`

/** While no task runs, takes the tables out of the connector's own publication whose updates fail because of it. */
export async function withdrawUnwritable(database: Database, config: Config): Promise<void> {
  const { server, publication, removals } = await planTables(database, config)
  if (publication?.comment !== commentOf(config)) return
  await changeTables(
    database,
    config,
    { server, additions: [], removals: removals.filter(tableFilterOf(config)) },
    LOCK_PATIENCE_MS
  )
}

/** Keeps a current plan of the tables, and keeps the publication in line with it. */
export class Watcher {
  readonly #context: TaskContext
  readonly #topics: Topics
  readonly #versionQuery: string
  #latest: Observation
  #version: string | undefined
  #startedCount = 0
  #latestCount = 0
  #failure: Error | undefined

  constructor(context: TaskContext, topics: Topics, plan: TablePlan) {
    this.#context = context
    this.#topics = topics
    this.#versionQuery = versionQuery(plan.server.version)
    this.#latest = { plan, lsn: Infinity, refused: new Map() }
  }

  /** Throws if the watching has failed, because then changes would go unnoticed. */
  get latest(): Observation {
    if (this.#failure) throw this.#failure
    return this.#latest
  }

  /** Makes a new plan if the catalog has changed. Two connections may do this at the same time. */
  async refresh(database: Database): Promise<void> {
    const count = ++this.#startedCount
    const version = (await database.rows(this.#versionQuery))[0]![0]!
    if (version === this.#version) return
    const plan = await planTables(database, this.#context.config, this.#topics)
    const lsn = Number((await database.rows(flushedLsnQuery))[0]![0])
    if (count < this.#latestCount) return
    this.#latestCount = count
    this.#version = version
    this.#latest = { ...this.#latest, plan, lsn }
  }

  /**
   * Runs on its own connection, independently of the stream. A table whose updates fail because it is published must
   * leave the publication even while the connector cannot write.
   */
  async watch(database: Database, until: AbortSignal): Promise<void> {
    const { clock, pause } = this.#context
    let fullCheckMs = clock.monotonicMs()
    try {
      while (!until.aborted) {
        const startMs = clock.monotonicMs()
        if (startMs - fullCheckMs >= FULL_CHECK_INTERVAL_MS) [fullCheckMs, this.#version] = [startMs, undefined]
        await this.refresh(database)
        const busyMs = clock.monotonicMs() - startMs
        await this.publish(database)
        await pause(Math.min(INTERVAL_MS_MAX, Math.max(INTERVAL_MS_MIN, busyMs / BUSY_SHARE)), until)
      }
    } catch (error) {
      this.#failure = error as Error
    }
  }

  async publish(database: Database): Promise<void> {
    const { plan } = this.#latest
    if (!plan.publication || plan.problems.length > 0 || plan.additions.length + plan.removals.length === 0) return
    const refused = await changeTables(database, this.#context.config, plan, LOCK_PATIENCE_MS)
    await this.refresh(database)
    this.#latest = { ...this.#latest, refused }
  }
}
