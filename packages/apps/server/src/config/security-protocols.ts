import { type BrokerConfigValues, listenerProtocols, securityProtocols, type SecurityProtocol } from '@gregor/config'

const mapKey = 'listener.security.protocol.map'

/**
 * The protocol of each listener, by `listener.security.protocol.map` (KIP-103). One that has none is refused: no listener may have
 * less security than the file asks for.
 */
export function readSecurityProtocols(options: {
  readonly values: BrokerConfigValues
  /** The names of the listeners for clients. */
  readonly clients: readonly string[]
  /** The name of the listener for other nodes. */
  readonly peers: string | undefined
  readonly refuse: (key: typeof mapKey, message: string) => void
}): ReadonlyMap<string, SecurityProtocol> {
  const { values, clients, peers, refuse } = options
  const given = listenerProtocols(values[mapKey])
  const names = [...clients, ...(peers === undefined ? [] : [peers])]
  const inTheClear = names.every((name) => (given.get(name) ?? 'PLAINTEXT') === 'PLAINTEXT')
  const found = new Map<string, SecurityProtocol>()
  for (const name of names) {
    // Kafka refuses a map without them, but files for clusters in the clear have always worked here.
    const mayBeMissing = inTheClear && (name === peers || name === 'PLAINTEXT')
    const text = given.get(name) ?? (mayBeMissing ? 'PLAINTEXT' : undefined)
    const protocol = securityProtocols.find((known) => known === text)
    if (text === undefined) refuse(mapKey, `needs an entry for the listener ${name}, as in ${name}:PLAINTEXT`)
    else if (protocol === undefined)
      refuse(mapKey, `has ${name}:${text}; valid protocols are ${securityProtocols.join(', ')}`)
    else if (name === peers && protocol.startsWith('SASL_')) {
      refuse(
        mapKey,
        `has ${name}:${protocol}, but nodes authenticate with certificates: use ${name}:SSL, or ${name}:PLAINTEXT with its port in a private network`
      )
    } else found.set(name, protocol)
  }
  return found
}
