import { parseJaas } from '@gregor/config'
import { InvalidInputError } from '../errors.ts'
import type { PasswordLogin } from './log-in.ts'

type Settings = ReadonlyMap<string, string>

/** An identity provider that issues tokens for client credentials (RFC 6749, section 4.4). */
export interface TokenEndpoint {
  readonly url: URL
  readonly clientId: string
  readonly clientSecret: string
  readonly scope: string | undefined
  /** Whether the credentials are URL-encoded in the header. RFC 6749 requires that, but Kafka's default is false. */
  readonly encodesCredentials: boolean
  /** The `ssl.*` settings for connections to the provider. */
  readonly tls: Settings
}

export type LoginSettings =
  | PasswordLogin
  | { readonly endpoint: TokenEndpoint; readonly extensions: Settings }
  /** Amazon MSK's IAM access control. */
  | { readonly isMskIam: true }

const jaasKey = 'sasl.jaas.config'

/**
 * Reads the SASL settings from a client properties file. Accepts the property names of both Java's client and
 * librdkafka.
 */
export function saslLogin(settings: Settings): LoginSettings {
  const mechanism = (settings.get('sasl.mechanism') ?? settings.get('sasl.mechanisms'))?.trim().toUpperCase()
  if (mechanism === undefined)
    throw new InvalidInputError(
      'sasl.mechanism is missing: set it to SCRAM-SHA-512, SCRAM-SHA-256, PLAIN or OAUTHBEARER'
    )
  const options = jaasOptions(settings)
  const handler = `${settings.get('sasl.login.callback.handler.class')} ${settings.get('sasl.client.callback.handler.class')}`
  if (mechanism === 'AWS_MSK_IAM' || (mechanism === 'OAUTHBEARER' && handler.includes('.msk.auth.iam.')))
    return mskLogin(options)
  if (mechanism === 'OAUTHBEARER')
    return { endpoint: tokenEndpoint(settings, options), extensions: extensionsOf(settings, options) }
  const [user, password] = ['username', 'password'].map((name) => options.get(name) ?? settings.get(`sasl.${name}`))
  if (user !== undefined && password !== undefined) return { mechanism, user, password }
  throw new InvalidInputError(
    settings.has(jaasKey)
      ? `${jaasKey} needs username="…" and password="…"`
      : `${jaasKey} is missing: set it, or sasl.username and sasl.password, to provide the user name and password`
  )
}

function jaasOptions(settings: Settings): Settings {
  const text = settings.get(jaasKey)
  if (text === undefined) return new Map()
  const module = parseJaas(text)
  if (!module.ok) throw new InvalidInputError(`${jaasKey} ${module.error}`)
  return module.value.options
}

function mskLogin(options: Settings): LoginSettings {
  const unsupported = ['awsRoleArn', 'awsProfileName'].find((name) => options.has(name))
  if (unsupported === undefined) return { isMskIam: true }
  throw new InvalidInputError(
    `${jaasKey}: ${unsupported} is not supported; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment`
  )
}

function tokenEndpoint(settings: Settings, options: Settings): TokenEndpoint {
  const setting = (name: string): string | undefined => settings.get(`sasl.oauthbearer.${name}`)
  const url = URL.parse(setting('token.endpoint.url') ?? '')
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new InvalidInputError(
      "sasl.oauthbearer.token.endpoint.url must be the https or http URL of the identity provider's token endpoint"
    )
  const clientId = setting('client.credentials.client.id') ?? setting('client.id') ?? options.get('clientId')
  const clientSecret =
    setting('client.credentials.client.secret') ?? setting('client.secret') ?? options.get('clientSecret')
  if (clientId === undefined || clientSecret === undefined)
    throw new InvalidInputError(
      'OAUTHBEARER needs sasl.oauthbearer.client.credentials.client.id and sasl.oauthbearer.client.credentials.client.secret'
    )
  const tls = new Map([...options].filter(([name]) => name.startsWith('ssl.')))
  const authorities = settings.get('https.ca.location')
  if (authorities !== undefined) tls.set('ssl.truststore.location', authorities)
  const scope = setting('scope') ?? options.get('scope')
  return { url, clientId, clientSecret, scope, encodesCredentials: setting('header.urlencode') === 'true', tls }
}

/** Returns the SASL extensions (KIP-342). Confluent Cloud, for example, uses them to select a cluster. */
function extensionsOf(settings: Settings, options: Settings): Settings {
  const extensions = new Map<string, string>()
  for (const [name, value] of options) if (name.startsWith('extension_')) extensions.set(name.slice(10), value)
  for (const pair of settings.get('sasl.oauthbearer.extensions')?.split(',') ?? []) {
    const [name = '', ...value] = pair.trim().split('=')
    if (name !== '') extensions.set(name, value.join('='))
  }
  for (const [name, value] of extensions)
    if (!/^[a-z]+$/i.test(name) || name === 'auth' || !/^[ -~]+$/.test(value))
      throw new InvalidInputError(
        `the SASL extension ${name} must have an ASCII value, and a name that contains only letters and is not "auth"`
      )
  return extensions
}
