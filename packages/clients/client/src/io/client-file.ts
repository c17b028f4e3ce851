import { readFile } from 'node:fs/promises'
import { asError } from '@gregor/base'
import { type BrokerConfigValues, parseBrokerConfig, parseProperties, securityProtocols } from '@gregor/config'
import { loadCertificates, StoreError, tlsParameters } from '@gregor/tls'
import type { Dial } from '../connection.ts'
import { InvalidInputError } from '../errors.ts'
import type { SaslLogin } from '../sasl/log-in.ts'
import { saslLogin } from '../sasl/login-settings.ts'
import { ClientTls } from './client-tls.ts'
import { type DialOptions, dialWith } from './dial.ts'
import { mskToken } from './msk-token.ts'
import { tokensFrom } from './token-endpoint.ts'

export type ClientSecurity = Pick<DialOptions, 'tls' | 'sasl'>

type Settings = ReadonlyMap<string, string>

const hostKey = 'ssl.endpoint.identification.algorithm'

/** The timeout of a broker's connections to another cluster, for connecting and for each response. */
const TIMEOUT_MS = 10_000

/** Returns a `Dial` function that uses the security settings in a client file, or plaintext if there is no file. */
export async function dialFromClientFile(path: string | undefined, clientId: string): Promise<Dial> {
  const security = path === undefined ? {} : await readClientFile(path, 'the client file')
  return dialWith({ timeoutMs: TIMEOUT_MS, clientId, ...security })
}

/**
 * Reads the security settings from a client properties file, in the format of `kafka-topics --command-config`.
 * Error messages use `setting` to say where the path came from.
 */
export async function readClientFile(file: string, setting: string): Promise<ClientSecurity> {
  const settings = await readClientSettings(file, setting)
  const protocol = (settings.get('security.protocol') ?? 'PLAINTEXT').toUpperCase()
  if (!securityProtocols.some((known) => known === protocol))
    throw new InvalidInputError(
      `${file}: unknown security.protocol ${protocol}; valid protocols are ${securityProtocols.join(', ')}`
    )
  const sasl = protocol.startsWith('SASL_') ? await loginOf(file, settings) : undefined
  if (!protocol.endsWith('SSL')) return { sasl }
  return { tls: await tlsOf(file, await withJavaNames(settings)), sasl }
}

export async function readClientSettings(file: string, setting: string): Promise<Map<string, string>> {
  return new Map(parseProperties(await textOf(file, setting)).map(({ key, value }) => [key, value.trim()]))
}

const textOf = (file: string, setting: string): Promise<string> =>
  readFile(file, 'utf8').catch((cause: unknown) => {
    throw new InvalidInputError(`${setting} ${file} cannot be read: ${asError(cause).message}`)
  })

async function loginOf(file: string, settings: Settings): Promise<SaslLogin> {
  const login = saslLogin(settings)
  if ('isMskIam' in login) return { token: (broker) => mskToken(broker), extensions: new Map() }
  if (!('endpoint' in login)) return login
  const { endpoint, extensions } = login
  return { token: tokensFrom(endpoint, (await tlsOf(file, endpoint.tls)).options), extensions }
}

/**
 * Java's names for librdkafka's PEM settings. librdkafka appends `.pem` to the key for inline text, or `.location` for
 * a file path.
 */
const pemKeys = {
  'ssl.ca': 'ssl.truststore.certificates',
  'ssl.certificate': 'ssl.keystore.certificate.chain',
  'ssl.key': 'ssl.keystore.key'
}

async function withJavaNames(settings: Settings): Promise<Settings> {
  const renamed = new Map(settings)
  for (const [prefix, javaKey] of Object.entries(pemKeys)) {
    const [pemKey, fileKey] = [`${prefix}.pem`, `${prefix}.location`]
    const file = settings.get(fileKey)
    // With `probe`, librdkafka uses the system's certificate authorities.
    const pem = file === undefined || file === 'probe' ? settings.get(pemKey) : await textOf(file, fileKey)
    if (pem !== undefined) renamed.set(javaKey, pem)
    renamed.delete(pemKey)
    renamed.delete(fileKey)
  }
  if (settings.get(hostKey) === 'none') renamed.set(hostKey, '')
  return renamed
}

export async function tlsOf(file: string, settings: Settings): Promise<ClientTls> {
  const values = tlsValues(file, settings)
  try {
    const certificates = await loadCertificates(values, (path) => readFile(path))
    return new ClientTls(tlsParameters(certificates, values), { checksHost: settings.get(hostKey) !== '' })
  } catch (error) {
    if (error instanceof StoreError) throw new InvalidInputError(`${file}: ${error.message}`)
    throw error
  }
}

/** Clients and brokers use the same config keys for their certificates. */
function tlsValues(file: string, settings: Settings): BrokerConfigValues {
  const { config, problems, unknown } = parseBrokerConfig(
    new Map([...settings].filter(([key]) => key.startsWith('ssl.')))
  )
  const [problem] = problems
  if (problem !== undefined)
    throw new InvalidInputError(`${file}: ${problem.key}=${problem.value}: expected ${problem.allowed}`)
  const [unknownKey] = unknown
  if (unknownKey === undefined) return config.values
  const { key, nearest } = unknownKey
  throw new InvalidInputError(`${file}: unknown key ${key}${nearest === undefined ? '' : `; did you mean ${nearest}?`}`)
}
