import type { BrokerConfigValues } from '@gregor/config'
import type { ListenerAddress } from './listeners.ts'

/** This port offset is large enough to avoid collisions with the client ports of other brokers on the same host. */
const PORT_OFFSET = 10_000
const PORT_MAX = 65_535

export interface DefaultPeerListener {
  readonly listener: ListenerAddress
  /** The client listener from which the inter-node listener takes its host name. */
  readonly beside: string
  readonly warning: string
}

/**
 * Kafka brokers communicate over a client port, so Kafka's sample `broker.properties` has no inter-node listener.
 * Gregor brokers need a separate port, so this function picks one.
 */
export function defaultPeerListener(
  name: string,
  clientListeners: readonly ListenerAddress[],
  values: BrokerConfigValues
): DefaultPeerListener | undefined {
  const interBrokerName = values['inter.broker.listener.name']?.toUpperCase()
  const served = clientListeners.find((listener) => listener.name === interBrokerName) ?? clientListeners[0]
  if (served === undefined) return undefined
  const port = peerPortBeside(served.port)
  return {
    listener: { name, host: served.host, port },
    beside: served.name,
    warning: `Gregor brokers communicate over a separate port. The listeners config has no entry for it, so this broker uses ${port}. To choose another port, add ${name}://HOST:PORT to listeners`
  }
}

/** Returns the inter-node port for a broker whose client port is `port`. */
export function peerPortBeside(port: number): number {
  return port + (port + PORT_OFFSET > PORT_MAX ? -PORT_OFFSET : PORT_OFFSET)
}
