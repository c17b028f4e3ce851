import type { BrokerConfig, BrokerConfigValues } from '@gregor/config'
import type { Reject } from './config-file.ts'
import { listenerTlsValues } from './listener-security.ts'
import type { ClientListenerAddress } from './listeners.ts'

const portKeys = ['schema.registry.port', 'rest.port', 'connect.port'] as const

export function clientPortsOf(values: BrokerConfigValues): ReadonlyMap<number, string> {
  return new Map(portKeys.filter((key) => values[key] > 0).map((key) => [values[key], key]))
}

/**
 * Returns the Kafka listeners whose security settings also apply to HTTP. By default, these are the most secure
 * listeners, because a less secure listener is usually meant for a few trusted clients.
 */
export function readHttpListeners(
  config: BrokerConfig,
  listeners: readonly ClientListenerAddress[],
  reject: Reject
): readonly ClientListenerAddress[] {
  const { values } = config
  for (const key of portKeys) {
    if (values[key] === 0) reject(key, 'must be a port number, or -1 to disable it')
    else if (values[key] > 0 && !values['http.enable']) reject(key, 'needs http.enable=true')
  }
  const others = [values['admin.port'], values['schema.registry.port'], values['rest.port']]
  if (values['connect.port'] > 0 && others.includes(values['connect.port'])) {
    reject('connect.port', 'must differ from the other HTTP ports, because it serves a different API')
  }
  const names = values['http.listener.names']
  if (names.length === 0 || listeners.length === 0) {
    const most = Math.max(...listeners.map((listener) => strictness(config, listener)))
    return listeners.filter((listener) => strictness(config, listener) === most)
  }
  return names.flatMap((name) => {
    const found = listeners.filter((listener) => listener.name === name.toUpperCase())
    const known = listeners.map((listener) => listener.name).join(', ')
    if (found.length === 0) reject('http.listener.names', `refers to ${name}, but the client listeners are ${known}`)
    return found
  })
}

/** Returns 2 if the listener authenticates clients, 1 if it only encrypts traffic, and 0 otherwise. */
function strictness(config: BrokerConfig, listener: ClientListenerAddress): number {
  const tls = listenerTlsValues(config, listener)
  if (listener.securityProtocol.startsWith('SASL_') || tls?.['ssl.client.auth'] === 'required') return 2
  return tls === undefined ? 0 : 1
}
