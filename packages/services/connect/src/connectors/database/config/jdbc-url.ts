import type { HostPort } from '@gregor/base'
import { parseHosts } from '../../postgres/hosts.ts'
import { missingRootCertificate } from '../../postgres/ssl-modes.ts'

export type Engine = 'postgres' | 'mysql'
type TlsMode = 'disable' | 'prefer' | 'require' | 'verify-ca' | 'verify-full'

export interface JdbcUrl {
  readonly engine: Engine
  /** Only a Postgres URL can have several. */
  readonly hosts: readonly HostPort[]
  readonly database: string
  readonly tlsMode: TlsMode
  readonly user: string | undefined
  readonly password: string | undefined
  /** The Postgres schema for unqualified table names. */
  readonly schema: string | undefined
  /** The path of a PEM file with trusted certificates. */
  readonly caFile: string | undefined
  /** Parameters that only tune a JDBC driver. */
  readonly ignored: readonly string[]
}

const FORM = /^jdbc:(postgresql|mysql|mariadb):\/\/([^/?]+)\/([^/?;]+)(?:\?(.*))?$/i

const implemented: Record<Engine, readonly string[]> = {
  postgres: ['user', 'password', 'ssl', 'sslmode', 'sslrootcert', 'currentSchema'],
  mysql: ['user', 'password', 'sslMode', 'useSSL', 'requireSSL', 'verifyServerCertificate', 'serverSslCert']
}

/**
 * Matches the `name=value` parameters that are ignored. Some of them are accepted only with the value that matches the
 * sink's own behavior.
 */
const tuning: Record<Engine, RegExp> = {
  postgres:
    /^(?:(?:ApplicationName|(?:connect|login|socket)Timeout|prepareThreshold|reWriteBatchedInserts|tcpKeepAlive)=.*|stringtype=unspecified|targetServerType=(?:primary|master))$/,
  mysql:
    /^(?:(?:allowPublicKeyRetrieval|autoReconnect|(?:connect|socket)Timeout|nullCatalogMeansCurrent|rewriteBatchedStatements|tcpKeepAlive|useUnicode)=.*|characterEncoding=(?:utf|UTF)-?8|(?:serverTimezone|connectionTimeZone)=UTC|allow(?:Load)?LocalInfile=false)$/
}

const tlsModes: readonly (readonly [RegExp, TlsMode])[] = [
  [/^disabled?$/i, 'disable'],
  [/^prefer(?:red)?$/i, 'prefer'],
  [/^(?:required?|trust)$/i, 'require'],
  [/^verify[-_]ca$/i, 'verify-ca'],
  [/^verify[-_](?:full|identity)$/i, 'verify-full']
]

/** Throws if the URL is not supported. The message never quotes a value, because the URL may contain a password. */
export function parseJdbcUrl(url: string): JdbcUrl {
  const [, scheme = '', authority = '', database, query] = FORM.exec(url) ?? []
  const engine = scheme.toLowerCase() === 'postgresql' ? 'postgres' : 'mysql'
  const hosts = parseHosts(authority, engine === 'postgres' ? 5432 : 3306)
  if (hosts === undefined) {
    throw new Error('Expected jdbc:postgresql://HOST:PORT/DATABASE, or the same form with jdbc:mysql or jdbc:mariadb.')
  }
  if (engine === 'mysql' && hosts.length > 1) throw new Error('Only a jdbc:postgresql URL can have several hosts.')
  const parameters = new Map(new URLSearchParams(query))
  const ignored = [...parameters.keys()].filter((key) => !implemented[engine].includes(key))
  const unknown = ignored.find((key) => !tuning[engine].test(`${key}=${parameters.get(key)}`))
  if (unknown !== undefined) {
    // If the password has an unescaped `&`, the rest of the password looks like a parameter name.
    const problem = parameters.has('password')
      ? 'The URL has an unsupported parameter, or its password is not percent-encoded'
      : `The URL parameter ${unknown} is not supported`
    throw new Error(`${problem}. Supported are ${implemented[engine].join(', ')}.`)
  }
  const tlsMode = tlsModeOf(parameters, scheme.toLowerCase() === 'mariadb')
  const caParameter = engine === 'postgres' ? 'sslrootcert' : 'serverSslCert'
  const caFile = parameters.get(caParameter) || undefined
  if (caFile === undefined && tlsMode === 'verify-ca')
    throw new Error(missingRootCertificate(`the URL parameter ${caParameter}`))
  if (caFile !== undefined && !tlsMode.startsWith('verify')) {
    throw new Error('The certificate file in the URL is used only with the TLS modes verify-ca and verify-full.')
  }
  return {
    engine,
    hosts,
    database: decodeURIComponent(database!),
    tlsMode,
    user: parameters.get('user'),
    password: parameters.get('password'),
    schema: parameters.get('currentSchema'),
    caFile,
    ignored
  }
}

function tlsModeOf(parameters: ReadonlyMap<string, string>, isMariaDb: boolean): TlsMode {
  const given = parameters.get('sslmode') ?? parameters.get('sslMode')
  if (given !== undefined) {
    const mode = tlsModes.find(([pattern]) => pattern.test(given))?.[1]
    if (mode === undefined) throw new Error('The TLS mode must be disable, prefer, require, verify-ca or verify-full.')
    return mode
  }
  const flag = (name: string): boolean | undefined => {
    const value = parameters.get(name)?.toLowerCase()
    if (value === undefined) return undefined
    if (!['', 'true', 'false'].includes(value)) throw new Error(`The URL parameter ${name} must be true or false.`)
    return value !== 'false'
  }
  // These legacy flags mean the same as they do in the three JDBC drivers.
  if (flag('ssl') === true || (isMariaDb && flag('useSSL') === true)) return 'verify-full'
  if (flag('useSSL') === false) return 'disable'
  if (flag('verifyServerCertificate') === true) return 'verify-ca'
  return flag('requireSSL') === true ? 'require' : 'prefer'
}
