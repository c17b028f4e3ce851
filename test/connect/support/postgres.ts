import pg from 'pg'
import { type Postgres, type PostgresOptions, startPostgres } from '../../../scripts/tools/postgres.mjs'
import { until } from '../../sql/support/patience.ts'
import { freePorts } from '../../support/brokers/ports.ts'

type TextRow = Record<string, string | null>

export interface TestPostgres extends Postgres {
  /** Opens a superuser's connection, which returns all values as text. The caller closes it. */
  connect(database?: string): Promise<pg.Client>
  /** Runs one or more statements on a new connection, and returns the rows of the last one. */
  query(sql: string, database?: string): Promise<TextRow[]>
  startStandby(options?: Parameters<Postgres['startStandby']>[0]): Promise<TestPostgres>
}

export const startTestPostgres = (options?: PostgresOptions): Promise<TestPostgres> =>
  startPostgres(freePorts, options).then(withQueries)

function withQueries(server: Postgres): TestPostgres {
  // Tests open hundreds of connections. The Unix socket saves the password hashing that each TCP login needs.
  const { socketDirectory: host, port, user } = server
  const connect = async (database = server.database) => {
    const types = { getTypeParser: () => (text: string) => text }
    const client = new pg.Client({ host, port, user, database, types })
    // Tests stop the server on purpose. The next query reports the error.
    client.on('error', () => {})
    await client.connect()
    return client
  }
  const query = async (sql: string, database?: string) => {
    const client = await connect(database)
    try {
      return [await client.query<TextRow>(sql)].flat().at(-1)!.rows
    } finally {
      await client.end()
    }
  }
  return { ...server, connect, query, startStandby: (options) => server.startStandby(options).then(withQueries) }
}

/** Waits until the standby has replayed everything that the primary has written so far. */
export async function untilReplayed(primary: TestPostgres, standby: TestPostgres): Promise<void> {
  const [{ lsn }] = (await primary.query('SELECT pg_current_wal_flush_lsn() AS lsn')) as [TextRow]
  await until(
    'the standby has caught up',
    async () => (await standby.query(`SELECT WHERE pg_last_wal_replay_lsn() >= '${lsn}'`)).length > 0
  )
}

/** Waits until the standby has a copy of the logical slot that will outlast its promotion. */
export async function untilSlotSynced(primary: TestPostgres, standby: TestPostgres, slot: string): Promise<void> {
  const synced = `SELECT FROM pg_replication_slots WHERE slot_name = '${slot}' AND synced AND NOT temporary`
  await until('the standby has the slot', async () => {
    // The copy is kept only once the primary's slot has passed it, which takes a new record of the open transactions.
    await primary.query('SELECT pg_current_xact_id(), pg_log_standby_snapshot()')
    return (await standby.query(synced)).length > 0
  })
}
