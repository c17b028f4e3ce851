import { allBrokerKeys, type BrokerConfig, isDefaultConfig, listenerValues, scopedName } from '@gregor/config'
import type { ListenerTlsValues } from '@gregor/tls'
import type { Reject } from './config-file.ts'
import type { ClientListenerAddress } from './listeners.ts'

type Listener = Pick<ClientListenerAddress, 'name' | 'securityProtocol'>

/** Returns a listener's TLS settings, or undefined if it does not use TLS. */
export function listenerTlsValues(
  config: BrokerConfig,
  { name, securityProtocol }: Listener
): ListenerTlsValues | undefined {
  if (!securityProtocol.endsWith('SSL')) return undefined
  const values = listenerValues(config, { listener: name })
  // As in Kafka, a SASL listener requests client certificates only if its listener-prefixed config says so.
  const applies = securityProtocol === 'SSL' || config.explicit.has(scopedName({ listener: name }, 'ssl.client.auth'))
  return applies ? values : { ...values, 'ssl.client.auth': 'none' }
}

/** Rejects unsupported classes on secured listeners, because ignoring such a class would weaken security. */
export function rejectUnsupportedClasses(config: BrokerConfig, listeners: readonly Listener[], reject: Reject): void {
  const unsupportedKeys = [...allBrokerKeys.values()].filter(
    (key) => key.scope === 'listener' && key.unsupported !== undefined
  )
  const secured = listeners.filter(({ securityProtocol }) => securityProtocol !== 'PLAINTEXT')
  const found = new Map<string, string>()
  for (const { name } of secured) {
    for (const key of unsupportedKeys) {
      const set = [scopedName({ listener: name }, key.name), key.name].find((each) => config.explicit.has(each))
      if (set !== undefined && !isDefaultConfig(key, config.explicit.get(set)!)) found.set(set, key.unsupported!)
    }
  }
  for (const [key, why] of found) reject(key, `must be removed: ${why}`)
}

/** Warns about settings that are less secure than an operator might assume. */
export function securityWarnings(config: BrokerConfig, clientListeners: readonly Listener[]): string[] {
  const warnings: string[] = []
  for (const { name, securityProtocol } of clientListeners) {
    const own = scopedName({ listener: name }, 'ssl.client.auth')
    if (securityProtocol !== 'SASL_SSL' || config.explicit.has(own) || config.values['ssl.client.auth'] === 'none')
      continue
    warnings.push(
      `ssl.client.auth has no effect on ${name}, whose clients authenticate with SASL: set ${own} to request client certificates too`
    )
  }
  return warnings
}
