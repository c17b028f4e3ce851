import { readFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { checkServerIdentity, type ConnectionOptions } from 'node:tls'
import { addressText, asError, type HostPort } from '@gregor/base'
import pg from 'pg'
import type { Guard } from '../../../kit/index.ts'
import { explainWrongServer } from '../../wrong-server.ts'
import { ownSession, pooledSession, type Query, type SettledConnection } from '../session-settings.ts'
import type { SslMode } from '../ssl-modes.ts'

export interface PostgresLogin {
  /** Of several hosts, the one that is not a standby is used. */
  readonly hosts: readonly HostPort[]
  readonly database: string
  readonly user: string
  readonly password?: string | undefined
  readonly sslMode: SslMode
  /** The paths of PEM files inside `connect.file.roots`. */
  readonly sslRootCert?: string | undefined
  readonly sslCert?: string | undefined
  readonly sslKey?: string | undefined
  readonly sslPassword?: string | undefined
  readonly isReplication?: boolean
  readonly applicationName?: string
}

export interface PostgresClient extends SettledConnection {
  readonly client: pg.Client
}

const CONNECT_TIMEOUT_MS = 10_000
/** Validation must have time for the next host if one does not respond. */
const CANDIDATE_TIMEOUT_MS = 4000
const KEEPALIVE_DELAY_MS = 30_000
const INVALID_AUTHORIZATION = '28000'
const SERVER_FACTS = "SELECT pg_backend_pid(), pg_is_in_recovery(), current_setting('server_version_num')"

/** The last primary is tried first, so that a task's connections reach one server and do not wait for a dead one. */
let lastPrimary: string | undefined

/** The library's own parsers lose digits and apply the process's time zone. */
const textTypes = { getTypeParser: () => (text: string) => text }

/** Opens a connection to an address that the guard allows. Queries return every value as text, or as null. */
export async function connectPostgres(guard: Guard, login: PostgresLogin): Promise<PostgresClient> {
  const { hosts } = login
  if (hosts.length === 1) return connectHost(guard, login, hosts[0]!)
  const rank = (host: HostPort): number => Number(addressText(host) !== lastPrimary)
  const reasons: string[] = []
  let code: string | undefined
  for (const host of hosts.toSorted((a, b) => rank(a) - rank(b))) {
    try {
      const connection = await connectHost(guard, login, host)
      lastPrimary = addressText(host)
      return connection
    } catch (error) {
      reasons.push(`${addressText(host)}: ${asError(error).message.replace(/\.$/, '')}.`)
      if (error instanceof pg.DatabaseError) code ??= error.code
    }
  }
  throw Object.assign(new Error(`None of the hosts is an available primary. ${reasons.join(' ')}`), { code })
}

async function connectHost(guard: Guard, login: PostgresLogin, host: HostPort): Promise<PostgresClient> {
  const client = await negotiate(guard, login, host).catch(explainPooler).catch(explainWrongServer(host, 'PostgreSQL'))
  try {
    const query = queryOf(client)
    const [pid, isStandby, version] = (await query(SERVER_FACTS)).rows[0]!
    if (isStandby === 't' && login.hosts.length > 1) throw new Error('It is a standby.')
    // A pooler makes up the process id that it announces. If it passes a replication connection on, it never shares it.
    const isPooled = Number(pid) !== (client as pg.Client & { processID: number }).processID
    if (isPooled && login.isReplication) await query('IDENTIFY_SYSTEM').catch(explainPooler)
    const connection = (isPooled && !login.isReplication ? pooledSession : ownSession)(query)
    // The timeouts would close a connector's long-lived connections. Older servers lack them.
    await connection.set({
      client_encoding: 'UTF8',
      ...(Number(version) >= 140_000 && { idle_session_timeout: '0' }),
      ...(Number(version) >= 170_000 && { transaction_timeout: '0' })
    })
    return { ...connection, client }
  } catch (error) {
    client.connection.stream.destroy()
    throw error
  }
}

/** A pooler either rejects the request for replication, or ignores it. */
function explainPooler(cause: unknown): never {
  if (!/startup parameter: replication|"IDENTIFY_SYSTEM"/.test(asError(cause).message)) throw cause
  throw new Error('The connection pooler does not support replication. Connect directly to PostgreSQL.', { cause })
}

function queryOf(client: pg.Client): Query {
  // Keep the first error, because later queries on a lost connection fail without naming the cause.
  let whyLost: Error | undefined
  client.once('error', (error) => (whyLost = error))
  return async (text, values = []) => {
    if (whyLost) throw new Error(`The connection to PostgreSQL was lost: ${whyLost.message}`, { cause: whyLost })
    const results = await client.query<(string | null)[]>({ text, values: [...values], rowMode: 'array' })
    const { rows, rowCount } = [results].flat().at(-1)!
    return { rows, count: rowCount ?? 0 }
  }
}

async function negotiate(guard: Guard, login: PostgresLogin, { host, port }: HostPort): Promise<pg.Client> {
  const address = { host: await guard.address(host, port), port }
  if (login.sslMode === 'disable') return open(address, login, false)
  const tls = await tlsOptions(guard, login, host)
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

/** No setting is sent at startup, because poolers reject or drop such options. */
async function open(address: HostPort, login: PostgresLogin, ssl: ConnectionOptions | false): Promise<pg.Client> {
  const client = new pg.Client({
    ...address,
    database: login.database,
    user: login.user,
    // If the password is a function, the library does not look for one in the broker's ~/.pgpass.
    password: () => login.password ?? '',
    ssl,
    application_name: login.applicationName ?? 'gregor',
    types: textTypes,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEPALIVE_DELAY_MS,
    connectionTimeoutMillis: login.hosts.length > 1 ? CANDIDATE_TIMEOUT_MS : CONNECT_TIMEOUT_MS,
    ...(login.isReplication && { replication: 'database' })
  })
  // Without an error listener, losing an idle connection would crash the process. The next query reports the loss.
  client.on('error', () => {})
  try {
    await client.connect()
    return client
  } catch (error) {
    client.connection.stream.destroy()
    throw error
  }
}

async function tlsOptions(guard: Guard, login: PostgresLogin, host: string): Promise<ConnectionOptions> {
  const { sslMode, sslRootCert, sslCert, sslKey, sslPassword } = login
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
