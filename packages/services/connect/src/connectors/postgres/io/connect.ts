import { readFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { checkServerIdentity, type ConnectionOptions } from 'node:tls'
import pg from 'pg'
import type { Guard } from '../../../kit/index.ts'
import type { SslMode } from '../ssl-modes.ts'

export interface PostgresLogin {
  readonly host: string
  readonly port: number
  readonly database: string
  readonly user: string
  readonly password?: string | undefined
  readonly sslMode: SslMode
  /** The paths of PEM files inside `connect.file.roots`. */
  readonly sslRootCert?: string | undefined
  readonly sslCert?: string | undefined
  readonly sslKey?: string | undefined
  readonly sslPassword?: string | undefined
  /** Session settings, such as `{ TimeZone: 'UTC' }`. */
  readonly settings?: Readonly<Record<string, string>>
  readonly isReplication?: boolean
  readonly applicationName?: string
}

const CONNECT_TIMEOUT_MS = 10_000
const KEEPALIVE_DELAY_MS = 30_000
const INVALID_AUTHORIZATION = '28000'
/**
 * Disables timeouts that would close a connector's long-lived connections. This is a query, because older servers lack
 * these settings and would reject them as startup options.
 */
const DISABLE_TIMEOUTS = `SELECT set_config(name, '0', false) FROM pg_settings
  WHERE name IN ('idle_session_timeout', 'transaction_timeout')`

/** The library's own parsers lose digits and apply the process's time zone. */
const textTypes = { getTypeParser: () => (text: string) => text }

/** Opens a connection to an address that the guard allows. Queries return every value as text, or as null. */
export async function connectPostgres(guard: Guard, login: PostgresLogin): Promise<pg.Client> {
  const address = await guard.address(login.host, login.port)
  if (login.sslMode === 'disable') return open(address, login, false)
  const tls = await tlsOptions(guard, login)
  if (login.sslMode !== 'allow' && login.sslMode !== 'prefer') return open(address, login, tls)
  const [first, second] = login.sslMode === 'prefer' ? ([tls, false] as const) : ([false, tls] as const)
  try {
    return await open(address, login, first)
  } catch (error) {
    if (!lacksTls(error) && !(error instanceof pg.DatabaseError && error.code === INVALID_AUTHORIZATION)) throw error
    return open(address, login, second).catch((secondError: unknown) => {
      throw lacksTls(secondError) ? error : secondError
    })
  }
}

const lacksTls = (error: unknown): boolean => String(error).includes('does not support SSL')

async function open(address: string, login: PostgresLogin, ssl: ConnectionOptions | false): Promise<pg.Client> {
  const settings = Object.entries({ client_encoding: 'UTF8', ...login.settings })
  const client = new pg.Client({
    host: address,
    port: login.port,
    database: login.database,
    user: login.user,
    // If the password is a function, the library does not look for one in the broker's ~/.pgpass.
    password: () => login.password ?? '',
    ssl,
    application_name: login.applicationName ?? 'gregor',
    options: settings.map(([name, value]) => `-c ${name}=${value.replaceAll(/[\\\s]/g, '\\$&')}`).join(' '),
    types: textTypes,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEPALIVE_DELAY_MS,
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    ...(login.isReplication && { replication: 'database' })
  })
  // Without an error listener, losing an idle connection would crash the process. The next query reports the loss.
  client.on('error', () => {})
  try {
    await client.connect()
    await client.query(DISABLE_TIMEOUTS)
    return client
  } catch (error) {
    client.connection.stream.destroy()
    throw error
  }
}

async function tlsOptions(guard: Guard, login: PostgresLogin): Promise<ConnectionOptions> {
  const { host, sslMode, sslRootCert, sslCert, sslKey, sslPassword } = login
  const read = async (path: string) => readFile(await guard.path(path))
  return {
    // As in libpq, `require` verifies the certificate if a root certificate is given.
    rejectUnauthorized: sslMode.startsWith('verify') || (sslMode === 'require' && Boolean(sslRootCert)),
    checkServerIdentity: (_, certificate) =>
      sslMode === 'verify-full' ? checkServerIdentity(host, certificate) : undefined,
    ...(isIP(host) === 0 && { servername: host }),
    ...(sslRootCert && { ca: await read(sslRootCert) }),
    ...(sslCert && { cert: await read(sslCert) }),
    ...(sslKey && { key: await read(sslKey) }),
    ...(sslPassword && { passphrase: sslPassword })
  }
}
