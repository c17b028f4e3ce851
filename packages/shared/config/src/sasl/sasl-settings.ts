import type { BrokerConfig } from '../broker-config.ts'
import { scopedName } from '../listener-keys.ts'
import { listenerValues, nameInForce } from '../listener-values.ts'
import { type JaasModule, parseJaas } from './jaas.ts'
import { readTokenSettings, type TokenSettings } from './token-settings.ts'

export type MechanismSettings = PasswordMechanism | TokenMechanism

interface AnyMechanism {
  /** How long a login is valid (`connections.max.reauth.ms`). 0 means for the lifetime of the connection. */
  readonly lifetimeMs: number
}

export interface PasswordMechanism extends AnyMechanism {
  readonly name: 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
  /** Passwords by user name. Empty for SCRAM, because SCRAM users are stored in the cluster's metadata. */
  readonly accounts: ReadonlyMap<string, string>
  /** The account that Kafka brokers would use to log in to this listener. */
  readonly own: Account | undefined
}

interface TokenMechanism extends AnyMechanism {
  readonly name: 'OAUTHBEARER'
  readonly tokens: TokenSettings
}

interface Account {
  readonly user: string
  readonly password: string
}

export interface SaslSettings {
  readonly mechanisms: readonly MechanismSettings[]
  readonly failureDelayMs: number
  readonly frameBytesMax: number
}

/** A config problem that prevents logins. The node must not start with weaker security than was configured. */
export interface SaslProblem {
  readonly key: string
  readonly message: string
}

const loginModules: Readonly<Record<MechanismSettings['name'], string>> = {
  PLAIN: 'org.apache.kafka.common.security.plain.PlainLoginModule',
  'SCRAM-SHA-256': 'org.apache.kafka.common.security.scram.ScramLoginModule',
  'SCRAM-SHA-512': 'org.apache.kafka.common.security.scram.ScramLoginModule',
  OAUTHBEARER: 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule'
}
const isMechanism = (name: string): name is MechanismSettings['name'] => Object.hasOwn(loginModules, name)

const advice = 'set it to SCRAM-SHA-512, SCRAM-SHA-256, PLAIN or OAUTHBEARER'

/**
 * Reads the settings of a listener whose protocol is SASL_PLAINTEXT or SASL_SSL. `jaasFile` contains the sections of a
 * JAAS file. They are used if `sasl.jaas.config` is not set.
 */
export function readSaslSettings(
  config: BrokerConfig,
  listener: string,
  jaasFile: ReadonlyMap<string, readonly JaasModule[]> = new Map()
): {
  readonly settings: SaslSettings
  readonly problems: readonly SaslProblem[]
  readonly warnings: readonly string[]
} {
  const problems: SaslProblem[] = []
  const warnings: string[] = []
  const values = listenerValues(config, { listener })
  const enabledKey = 'sasl.enabled.mechanisms'
  const mechanisms: MechanismSettings[] = []
  const reject = (key: string, message: string): void => void problems.push({ key, message })
  if (values[enabledKey].length === 0) reject(enabledKey, `is empty, but listener ${listener} uses SASL: ${advice}`)
  for (const name of values[enabledKey].map((text) => text.toUpperCase())) {
    if (!isMechanism(name)) {
      reject(enabledKey, `contains ${name}, which Gregor does not support: ${advice}`)
      continue
    }
    const mechanism = readMechanism({ config, listener, name, jaasFile, reject, warnings })
    if (mechanism !== undefined) mechanisms.push(mechanism)
  }
  const settings = {
    mechanisms,
    failureDelayMs: values['connection.failed.authentication.delay.ms'],
    frameBytesMax: values['sasl.server.max.receive.size']
  }
  return { settings, problems, warnings }
}

interface MechanismOptions {
  readonly config: BrokerConfig
  readonly listener: string
  readonly name: MechanismSettings['name']
  readonly jaasFile: ReadonlyMap<string, readonly JaasModule[]>
  readonly reject: (key: string, message: string) => void
  readonly warnings: string[]
}

/** Returns undefined if a problem prevents startup. */
function readMechanism(options: MechanismOptions): MechanismSettings | undefined {
  const { config, listener, name, jaasFile, reject, warnings } = options
  const lifetimeMs = listenerValues(config, { listener, mechanism: name })['connections.max.reauth.ms']
  rejectCustomHandler(options)
  // The unprefixed sasl.jaas.config is for clients. As in Kafka, brokers require a prefix that names the listener and
  // the mechanism.
  const key = scopedName({ listener, mechanism: name }, 'sasl.jaas.config')
  const section = jaasFile.get(`${listener.toLowerCase()}.KafkaServer`) ?? jaasFile.get('KafkaServer')
  const ofFile = section?.find(({ loginModule }) => loginModule === loginModules[name])
  const text = config.explicit.get(key)
  const module =
    text === undefined && ofFile !== undefined
      ? ofFile
      : readModule({ text, name, reject: (message) => reject(key, message) })
  if (name === 'OAUTHBEARER') {
    const tokens = readTokenSettings({ config, listener, options: module?.options, reject, warnings })
    return tokens && { name, lifetimeMs, tokens }
  }
  const accounts = new Map<string, string>()
  for (const [option, value] of module?.options ?? []) {
    if (name === 'PLAIN' && option.startsWith('user_')) accounts.set(option.slice('user_'.length), value)
  }
  if (name === 'PLAIN' && module !== undefined && accounts.size === 0) {
    warnings.push(`${key} has no user_NAME="password": no client can log in with PLAIN on ${listener}`)
  }
  const [user, password] = [module?.options.get('username'), module?.options.get('password')]
  const own = user === undefined || password === undefined ? undefined : { user, password }
  return { name, lifetimeMs, accounts, own }
}

/** The current and former names of Kafka's token validator class. */
const tokenHandlers = ['', 'secured.'].map(
  (subpackage) => `org.apache.kafka.common.security.oauthbearer.${subpackage}OAuthBearerValidatorCallbackHandler`
)

/** Rejects a custom class for checking passwords or tokens, because ignoring it could let in unauthorized users. */
function rejectCustomHandler({ config, listener, name, reject }: MechanismOptions): void {
  const key = nameInForce(config, { listener, mechanism: name }, 'sasl.server.callback.handler.class')
  if (key === undefined) return
  if (name === 'OAUTHBEARER' && tokenHandlers.includes(config.explicit.get(key)!.trim())) return
  reject(key, 'must be removed: Gregor cannot load Java classes')
}

function readModule(options: {
  readonly text: string | undefined
  readonly name: MechanismSettings['name']
  readonly reject: (message: string) => void
}): JaasModule | undefined {
  const { text, name, reject } = options
  const expected = loginModules[name]
  if (text === undefined) {
    if (name === 'PLAIN')
      reject(`is required for PLAIN: to define the user alice, write ${expected} required user_alice="…";`)
    return undefined
  }
  const parsed = parseJaas(text)
  if (!parsed.ok) reject(parsed.error)
  else if (parsed.value.loginModule !== expected)
    reject(`has a login module other than ${expected}: Gregor cannot load Java classes`)
  else return parsed.value
  return undefined
}
