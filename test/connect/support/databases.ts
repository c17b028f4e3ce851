import type { PostgresOptions } from '../../../scripts/tools/postgres.mjs'
import { until } from '../../sql/support/patience.ts'
import type { IssuedCertificate } from '../../support/brokers/certificates.ts'
import { startMariaDb } from './mariadb.ts'
import { startTestPostgres } from './postgres.ts'

type TextRows = (string | null)[][]

interface Session {
  /** Runs one or more statements as a superuser, and returns the rows of the last one as text. */
  query(sql: string): Promise<TextRows>
  close(): Promise<void>
}

/** A server with the database `shop`, which belongs to the user `sink`. The user `guest` has no permissions in it. */
export interface TestDatabase {
  readonly engine: 'postgres' | 'mariadb'
  readonly url: string
  open(): Promise<Session>
  query(sql: string): Promise<TextRows>
  setReadOnly(isReadOnly: boolean): Promise<void>
  restart(): Promise<void>
  dispose(): Promise<void>
}

export const databasePassword = 'sink-secret'

/** Runs queries on one session, which is opened again after an error or a restart. */
function sharedSession(open: () => Promise<Session>) {
  let session: Promise<Session> | undefined
  const close = async () => {
    const closing = session
    session = undefined
    await closing?.then((opened) => opened.close()).catch(() => {})
  }
  return {
    query: async (sql: string) => {
      const used = (session ??= open())
      return used
        .then((opened) => opened.query(sql))
        .catch((error: unknown) => {
          if (session === used) void close()
          throw error
        })
    },
    close
  }
}

export async function startPostgresDatabase(options?: PostgresOptions): Promise<TestDatabase> {
  const server = await startTestPostgres(options)
  await server.query(
    `CREATE USER sink PASSWORD '${databasePassword}'; CREATE USER guest PASSWORD '${databasePassword}'`
  )
  await server.query('CREATE DATABASE shop OWNER sink')
  const open = async (): Promise<Session> => {
    const client = await server.connect('shop')
    await client.query("SET TIME ZONE 'UTC'; SET default_transaction_read_only = off")
    return {
      query: async (text) => [await client.query({ text, rowMode: 'array' })].flat().at(-1)!.rows as TextRows,
      close: () => client.end()
    }
  }
  const { query, close } = sharedSession(open)
  return {
    engine: 'postgres',
    url: `jdbc:postgresql://127.0.0.1:${server.port}/shop`,
    open,
    query,
    setReadOnly: async (isReadOnly) => {
      await query(`ALTER SYSTEM SET default_transaction_read_only = ${isReadOnly}`)
      await query('SELECT pg_reload_conf()')
      // Once a new session sees the new setting, the server has already signaled its existing sessions.
      await until('the server has reloaded its settings', async () => {
        const [row] = await server.query('SHOW default_transaction_read_only')
        return row!['default_transaction_read_only'] === (isReadOnly ? 'on' : 'off')
      })
    },
    restart: () =>
      server
        .kill()
        .then(() => server.start())
        .then(close),
    dispose: () => close().then(() => server.dispose())
  }
}

/** The server's own settings are lax, so that tests show what the sink's session enforces. */
export async function startMariaDatabase(certificate?: IssuedCertificate, isMysql = false): Promise<TestDatabase> {
  const tls = certificate ? [`--ssl-cert=${certificate.certificateFile}`, `--ssl-key=${certificate.keyFile}`] : []
  const server = await startMariaDb(['--sql-mode=NO_BACKSLASH_ESCAPES', '--default-time-zone=+05:00', ...tls], isMysql)
  const root = await server.connect()
  await root.query(`CREATE DATABASE shop CHARACTER SET utf8mb4;
    CREATE USER sink IDENTIFIED BY '${databasePassword}', guest IDENTIFIED BY '${databasePassword}';
    GRANT ALL ON shop.* TO sink; GRANT SHOW VIEW ON shop.* TO guest`)
  await root.end()
  const open = async (): Promise<Session> => {
    const connection = await server.connect('shop')
    return {
      query: async (sql) => {
        const [result, fields] = await connection.query(sql)
        const isSingle = !Array.isArray(result) || fields.every((field) => field && !Array.isArray(field))
        const last: unknown = isSingle ? result : result.at(-1)
        return Array.isArray(last) ? Array.from(last as TextRows, (row) => [...row]) : []
      },
      close: () => connection.end()
    }
  }
  const { query, close } = sharedSession(open)
  return {
    engine: 'mariadb',
    url: `jdbc:mysql://127.0.0.1:${server.port}/shop`,
    open,
    query,
    setReadOnly: async (isReadOnly) => void (await query(`SET GLOBAL read_only = ${isReadOnly}`)),
    restart: () => server.restart().then(close),
    dispose: () => close().then(() => server.dispose())
  }
}

/** MySQL itself. Its `engine` is `mariadb`, because the tests use the same SQL for both. */
export const startMysqlDatabase = (): Promise<TestDatabase> => startMariaDatabase(undefined, true)
