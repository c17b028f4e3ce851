import { readFile } from 'node:fs/promises'
import { asError } from '@gregor/base'
import { ClientTls, type DialOptions, InvalidInputError, saslLogin } from '@gregor/client'
import { type BrokerConfigValues, parseBrokerConfig, parseProperties, securityProtocols } from '@gregor/config'
import { loadCertificates, StoreError, tlsParameters } from '@gregor/tls'

export type ClientSecurity = Pick<DialOptions, 'tls' | 'sasl'>

const hostKey = 'ssl.endpoint.identification.algorithm'

/** Reads the security settings from a client properties file, in the format of `kafka-topics --command-config`. */
export async function readCommandConfig(file: string): Promise<ClientSecurity> {
  const text = await readFile(file, 'utf8').catch((cause: unknown) => {
    throw new InvalidInputError(`--command-config ${file} cannot be read: ${asError(cause).message}`)
  })
  const settings = new Map(parseProperties(text).map(({ key, value }) => [key, value.trim()]))
  const protocol = (settings.get('security.protocol') ?? 'PLAINTEXT').toUpperCase()
  if (!securityProtocols.some((known) => known === protocol))
    throw new InvalidInputError(
      `${file}: unknown security.protocol ${protocol}; valid protocols are ${securityProtocols.join(', ')}`
    )
  const sasl = protocol.startsWith('SASL_') ? saslLogin(settings) : undefined
  if (!protocol.endsWith('SSL')) return { sasl }
  const values = tlsValues(file, settings)
  try {
    const certificates = await loadCertificates(values, (path) => readFile(path))
    const tls = new ClientTls(tlsParameters(certificates, values), { checksHost: settings.get(hostKey) !== '' })
    return { tls, sasl }
  } catch (error) {
    if (error instanceof StoreError) throw new InvalidInputError(`${file}: ${error.message}`)
    throw error
  }
}

/** Clients and brokers use the same config keys for their certificates. */
function tlsValues(file: string, settings: ReadonlyMap<string, string>): BrokerConfigValues {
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
