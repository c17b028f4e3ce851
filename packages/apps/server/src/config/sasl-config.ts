import { type BrokerConfig, type JaasModule, parseJaasFile, readSaslSettings, type SaslSettings } from '@gregor/config'
import { brokerAccounts, type BootstrapUser, parseBootstrapUsers } from './bootstrap-users.ts'
import type { Reject } from './config-file.ts'
import type { ClientListenerAddress } from './listeners.ts'
import type { VariableSources } from './variables.ts'

export interface SaslConfig {
  /** Keyed by listener name. */
  readonly listeners: ReadonlyMap<string, SaslSettings>
  readonly bootstrapUsers: readonly BootstrapUser[]
}

export function readSaslConfig(options: {
  readonly config: BrokerConfig
  readonly sources: VariableSources
  readonly listeners: readonly ClientListenerAddress[]
  readonly reject: Reject
  readonly warn: (message: string) => void
}): SaslConfig {
  const { config, sources, reject, warn } = options
  const withLogin = options.listeners.filter(({ securityProtocol }) => securityProtocol.startsWith('SASL_'))
  const jaasFile = withLogin.length === 0 ? undefined : readJaasFile(sources, reject)
  const listeners = new Map<string, SaslSettings>()
  for (const { name } of withLogin) {
    const { settings, problems, warnings } = readSaslSettings(config, name, jaasFile)
    for (const { key, message } of problems) reject(key, message)
    for (const warning of warnings) warn(warning)
    listeners.set(name, settings)
  }
  const key = 'gregor.bootstrap.scram'
  const named = parseBootstrapUsers(config.values[key] ?? '')
  if (!named.ok) reject(key, named.error)
  return { listeners, bootstrapUsers: [...brokerAccounts([...listeners.values()]), ...(named.ok ? named.value : [])] }
}

/** Reads the JAAS file that `KAFKA_OPTS` passes to Kafka's JVM. Older setups define login modules in that file. */
function readJaasFile(
  { environment, readFile }: VariableSources,
  reject: Reject
): ReadonlyMap<string, readonly JaasModule[]> | undefined {
  const path = /-Djava\.security\.auth\.login\.config=(?:"([^"]+)"|(\S+))/.exec(environment['KAFKA_OPTS'] ?? '')
  if (path === null) return undefined
  const file = path[1] ?? path[2]!
  try {
    const parsed = parseJaasFile(readFile(file))
    if (parsed.ok) return parsed.value
    reject('KAFKA_OPTS', `refers to ${file}, in which ${parsed.error}`)
  } catch (error) {
    reject('KAFKA_OPTS', `refers to ${file}, which cannot be read: ${(error as Error).message}`)
  }
  return undefined
}
