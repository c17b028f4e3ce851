import pg from 'pg'
import { type Postgres, type PostgresOptions, startPostgres } from '../../../scripts/tools/postgres.mjs'
import { freePorts } from '../../support/brokers/ports.ts'

type TextRow = Record<string, string | null>

export interface TestPostgres extends Postgres {
  /** Opens a superuser's connection, which returns all values as text. The caller closes it. */
  connect(database?: string): Promise<pg.Client>
  /** Runs one or more statements on a new connection, and returns the rows of the last one. */
  query(sql: string, database?: string): Promise<TextRow[]>
}

export async function startTestPostgres(options?: PostgresOptions): Promise<TestPostgres> {
  const server = await startPostgres(freePorts, options)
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
  return { ...server, connect, query }
}
