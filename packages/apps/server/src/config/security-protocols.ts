import { type BrokerConfigValues, listenerProtocols, securityProtocols, type SecurityProtocol } from '@gregor/config'

const mapKey = 'listener.security.protocol.map'

/**
 * Returns each listener's protocol from `listener.security.protocol.map` (KIP-103). A listener without an entry is
 * rejected, so that no listener is less secure than intended.
 */
export function readSecurityProtocols(options: {
  readonly values: BrokerConfigValues
  readonly clients: readonly string[]
  readonly peers: string | undefined
  readonly reject: (key: typeof mapKey, message: string) => void
}): ReadonlyMap<string, SecurityProtocol> {
  const { values, clients, peers, reject } = options
  const given = listenerProtocols(values[mapKey])
  const names = [...clients, ...(peers === undefined ? [] : [peers])]
  const allPlaintext = names.every((name) => (given.get(name) ?? 'PLAINTEXT') === 'PLAINTEXT')
  const found = new Map<string, SecurityProtocol>()
  for (const name of names) {
    // Kafka rejects a protocol map that lacks these entries, but Gregor has always allowed plaintext clusters to omit
    // them.
    const mayBeMissing = allPlaintext && (name === peers || name === 'PLAINTEXT')
    const text = given.get(name) ?? (mayBeMissing ? 'PLAINTEXT' : undefined)
    const protocol = securityProtocols.find((known) => known === text)
    if (text === undefined) reject(mapKey, `needs an entry for the listener ${name}, as in ${name}:PLAINTEXT`)
    else if (protocol === undefined)
      reject(mapKey, `has ${name}:${text}; valid protocols are ${securityProtocols.join(', ')}`)
    else if (name === peers && protocol.startsWith('SASL_')) {
      reject(
        mapKey,
        `has ${name}:${protocol}, but nodes authenticate with certificates: use ${name}:SSL, or use ${name}:PLAINTEXT and keep that port on a private network`
      )
    } else found.set(name, protocol)
  }
  return found
}
